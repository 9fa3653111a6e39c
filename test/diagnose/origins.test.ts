/** A failure's rows lead to a cause that lay in the state for a while. Each protocol here has one planted bug. */
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { loadText, registryWith } from "../../sim/app/load/loaded.ts";
import { failureStory } from "../../sim/diagnose/failure/find.ts";
import { ms } from "../../sim/index.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { run } from "../runs.ts";

function failureOf(code: Partial<AnyProtocol>, file: object = {}) {
  const custom = { model: "kv", onMessage: {}, onRequest: {}, ...code, name: "custom" } as AnyProtocol;
  const usual = { version: 1, protocol: "custom", nodes: 2, duration: "5s", network: { latency: "1ms" } };
  const text = JSON.stringify({ ...usual, workload: { clients: 0 }, ...file });
  const scenario = loadText({ text, file: "s.yaml", protocols: registryWith({ custom }) });
  const story = run(scenario, { story: failureStory }).story!;
  return { story, rows: story.rows!.map((row) => `${row.text} | ${row.lines[0]?.text}`) };
}

/** n1 sends its prices at 100ms. The node `changer` changes its own at 500ms. */
const sharing = (changer: string, change: (state: any) => void): Partial<AnyProtocol> => ({
  boot: () => ({ prices: { tea: { cents: 1 } }, names: {} }),
  onStart(_, ctx) {
    if (ctx.self === "n1") ctx.setTimer("share", ms(100));
    if (ctx.self === changer) ctx.setTimer("change", ms(500));
  },
  onTimer: { share: (state, ctx) => ctx.send("n2", { type: "Prices", prices: state.prices }), change },
  onMessage: { Prices: (state, { prices }) => void (state.prices = prices) },
});

test.each(["n1", "n2"])("a write to a record that a send froze cites that send, on %s", (changer) => {
  const { rows } = failureOf(sharing(changer, (state) => void (state.prices.milk = { cents: 2 })));
  expect(rows).toContain("n1's share timer fires | ctx.send freezes prices");
});

test("no send is cited for a change inside an entry, which would throw without it", () => {
  const { rows } = failureOf(sharing("n1", (state) => void (state.prices.tea.cents = 2)));
  expect(rows.at(-1)).toContain("throws TypeError");
  expect(rows.join()).not.toContain("freezes");
});

/** n1 must deliver a parcel to n2, and pings it all the time. `onTimer` decides what becomes of the parcel. */
const delivering = (onTimer: AnyProtocol["onTimer"]): Partial<AnyProtocol> => ({
  boot: () => ({ parcel: null, ping: null, hasParcel: false }),
  onStart(_, ctx) {
    if (ctx.self !== "n1") return;
    ctx.setTimer("accept", ms(100));
    ctx.setTimer("tidy", ms(200));
    ctx.setTimer("ping", ms(50));
  },
  onTimer: {
    accept(state, ctx) {
      state.parcel = "p7";
      ctx.setTimer("deliver", ms(300));
    },
    deliver: (state, ctx) => void (state.parcel && ctx.send("n2", { type: "Parcel" })),
    ping(state, ctx) {
      state.ping = ctx.now;
      ctx.send("n2", { type: "Ping" });
      ctx.setTimer("ping", ms(70));
    },
    tidy() {},
    ...onTimer,
  },
  onMessage: {
    Parcel: (state) => void (state.hasParcel = true),
    Ping: (_, __, from, ctx) => ctx.send(from, { type: "Pong" }),
    Pong: (state) => void (state.ping = null),
  },
  invariants: [
    {
      name: "delivered",
      summary: "",
      begin: () => null,
      onEnd: (_, view) => (view.shown("n2").hasParcel ? undefined : { message: "no parcel", nodes: ["n1"] }),
    },
  ],
});

test("a stall shows the call that cleared the pending work and the one that had set it, despite later routine removals", () => {
  const { rows } = failureOf(delivering({ tidy: (state) => void (state.parcel = null) }));
  expect(rows).toContain("n1's accept timer fires | parcel p7");
  expect(rows).toContain("n1's tidy timer fires | parcel null (was p7)");
});

