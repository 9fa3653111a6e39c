/** The files of `splitbrain new node`. `NAME` stands for the name that the user chose. */

/** An ordinary service, which imports nothing from Splitbrain. */
export const serviceTemplate = `// A sharded key-value store. Each key lives on one server, and the others forward requests for it.
// It knows nothing about Splitbrain, and also runs by itself: node NAME-service.mjs
import { open } from "node:fs/promises";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";

const { SELF = "localhost:8080", SERVERS = SELF, LOG = "NAME.log", FSYNC = "true" } = process.env;
const servers = SERVERS.split(",");
const ownerOf = (key) => servers[Buffer.from(key).reduce((sum, byte) => sum + byte, 0) % servers.length];

const values = new Map();
const applied = new Set();

function apply({ id, key, value }) {
  values.set(key, value);
  if (id !== undefined) applied.add(id);
}

// Recovery replays the log. A crash can leave half a line at its end.
const log = await open(LOG, "a+");
const saved = await log.readFile();
const intact = saved.subarray(0, saved.lastIndexOf("\\n") + 1);
await log.truncate(intact.length);
for (const line of intact.toString().split("\\n").slice(0, -1)) apply(JSON.parse(line));

// Writes take turns, so that the log and the memory have them in the same order.
let lastWrite = Promise.resolve();

function write(entry) {
  return (lastWrite = lastWrite.then(async () => {
    if (applied.has(entry.id)) return; // A retry must not overwrite a newer value.
    await log.appendFile(\`\${JSON.stringify(entry)}\\n\`);
    if (FSYNC === "true") await log.sync();
    apply(entry);
  }));
}

async function handle(request) {
  const key = decodeURIComponent(request.url.slice(1));
  const body = request.method === "PUT" ? await json(request) : undefined;
  if (ownerOf(key) !== SELF) {
    const init = { method: request.method, body: JSON.stringify(body), signal: AbortSignal.timeout(500) };
    const response = await fetch(\`http://\${ownerOf(key)}\${request.url}\`, init);
    return [response.status, await response.json()];
  }
  if (body !== undefined) await write({ id: body.id, key, value: body.value });
  return [200, { value: values.get(key) ?? null }];
}

const server = createServer(async (request, response) => {
  const [status, body] = await handle(request).catch((error) => [503, { error: error.message }]);
  response.statusCode = status;
  response.end(JSON.stringify(body));
});
await new Promise((listening) => server.listen(Number(SELF.split(":")[1]), listening));
console.log(\`listening on \${SELF} with \${values.size} keys\`);

export { values };
`;

export const nodeTemplate = `// Connects NAME-service.mjs to Splitbrain. Run it: splitbrain run NAME.yaml
import { defineNode } from "splitbrain";

export default defineNode(
  // This function runs at every boot of every node, with a simulated clock, network and disk.
  async (node) => {
    process.env.SELF = \`\${node.id}:8080\`; // A node's name is its host name.
    process.env.SERVERS = node.nodes.map((name) => \`\${name}:8080\`).join(",");
    process.env.FSYNC = String(node.options.fsync);
    const service = await import("./NAME-service.mjs");

    // Each client operation becomes an HTTP request to this node's own server.
    async function call(key: string, init?: RequestInit) {
      const url = \`http://localhost:8080/\${encodeURIComponent(key)}\`;
      const response = await fetch(url, init).catch(() => undefined); // It times out if the node is paused for long.
      if (!response?.ok) throw node.unknown(); // The request may still take effect.
      return (await response.json()) as { value: unknown };
    }

    node.onRequest("read", async ({ key }) => (await call(key)).value);
    node.onRequest("write", async ({ key, value, client, sequence }) => {
      await call(key, { method: "PUT", body: JSON.stringify({ id: \`\${client}-\${sequence}\`, value }) });
    });
    node.show(() => ({ values: service.values })); // The fields that the replay and invariants can see.
  },
  {
    name: "NAME",
    model: "kv",
    promises: { linearizable: true }, // What a hunt checks.
    options: { fsync: { type: "boolean", default: true, weakens: true, summary: "Syncs the log before replying." } },
  },
);
`;

export const nodeScenarioTemplate = `version: 2
name: NAME under a partition and a crash
description: One server is partitioned for a second. Later another one loses power and restarts.
protocol: ./NAME.ts
nodes: 3
duration: 5s
network: { latency: lognormal(1ms 8ms), loss: 0.1% }
workload:
  clients: 3
  rate: 30/s
  keys: { count: 3 }
  operations: { read: 50, write: 50 }
faults:
  - { at: 1s, for: 1s, isolate: n3 }
  - { at: 3s, for: 500ms, crash: n1, lose: unsynced }
expect:
  linearizable: true
`;

export const nodeTestTemplate = `/** Run it: npx vitest run NAME.test.ts */
import { verify } from "splitbrain";
import { test } from "vitest";

// Runs the scenario under random crashes, partitions and delays. A failure is shrunk, and thrown with the command that repeats it.
test("NAME keeps its guarantees under random faults", ({ signal }) =>
  verify("./NAME.yaml", { runs: 30, signal }), 300_000);
`;
