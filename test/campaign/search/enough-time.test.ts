/** A hunt gives a protocol the time that it needs, and checks its guarantees in most runs. */
import { expect, test, vi } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { isLiveness } from "../../../sim/campaign/checks/generated.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { swarmPlan, swarmScenario } from "../../../sim/campaign/swarm/plan.ts";
import { effectOf } from "../../../sim/campaign/checks/gap-effects.ts";
import { assertProperty, defineProtocol, seconds, type Request } from "../../../sim/index.ts";
import { slow } from "../../cases.ts";
import { emptyFolder } from "../../cli/cli.ts";
import { HOLDS } from "../../checks.ts";

vi.spyOn(console, "warn").mockImplementation(() => undefined);

const quick = () => ({ search: "hunt", walks: false, longFaults: false, progress: false, out: emptyFolder() }) as const;

const echo = defineProtocol({
  name: "echo",
  model: "echo",
  promises: { progress: { within: "1s" } },
  boot: () => ({}),
  onMessage: {},
  onRequest: { echo: (_, request, ctx) => ctx.reply(request, { type: "ok", value: request.value }) },
});

test.each([{}, { decidesOnce: true }, { without: ["retries", "hedging"] }])(
  "a protocol with one operation has `progress` checked in most runs, with the declaration %j",
  slow,
  async (swarm) => {
    const { checked } = await assertProperty({ ...echo, swarm } as never, { ...quick(), runs: 24 });
    expect(checked["progress"]).toBeGreaterThan(12);
  },
);

test("a stall fails the hunt of a protocol whose clients never retry", slow, async () => {
  const stallsAfterRestart = defineProtocol<{ isStalled: boolean }, never, never>({
    name: "stalls",
    model: "echo",
    promises: { progress: { within: "1s" } },
    onMessage: {},
    swarm: { without: ["retries", "hedging"] },
    boot: (ctx) => ({ isStalled: ctx.now > 0 }),
    onRequest: {
      echo(state, request, ctx) {
        if (!state.isStalled) ctx.reply(request, { type: "ok", value: request.value });
      },
    },
  });
  await expect(assertProperty(stallsAfterRestart, { ...quick(), runs: 24 })).rejects.toThrow(/violates .progress/);
});

const withLiveness = Object.keys(protocols).filter((name) =>
  Object.keys(protocols[name]!.promises ?? {}).some(isLiveness),
);

test.each(withLiveness)("at least half of %s's first 100 scenarios check each liveness guarantee", slow, (name) => {
  const plan = swarmPlan(name, protocols);
  const skipped = Array.from({ length: 100 }, (_, index) => {
    const { generated } = swarmScenario(plan, { index, seed: index + 1 }, protocols);
    return generated!.gaps.filter((gap) => effectOf(gap) === "dropped").map((gap) => gap.name);
  }).flat();

  for (const guarantee of Object.keys(protocols[name]!.promises!).filter(isLiveness)) {
    expect(skipped.filter((check) => check === guarantee).length, guarantee).toBeLessThanOrEqual(50);
  }
});

test("work-queue has `delivered` checked in at least half of its runs", slow, async () => {
  const { checked } = await assertProperty("work-queue", { ...quick(), runs: 20 });
  expect(checked["delivered"]).toBeGreaterThanOrEqual(10);
});

type Forward = { type: "Forward" | "Stored"; id: number };

/** Each node forwards its requests to n1, and resends them after 30 s. */
const producer = defineProtocol<{ waiting: readonly Request[]; id: number }, Forward, "resend">({
  name: "producer",
  invariants: [HOLDS],
  model: "echo",
  boot: () => ({ waiting: [], id: 0 }),
  onRequest: {
    echo(state, request, ctx) {
      state.waiting = [...state.waiting, request];
      if (state.waiting.length > 1) return;
      ctx.send(ctx.nodes[0]!, { type: "Forward", id: state.id });
      ctx.setTimer("resend", seconds(30));
    },
  },
  onTimer: {
    resend(state, ctx) {
      ctx.send(ctx.nodes[0]!, { type: "Forward", id: state.id });
      ctx.setTimer("resend", seconds(30));
    },
  },
  onMessage: {
    // n1 drops every message of the first 25 s, so no short run completes an operation.
    Forward: (_, { id }, from, ctx) => void (ctx.now >= seconds(25) && ctx.send(from, { type: "Stored", id })),
    Stored(state, { id }, _, ctx) {
      if (id !== state.id) return;
      for (const request of state.waiting) ctx.reply(request, { type: "ok", value: request.value });
      Object.assign(state, { waiting: [], id: id + 1 });
      ctx.cancelTimer("resend");
    },
  },
});

test("runs that end before a resend timer of 30 s are lengthened", async () => {
  await expect(assertProperty(producer, { ...quick(), runs: 4 })).resolves.toMatchObject({ runs: 4 });
});

test("a lengthened run keeps the hunt's mutant", () => {
  const Stored = () => {
    throw new Error("only a lengthened run gets this far");
  };
  const mutants = { throws: { summary: "Throws at its first acknowledgement.", onMessage: { Stored } } };
  const protocols = { producer: { ...producer, mutants } };
  const plan = { ...swarmPlan("producer", protocols), mutant: "throws" };

  const kinds = [0, 1, 2, 3].map((index) => runJob(plan, { index, seed: index + 1, lean: true }, { protocols }).kind);
  expect(kinds).toEqual(["fail", "fail", "fail", "fail"]);
});

test("a hunt in which no operation completes says that its runs may be too short", async () => {
  await expect(assertProperty(producer, { search: "basic", runs: 4, duration: "3s" })).rejects.toThrow(
    "may be too short",
  );
});
