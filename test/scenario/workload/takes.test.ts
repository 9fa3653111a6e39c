import { expect, test } from "vitest";
import { defineProtocol, run, type Value } from "../../../sim/index.ts";
import { mistakesIn } from "../support.ts";

/** A set and a queue in one: everybody asks the same node. */
const both = defineProtocol<{ elements: readonly Value[]; jobs: readonly Value[] }, { type: "None" }>({
  name: "both",
  boot: () => ({ elements: [], jobs: [] }),
  onMessage: { None: () => {} },
  onRequest: {
    add(state, request, ctx) {
      state.elements = [...state.elements, request.value];
      ctx.reply(request, { type: "ok" });
    },
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.elements }),
    remove(state, request, ctx) {
      state.elements = state.elements.filter((one) => one !== request.value);
      ctx.reply(request, { type: "ok" });
    },
    enqueue(state, request, ctx) {
      state.jobs = [...state.jobs, request.value];
      ctx.reply(request, { type: "ok" });
    },
    dequeue(state, request, ctx) {
      const [job = null, ...others] = state.jobs;
      state.jobs = others;
      ctx.reply(request, { type: "ok", value: job });
    },
    ack: (_, request, ctx) => ctx.reply(request, { type: "ok" }),
  },
  takes: { ack: "dequeue", remove: "read" },
});

/** What one client asks, a tenth of a second each, as the history has it. */
function asked(...operations: readonly string[]): unknown[] {
  const script = operations.map((f, at) => ({ at: `${100 * (at + 1)}ms`, client: "c1", [f]: "k1" }));
  const { history } = run({ version: 1, protocol: both, nodes: 1, duration: "3s", workload: { clients: 1, script } });
  return history.filter(({ type }) => type === "ok").map(({ f, value }) => [f, value]);
}

test("an operation speaks of what its client has seen, of each thing once", () => {
  expect(asked("enqueue", "enqueue", "dequeue", "dequeue", "ack", "ack").slice(2).sort()).toEqual([
    ["ack", 1],
    ["ack", 2],
    ["dequeue", 1],
    ["dequeue", 2],
  ]);
  expect(asked("add", "read", "remove", "read")).toEqual([
    ["add", 1],
    ["read", [1]],
    ["remove", 1],
    ["read", []],
  ]);
});

test("who has seen nothing asks for that first", () => {
  expect(asked("ack", "enqueue", "ack", "ack", "ack")).toEqual([
    ["dequeue", null],
    ["enqueue", 1],
    ["dequeue", 1],
    ["ack", 1],
    ["dequeue", null],
  ]);
});

test("only operations that clients can ask for take something, or show it", () => {
  const text = "version: 1\nprotocol: both\nnodes: 1\nduration: 1s";
  const wrong = mistakesIn(text, { protocols: () => ({ ...both, takes: { ack: "deqeue" } }) });
  expect(wrong.map(({ message }) => message)).toEqual([
    "`takes` refers to `deqeue`, which is not an operation of the protocol, did you mean `dequeue`?",
  ]);
});