test("a stall shows the call that cancelled a timer", () => {
  const { rows } = failureOf(delivering({ tidy: (_, ctx) => ctx.cancelTimer("deliver") }));
  expect(rows).toContain("n1's tidy timer fires | cancels deliver timer");
});

test("a stall shows the timer that was not set again after its message was lost", () => {
  const { rows } = failureOf(delivering({}), { faults: [{ at: "390ms", for: "20ms", isolate: "n2" }] });
  expect(rows).toContain("n1's deliver timer fires | sends Parcel, timer not set again");
});

/** Writes wait in a queue, of which n1 applies one every 200ms. With `deduplicates`, each takes effect once. */
const queueing = (deduplicates: boolean): Partial<AnyProtocol> => ({
  boot: () => ({ values: {}, queue: [], done: [] }),
  replicated: ({ values }) => values,
  onStart: (_, ctx) => ctx.setTimer("work", ms(200)),
  onRequest: {
    write: (state, request) => void (state.queue = [...state.queue, request]),
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: deduplicates ? 9 : state.values.k1 }),
  },
  onTimer: {
    work(state, ctx) {
      ctx.setTimer("work", ms(200));
      const [request, ...others] = state.queue;
      if (request === undefined) return;

      state.queue = others;
      if (!(deduplicates && state.done.includes(request.operation))) state.values[request.key] = request.value;
      state.done = [...state.done, request.operation];
      // The reply comes from a later call, so only the queue shows which attempt took effect.
      ctx.send(ctx.self, { type: "Done", request });
    },
  },
  onMessage: { Done: (_, { request }, __, ctx) => ctx.reply(request, { type: "ok" }) },
});

// The queue becomes: c1's first attempt, c2's write, c1's second attempt, c2's second attempt. c1 reads after the third.
const queuedRetry = {
  nodes: 1,
  workload: {
    timeout: "2s",
    retry: { after: "150ms" },
    script: [
      { at: "0s", client: "c1", write: "k1", value: 1 },
      { at: "100ms", client: "c2", write: "k1", value: 2 },
      { at: "450ms", client: "c3", read: "k1" },
      { at: "650ms", client: "c3", read: "k1" },
    ],
  },
  expect: { linearizable: true },
};

test("a retry that waited in a queue and ran twice is named, and both arrivals have a row", () => {
  const { story, rows } = failureOf(queueing(false), queuedRetry);
  expect(story.repeatedEffect).toBe(
    "c1's write k1 = 1 took effect twice: attempt 1 changed values[k1] on n1 at 200ms, " +
      "and then attempt 2 changed values[k1] on n1 at 600ms",
  );
  expect(rows.filter((row) => row.startsWith("n1 gets c1's write k1 = 1"))).toHaveLength(2);
});

test("a queued retry that is deduplicated is not named for another failure", () => {
  expect(failureOf(queueing(true), queuedRetry).story.repeatedEffect).toBeUndefined();
});

test("a suspect is described by the field that the invariant read, and not by the first that differs", () => {
  const raft: any = protocols["raft"];
  const countVote = (votes: string[], voter: string, state: any): string[] => {
    state.heardLeaderAt = 7;
    return [...votes, voter, "n3"];
  };
  const lacksVoteOfN3 = {
    name: "n3 has not voted",
    summary: "",
    begin: () => null,
    onChange: (_: null, node: string, view: any) =>
      view.shown(node).votes.includes("n3") ? { message: "a vote of n3", nodes: [node] } : undefined,
  };
  const variant = { ...raft, rules: { ...raft.rules, countVote }, invariants: [lacksVoteOfN3] };
  const { story } = failureOf(variant, {
    nodes: 3,
    faults: [
      { at: "0s", isolate: "n3" },
      { at: "1ms", crash: "n3" },
    ],
  });
  expect(story.suspect!.behaviour).toMatch(/^leaves votes/);
});
