/** A consumer's bugs are named, and the same faults pass once the bug is fixed. */
import { expect, test } from "vitest";
import { storyLines } from "../../../sim/explain/data/report.ts";
import { run } from "../../runs.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const ACK = "broker.write(`PUB ${receipt} 4\\r\\n+ACK\\r\\n`);";
const URL = "`http://store/${id}`";
const WRITE = `await fetch(${URL}, { method: "PUT", body: state });`;

/** `steps` start on line 4. */
const consumer = (...steps: string[]): string =>
  [
    `import { connect } from "node:net"; const broker = connect(4222, "broker");`,
    `broker.write("CONNECT {}\\r\\nSUB orders 1\\r\\n"); broker.on("data", async (data) => {`,
    `for (const [, receipt, id, state] of String(data).matchAll(/MSG orders 1 (\\S+) \\d+\\r\\n(\\S+) (\\S+)/g)) {`,
    ...steps,
    "} });",
  ].join("\n");

const orders = (
  states: string[],
  waitMs: number,
): string => `import assert from "node:assert"; import { connect } from "node:net";
  import { once } from "node:events";
  export async function client() {
    const socket = connect(4222, "broker");
    await once(socket, "data");
    socket.write("CONNECT {}\\r\\n");
    for (const state of ${JSON.stringify(states)}) {
      const body = "order-4711 " + state;
      socket.write("PUB orders " + body.length + "\\r\\n" + body + "\\r\\nPING\\r\\n");
      await once(socket, "data");
      await new Promise((resolve) => setTimeout(resolve, 400));
    }
  }
  export async function check() {
    await new Promise((resolve) => setTimeout(resolve, ${waitMs}));
    const state = await (await fetch("http://store/order-4711")).text();
    assert.equal(state, ${JSON.stringify(states.at(-1))}, "order-4711 is wrong");
  }`;

const { parse } = project(
  folders()({
    // JetStream's side of the wire: a message is redelivered after 1.5 s, until it is acknowledged.
    "broker.js": `import { createServer } from "node:net";
      let subscriber, last = 0; const open = new Set();
      function deliver(body, sequence, attempt) {
        if (!open.has(sequence)) return;
        const receipt = ["$JS.ACK.ORDERS.worker", attempt, sequence, sequence, 0, 0].join(".");
        subscriber.write("MSG orders 1 " + receipt + " " + body.length + "\\r\\n" + body + "\\r\\n");
        setTimeout(deliver, 1500, body, sequence, attempt + 1);
      }
      createServer((socket) => {
        socket.on("error", () => {}).write("INFO {}\\r\\n");
        socket.on("data", (data) => {
          const text = String(data);
          if (text.includes("SUB orders")) subscriber = socket;
          for (const [, sequence] of text.matchAll(/ACK\\.ORDERS\\.worker\\.\\d+\\.(\\d+)/g)) open.delete(Number(sequence));
          for (const [, body] of text.matchAll(/PUB orders \\d+\\r\\n(.*)\\r\\n/g)) open.add(++last), deliver(body, last, 1);
          if (text.includes("PING")) socket.write("PONG\\r\\n");
        });
      }).listen(4222);`,
    "store.js": `import { createServer } from "node:http"; import { text } from "node:stream/consumers"; let state = "";
      createServer(async (request, response) => {
        if (request.method === "PUT") state = await text(request);
        response.end(state);
      }).listen(80);`,
    "acks-first.js": consumer(ACK, WRITE),
    "writes-first.js": consumer(WRITE, ACK),
    "compares.js": consumer(`if ((await (await fetch(${URL})).text()) < state) ${WRITE}`, ACK),
    "one.js": orders(["1-paid"], 1500),
    "two.js": orders(["1-paid", "2-sent"], 1500),
    "hasty.js": orders(["1-paid", "2-sent"], 0),
  }),
);

function killedAt(request: string, worker: string, tests: string) {
  const services = {
    broker: { run: "./broker.js", reliable: true },
    store: { run: "./store.js", reliable: true },
    worker: { run: `./${worker}.js`, after: "broker" },
  };
  const faults = [{ when: `sending(${request})`, for: "50ms", kill: "emitter" }];
  const workload = { clients: 1, script: [{ at: "100ms", client: "c1" }], until: "1s" };
  const scenario = parse({ services, test: `./${tests}.js`, duration: "5s", workload, faults });
  const { result } = run(scenario, { explains: true });
  const story = result.services!.failures[0]?.story;
  return { ...result, headline: story && storyLines(story).slice(0, 2).join(" ") };
}

test("an acknowledgement before the write is named", () => {
  expect(killedAt("HTTP PUT", "acks-first", "one").headline).toMatch(/^Acknowledged before the write/);
  expect(killedAt("HTTP PUT", "writes-first", "one").verdict).toBe("pass");
});

test("a redelivered message that overwrites a newer one is named, with the line of the write", () => {
  const { headline } = killedAt("NATS PUB $JS.ACK", "writes-first", "two");
  expect(headline).toMatch(/^Older message overwrites a newer one.* writes-first\.js:4/);
  expect(killedAt("NATS PUB $JS.ACK", "compares", "two").verdict).toBe("pass");
});

test("a check that passes before the redelivery gets a warning about the later write", () => {
  const harmOf = (worker: string): string[] => {
    const { verdict, remarks = [] } = killedAt("NATS PUB $JS.ACK", worker, "hasty");
    expect(verdict).toBe("pass");
    return remarks.flatMap(({ severity, text }) => (severity === "harm" ? text : []));
  };
  expect(harmOf("writes-first")).toEqual([expect.stringContaining("PUT /order-4711")]);
  expect(harmOf("compares")).toEqual([]);
});
