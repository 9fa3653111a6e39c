// @module-tag extended
import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { watchMutant } from "../../sim/campaign/audit/deeds.ts";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
import { scenarioOf } from "../../sim/campaign/jobs/scenario.ts";
import { defineProtocol, Log, withMutant, type AnyProtocol, type Mutant } from "../../sim/protocol.ts";
import { run } from "../runs.ts";

interface Counter {
  total: number;
  log: Log<number>;
}

/** A node that counts, with a rule for everything that a rule may do. */
const counter = defineProtocol({
  name: "counter",
  rules: {
    isBig: (value: number) => value > 3,
    add: (state: Counter, value: number) => void (state.total += value),
    keep: (state: Counter, value: number) => void (state.log = state.log.append(value)),
    answer: (ctx: any, reply: () => void) => (ctx.persist(), reply()),
    tell: (ctx: any) => ctx.send(ctx.pick(ctx.peers), { type: "Told" }),
  },
  boot: (): Counter => ({ total: 0, log: Log.of<number>() }),
  onMessage: { Told: () => {} },
  onRequest: {},
  durable: ["total", "log"],
} as AnyProtocol) as AnyProtocol;

/** What a mutant's rule, called with these, was seen to do: how often it acted, and what came of it. */
function deedsOf(rule: string, wrong: unknown, calls: (rules: any, state: Counter, ctx: any) => void): { readonly acted: number; readonly state: Counter; readonly asked: unknown[] } {
  const mutant = { summary: "", rules: { [rule]: wrong } } as Mutant;
  let acted = 0;
  const watched = watchMutant(withMutant({ ...counter, mutants: { wrong: mutant } }, "wrong"), counter, mutant, () => (acted += 1));
  const asked: unknown[] = [];
  const note = (...what: unknown[]): void => void asked.push(what);
  const ctx = { self: "n1", nodes: ["n1", "n2", "n3"], peers: ["n2", "n3"], options: {}, rules: watched.rules, now: 7, disk: {}, persist: () => note("persist"), send: (to: string) => note("send", to), pick: (list: unknown[]) => (note("pick"), list[1]) };
  const state: Counter = { total: 0, log: Log.of<number>([1]) };
  calls(watched.rules, state, ctx);
  return { acted, state, asked };
}

describe("a mutant's mistake", () => {
  it("acts where its rule decides otherwise than the right one, and there alone", () => {
    const calls = (rules: any): void => [1, 2, 3, 4, 5].forEach((value) => rules.isBig(value));
    expect(deedsOf("isBig", (value: number) => value > 2, calls).acted).toBe(1);
    expect(deedsOf("isBig", (value: number) => value >= 4, calls).acted).toBe(0);
  });

  it("acts where it leaves another state behind; what it changes is changed once", () => {
    const calls = (rules: any, state: Counter): void => [0, 5].forEach((value) => rules.add(state, value));
    const { acted, state } = deedsOf("add", (own: Counter, value: number) => void (own.total += 2 * value), calls);
    expect([acted, state.total]).toEqual([1, 10]);
    const kept = deedsOf("keep", (own: Counter, value: number) => void (own.log = own.log.append(value)), (rules, own) => rules.keep(own, 5));
    expect([kept.acted, kept.state.log.slice()]).toEqual([0, [1, 5]]);
  });

  it("acts where it asks for the same in another order; all of it is done once", () => {
    const calls = (rules: any, _: Counter, ctx: any): void => rules.answer(ctx, () => ctx.send("n2"));
    const { acted, asked } = deedsOf("answer", (ctx: any, reply: () => void) => (reply(), ctx.persist()), calls);
    expect([acted, asked]).toEqual([1, [["send", "n2"], ["persist"]]]);
  });

  it("does not act where it draws the same from the same list, and nothing is drawn a second time", () => {
    const calls = (rules: any, _: Counter, ctx: any): void => rules.tell(ctx);
    const same = deedsOf("tell", (ctx: any) => ctx.send(ctx.pick(ctx.peers.slice()), { type: "Told" }), calls);
    expect([same.acted, same.asked]).toEqual([0, [["pick"], ["send", "n3"]]]);
    expect(deedsOf("tell", (ctx: any) => ctx.send(ctx.peers[0], { type: "Told" }), calls).acted).toBe(1);
  });

  it("acts where it throws and the right rule does not", () => {
    const throwing = (): never => {
      throw new Error("no");
    };
    expect(deedsOf("isBig", throwing, (rules) => expect(() => rules.isBig(1)).toThrow("no")).acted).toBe(1);
  });
});

