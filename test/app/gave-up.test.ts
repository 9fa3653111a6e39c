import { expect, test } from "vitest";
import { failureStory } from "../../sim/diagnose/failure/find.ts";
import { ms } from "../../sim/index.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { run } from "../runs.ts";
import { loadFor } from "../../sim/scenario/load.ts";

/** n1 announces its value after a second, and again after a pause only with `retries`. All nodes ping each other. */
const announcer: AnyProtocol = {
  name: "announcer",
  options: { retries: { type: "boolean", default: false, weakens: true } },
  boot: () => ({ value: 0 }),
  durable: ["value"],
  replicated: ({ value }) => value,
  onStart(_, ctx) {
    ctx.setTimer("ping", ms(500));
    if (ctx.self === "n1") ctx.setTimer("announce", ms(1_100));
  },
  onTimer: {
    ping(_, ctx) {
      for (const peer of ctx.peers) ctx.send(peer, { type: "Ping" });
      ctx.setTimer("ping", ms(500));
    },
    announce(state, ctx) {
      state.value = 1;
      for (const peer of ctx.peers) ctx.send(peer, { type: "Value", value: 1 });
      ctx.persist();
      ctx.setTimer("expired", ms(1_000));
    },
    expired(_, ctx) {
      if (ctx.options.retries) ctx.setTimer("announce", ms(1_000));
    },
  },
  onMessage: { Ping() {}, Value: (state, { value }) => void (state.value = value) },
  onRequest: {},
};

const timing = [
  { at: "1s", for: "1s", node: "n1", message: "Value", to: "n2", lost: true },
  { at: "1s", for: "1s", node: "n1", message: "Value", to: "n3", takes: "3ms" },
  { at: "1s", for: "200ms", node: "n1", work: "sync", takes: "700ms" },
  { at: "5s", for: "1s", node: "n2", message: "Value", to: "n3", lost: true },
];
const data = { version: 1, protocol: "announcer", duration: "20s", workload: { clients: 0 }, timing };
const text = JSON.stringify({ ...data, expect: { converged: { within: "10s" } } });
const { steps, suspect } = run(loadFor(announcer, text), { story: failureStory }).story!;

test("the suspect can be a call that only omits a timer", () => {
  expect(steps[suspect!.step]).toMatchObject({ node: "n1", handler: "onTimer.expired", timeNs: ms(2_100) });
  expect(suspect!.text).toContain("with retries=true, it sets its announce timer to 1s");
});

test("a pinned loss or stall is a fault, and an ordinary delay or an unused pin is not", () => {
  const faults = steps.flatMap((step) => (step.kind === "fault" ? step.text : []));
  expect(faults.sort()).toEqual(["n1's Value to n2 is lost", "n1's disk stalls for 700ms"]);
});

test("the pings of all nodes take one step for each handler, beside the last that the stuck node ignored", () => {
  const pings = steps.filter(({ handler = "" }) => /ping/i.test(handler));
  const handlersOf = (isStuck: boolean) =>
    pings.filter(({ node }) => (node === "n2") === isStuck).map(({ handler }) => handler);

  expect(handlersOf(false).sort()).toEqual(["onMessage.Ping", "onTimer.ping"]);
  expect(handlersOf(true)).toEqual(["onMessage.Ping"]);
});
