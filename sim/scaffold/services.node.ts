/** The files of `splitbrain new services`: an API, a worker with one bug, a fake payment provider, and their test. */

const api = `// Accepts orders, and leases them to workers. Each unpaid order is a file, so it survives a crash.
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";

const LEASE_MS = 2000;
const leasedUntil = new Map<string, number>();
mkdirSync("unpaid", { recursive: true });

function lease(): string | null {
  const order = readdirSync("unpaid").find((one) => (leasedUntil.get(one) ?? 0) <= performance.now());
  if (order !== undefined) leasedUntil.set(order, performance.now() + LEASE_MS);
  return order ?? null;
}

const server = createServer((request, response) => {
  const [, action, order] = /^\\/(\\w+)\\/?([\\w-]*)$/.exec(request.url ?? "") ?? [];
  try {
    if (action === "lease") return response.end(JSON.stringify(lease()));
    if (action === "orders" && order) writeFileSync(\`unpaid/\${order}\`, "", { flush: true });
    else if (action === "paid" && order) rmSync(\`unpaid/\${order}\`, { force: true });
    else response.statusCode = 404;
  } catch (error) {
    console.error(String(error));
    response.statusCode = 500;
  }
  response.end();
});

server.listen(Number(process.env.PORT));
process.on("SIGTERM", () => server.close());
`;

const worker = `// Leases an order, charges for it, and marks it as paid. It has one bug.
import { setTimeout as sleep } from "node:timers/promises";
import { faultPoint } from "splitbrain/assert";

async function post(url: string, headers = {}): Promise<string> {
  const response = await fetch(url, { method: "POST", headers, signal: AbortSignal.timeout(1000) });
  if (!response.ok) throw new Error(\`\${url} returned \${response.status}\`);
  return response.text();
}

async function work(): Promise<void> {
  const order = JSON.parse(await post(\`\${process.env.API_URL}/lease\`));
  if (order === null) return sleep(500);
  await post(\`\${process.env.PAYMENTS_URL}/charges/\${order}\`);
  console.log(\`charged for order \${order}\`);
  faultPoint("after-charge"); // Hunts often kill the process here. In production it does nothing.
  await post(\`\${process.env.API_URL}/paid/\${order}\`);
}

for (;;) {
  await work().catch((error) => {
    console.error(String(error));
    return sleep(500);
  });
}
`;

const payments = `// A fake payment provider. Like the real ones, it ignores a request whose Idempotency-Key it has seen.
import { createServer } from "node:http";

const charges: Record<string, number> = {};
const seenKeys = new Set<unknown>();

createServer((request, response) => {
  if (request.method === "GET") return response.end(JSON.stringify(charges));
  const order = request.url!.split("/")[2]!;
  const key = request.headers["idempotency-key"];
  if (key === undefined || !seenKeys.has(key)) charges[order] = (charges[order] ?? 0) + 1;
  seenKeys.add(key);
  response.end();
}).listen(80);
`;

const simulation = `// The test that runs inside the simulation. Its functions share this module's variables.
import assert from "node:assert/strict";

const accepted: string[] = [];

/** One operation. An error other than a failed assertion only counts as a failed operation. */
export async function client({ id, iteration }: { id: number; iteration: number }) {
  const order = \`\${id}-\${iteration}\`;
  const response = await fetch(\`http://api:3000/orders/\${order}\`, { method: "POST", signal: AbortSignal.timeout(1000) });
  if (!response.ok) throw new Error(\`the API returned \${response.status}\`);
  accepted.push(order);
}

/** Runs after the workload and the faults, and is retried until it passes. */
export async function check() {
  const charges = await (await fetch("http://api.payments.example/charges")).json();
  for (const order of accepted) assert.equal(charges[order], 1, \`order \${order} was charged \${charges[order] ?? 0} times\`);
}
`;

const test = `import { verify } from "splitbrain";
import { test } from "vitest";

test("each order is charged once, under random faults", ({ signal }) =>
  verify("./NAME.yaml", { runs: 30, signal }), 300_000);
`;

const scenario = `version: 2
name: Each order is charged once
services:
  api: { run: ./NAME/api.ts, env: { PORT: "3000" } }
  worker:
    run: ./NAME/worker.ts
    count: 2
    env: { API_URL: "http://api:3000", PAYMENTS_URL: "http://api.payments.example" }
  payments: { run: ./NAME/payments.ts, hosts: [api.payments.example], reliable: true }
test: ./NAME.sim.ts
duration: 12s
workload: { clients: 2, rate: 4/s, until: 6s }
`;

/** By file name. The scenario comes last. */
export const servicesTemplates = {
  "NAME/api.ts": api,
  "NAME/worker.ts": worker,
  "NAME/payments.ts": payments,
  "NAME.sim.ts": simulation,
  "NAME.test.ts": test,
  "NAME.yaml": scenario,
};