const text = (faults: string, more = ""): string => `version: 1
protocol: raft
nodes: 3
duration: 3s
network: { latency: 1ms..20ms, duplicate: 10% }
workload: { clients: 2, rate: 50/s, operations: { read: 50, write: 50 }, from: 500ms }
faults: [${faults}]
${more}`;

const actedIn = (mutant: string, faults: string, more?: string): number | undefined => runJob({ text: text(faults, more), file: "x.yaml", mutant, overrides: [], mostEvents: 1e6 }, { index: 0, seed: 1 }, { protocols }).acted;

describe("in a run", () => {
  it.each(Object.keys(protocols["raft"]?.mutants ?? {}))("%s is watched, and all goes as it goes unwatched", (mutant) => {
    const plan = { text: text("{ at: 700ms, for: 100ms, crash: leader }, { at: 1s, for: 300ms, isolate: leader }").replace("3s", "1500ms"), file: "x.yaml", mutant, overrides: [], mostEvents: 1e6 };
    const job = { index: 0, seed: 3 };
    const outcome = runJob(plan, job, { protocols });
    expect([outcome.digest, outcome.acted]).toEqual([run(scenarioOf(plan, job, protocols)).result.digest, expect.any(Number)]);
  });

  it("what is not saved is missed at a start after a crash, and not at the first one", () => {
    expect(actedIn("vote-not-persisted", "")).toBe(0);
    expect(actedIn("vote-not-persisted", "{ at: 1s, for: 20ms, crash: leader }")).toBe(1);
  });

  it("what is saved and should not be is there again at a start", () => {
    expect(actedIn("applied-index-without-machine", "")).toBe(0);
    expect(actedIn("applied-index-without-machine", "{ at: 2s, for: 20ms, crash: all }")).toBe(3);
  });

  it("a disk that is damaged is begun anew only where somebody finds it so", () => {
    expect(actedIn("damaged-disk-discarded", "{ at: 2s, for: 20ms, crash: n2 }")).toBe(0);
    expect(actedIn("damaged-disk-discarded", "{ at: 1900ms, bitrot: n2 }, { at: 2s, for: 20ms, crash: n2 }")).toBe(1);
  });

  it("a failed sync is ignored each time that one fails", () => {
    expect(actedIn("sync-error-ignored", "")).toBe(0);
    expect(actedIn("sync-error-ignored", "{ at: 2s, for: 20ms, diskError: leader }")).toBeGreaterThan(0);
  });

  it("of the protocol itself nobody counts", () => {
    const plan = { text: text(""), file: "x.yaml", overrides: [], mostEvents: 1e6 };
    const outcome = runJob(plan, { index: 0, seed: 1 }, { protocols });
    expect([outcome.kind, "acted" in outcome]).toEqual(["pass", false]);
  });
});

it("a mistake that is a value acts where a handler that reads it comes to something else by it, and not wherever it is read", () => {
  const once = (state: Counter, _: unknown, __: string, ctx: any): void => void (state.total = !ctx.rules.once || state.total === 0 ? state.total + 1 : state.total);
  const mutant: Mutant = { summary: "", rules: { once: false } };
  const right = { ...counter, rules: { once: true }, onMessage: { Told: once, Other: () => {} }, mutants: { wrong: mutant } } as AnyProtocol;
  let acted = 0;
  const watched = watchMutant(withMutant(right, "wrong"), right, mutant, () => (acted += 1));
  const ctx = { self: "n1", nodes: ["n1"], peers: [], options: {}, rules: watched.rules, persist() {}, send() {} };
  const state: Counter = { total: 0, log: Log.of<number>() };
  const seen = (["Told", "Other", "Told", "Told"] as const).map((type) => {
    (watched.onMessage as Record<string, (...args: readonly unknown[]) => void>)[type]?.(state, { type }, "n1", ctx);
    return [state.total, acted];
  });
  expect(seen).toEqual([[1, 0], [1, 0], [2, 1], [3, 2]]);
});
