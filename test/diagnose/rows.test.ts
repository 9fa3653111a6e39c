/** A failure's rows show the planted bug without a fixed version, each call on one line. */
import { expect, test } from "vitest";
import { failureStory } from "../../sim/diagnose/failure/find.ts";
import { loadText, registryWith } from "../../sim/app/load/loaded.ts";
import type { RowLine, StoryRow } from "../../sim/explain/steps/index.ts";
import { rowLines } from "../../sim/explain/steps/rows.ts";
import { defineInvariant, ms } from "../../sim/index.ts";
import { Log, type AnyProtocol } from "../../sim/protocol.ts";
import { slow } from "../cases.ts";
import { run } from "../runs.ts";
import { formatStepTimes } from "../../sim/text/times.ts";

/** Each row as `input | changes | …`. */
function rowsOf(code: Partial<AnyProtocol>, file: object = {}): string[] {
  const own = { name: "own", model: "kv", onMessage: {}, onRequest: {}, ...code } as AnyProtocol;
  const usual = { version: 1, protocol: "own", nodes: 3, duration: "3s", network: { latency: "1ms" } };
  const text = JSON.stringify({ ...usual, workload: { clients: 0 }, ...file });
  const { story } = run(loadText({ text, file: "s.yaml", protocols: registryWith({ own }) }), { story: failureStory });
  return story!.rows!.map((row) => [row.text, ...row.lines.map((line) => line.text)].join(" | "));
}

const neverFalls = defineInvariant("rises", (node, { before }) => node.term >= before.term);

test("a node that votes twice has both votes in the rows, and no heartbeat", () => {
  const rows = rowsOf({
    boot: () => ({ isLeader: false, beats: 0 }),
    onStart(_, ctx) {
      if (ctx.self === "n3") ctx.setTimer("beat", ms(100));
      else ctx.setTimer("campaign", ms(ctx.self === "n1" ? 50 : 950));
    },
    onTimer: {
      beat: (state, ctx) => void ((state.beats += 1), ctx.setTimer("beat", ms(100))),
      campaign: (_, ctx) => ctx.send("n3", { type: "Ask" }),
    },
    onMessage: {
      Ask: (_, __, from, ctx) => ctx.send(from, { type: "Vote" }),
      Vote: (state) => void (state.isLeader = true),
    },
    invariants: [defineInvariant("one leader", (_, { all }) => all.filter((node) => node.isLeader).length < 2)],
  });
  expect(rows.map((row) => row.split(" | ").slice(0, 2).join(" | "))).toEqual([
    "n3 gets n1's Ask | sends Vote",
    "n1 gets n3's Vote | isLeader true",
    "n3 gets n2's Ask | sends Vote",
    "n2 gets n3's Vote | isLeader true",
  ]);
});

test("a heartbeat that the network's loss rate drops does not add its timer to the rows", () => {
  const rows = rowsOf(
    {
      boot: () => ({ isBroken: false }),
      onStart(_, ctx) {
        if (ctx.self === "n1") ctx.setTimer("break", ms(1000));
        if (ctx.self === "n2") ctx.setTimer("beat", ms(100));
      },
      onTimer: {
        break: (state) => void (state.isBroken = true),
        beat(_, ctx) {
          ctx.send("n3", { type: "Beat" });
          ctx.setTimer("beat", ms(100));
        },
      },
      onMessage: { Beat() {} },
      invariants: [defineInvariant("intact", (node) => !node.isBroken)],
    },
    { network: { latency: "1ms", links: [{ from: "n2", to: "n3", loss: "30%" }] } },
  );

  expect(rows.join()).toContain("n2's Beat to n3 is lost");
  expect(rows.filter((row) => row.includes("timer fires"))).toEqual(["n1's break timer fires | isBroken true"]);
});

/** n1 announces a new term every 100ms, and the others adopt whatever arrives. */
const announcing: Partial<AnyProtocol> = {
  boot: () => ({ term: 0 }),
  durable: ["term"],
  onStart: (_, ctx) => void (ctx.self === "n1" && ctx.setTimer("tick", ms(100))),
  onTimer: {
    tick(state, ctx) {
      state.term += 1;
      ctx.persist();
      for (const peer of ctx.peers) ctx.send(peer, { type: "Term", term: state.term });
      ctx.setTimer("tick", ms(100));
    },
  },
  onMessage: { Term: (state, { term }) => void (state.term = term) },
  invariants: [neverFalls],
};

test("an overtaken message has its own row, which says so", () => {
  const timing = [{ at: "50ms", for: "100ms", node: "n1", message: "Term", to: "n2", takes: "150ms" }];
  const rows = rowsOf(announcing, { disk: { sync: "0s" }, timing });
  expect(rows.at(-1)).toBe("n2 gets n1's Term {term: 1} (sent at 100ms) | term 1 (was 2)");
  expect(rows).toContain("n2 gets n1's Term {term: 2} out of order | term 2");
});

test.each([
  ["105ms", true],
  ["115ms", false],
])("a crash at %s interrupts the sync from 100ms to 110ms: %s", (at, isInterrupted) => {
  const restarted = defineInvariant("no restart", (node, { before }) => node.term >= before.term && node.term < 2);
  const file = { nodes: 1, disk: { sync: "10ms" }, faults: [{ at, for: "10ms", crash: "n1" }] };
  const crash = rowsOf({ ...announcing, invariants: [restarted] }, file).find((row) => row.includes("crashes"))!;
  expect(crash.endsWith("the crash interrupts the sync that it began at 100ms")).toBe(isInterrupted);
});

test("replicas that ignore each other show the last message, and the state that it met", () => {
  const rows = rowsOf(
    {
      boot: (ctx) => ({ owner: ctx.self, version: 1 }),
      replicated: ({ owner }) => owner,
      onStart: (_, ctx) => ctx.setTimer("tell", ms(100)),
      onTimer: {
        tell(state, ctx) {
          ctx.send(ctx.peers[0]!, { type: "Tell", ...state });
          ctx.setTimer("tell", ms(100));
        },
      },
      onMessage: { Tell: (state, { owner, version }) => void (version > state.version && (state.owner = owner)) },
    },
    { nodes: 2, expect: { converged: { within: "1s" } } },
  );
  expect(rows[0]).toMatch(/gets n\d's Tell \{owner: n\d, version: 1\} \| no change \| read version 1$/);
  expect(rows.at(-1)).toMatch(/^the run ends; sent after .*: Tell \| pending timers: tell$/);
});

test("a gossip timer of diverged replicas shows its dropped message, and not its count of rounds", slow, () => {
  const writes = ["7.62s", "8.23s"].map((at) => ({ at, client: "c3", write: "k1" }));
  const rows = rowsOf(
    {},
    {
      version: 2,
      protocol: "lww-register",
      options: { mutant: "sent-is-known" },
      seed: 29,
      duration: "13s",
      network: {},
      workload: { script: writes, until: "8.3s" },
      faults: [{ at: "8.3s", for: "1s", crash: "n1" }],
      expect: { converged: { within: "3s" } },
    },
  );

  const outcomes = rows.filter((row) => row.includes("gossip timer")).map((row) => row.split(" | ")[1]);
  expect(outcomes).toContainEqual(expect.stringMatching(/^sends Gossip to .*n1 \(dropped\)/));
  expect(outcomes).not.toContainEqual(expect.stringContaining("round"));
});

/** n1 refuses writes while it holds a lock. Its `Release` to n2 would free that, and a timer frees it after 2s. */
const locking: Partial<AnyProtocol> = {
  boot: () => ({ isLocked: false, beats: 0 }),
  onStart(_, ctx) {
    if (ctx.self !== "n1") return;
    ctx.setTimer("lock", ms(100));
    ctx.setTimer("beat", ms(1));
  },
  onTimer: {
    lock(state, ctx) {
      state.isLocked = true;
      ctx.send("n2", { type: "Release" });
      ctx.setTimer("expire", ms(2000));
    },
    expire: (state) => void (state.isLocked = false),
    beat(state, ctx) {
      state.beats += 1;
      ctx.send("n3", { type: "Beat" });
      ctx.setTimer("beat", ms(state.isLocked ? 50 : 1));
    },
  },
  onMessage: {
    Beat() {},
    Release: (_, __, from, ctx) => ctx.send(from, { type: "Released" }),
    Released: (state) => void (state.isLocked = false),
  },
  onRequest: { write: (state, request, ctx) => void (state.isLocked || ctx.reply(request, { type: "ok" })) },
};

// The longer run has more events after its recovery than are recorded.
test.each(["3s", "15s"])("a stall in a run of %s is told from its start, with the lost message", (duration) => {
  const script = [200, 700, 1200, 2500].map((at) => ({ at: `${at}ms`, client: "c1", write: "k1", to: "n1" }));
  const rows = rowsOf(locking, {
    duration,
    workload: { script, retry: false, timeout: "400ms" },
    faults: [{ at: "90ms", for: "20ms", block: { from: "n1", to: "n2" } }],
    expect: { progress: { within: "1s" } },
  });

  const loss = rows.indexOf("n1's Release to n2 is lost");
  expect(rows[loss - 1]).toBe("n1's lock timer fires | isLocked true");
  expect(rows.slice(loss)).toContain("n1 gets c1's write k1 = 1 | no change | read isLocked true");
  expect(rows.filter((text) => text.includes("gets n1's Beat"))).toHaveLength(1);
  expect(rows.join()).not.toMatch(/expire timer|beats 99/);
  expect(rows.at(-1)).toBe("since 200ms, the nodes sent only Beat | pending timers: beat and expire");
});

test("a read shows the diverged key first, and a stamp has one unit in every field", () => {
  const entry = (value: string, stamp: number) => ({ value, stamp });
  const common = { first: entry("a rather long value", 1), second: entry("another long value", 2) };
  const rows = rowsOf(
    {
      boot: () => ({ entries: { ...common }, seen: 0 }),
      replicated: ({ entries }) => entries,
      onStart: (_, ctx) => ctx.setTimer("pull", ms(100)),
      onRequest: {
        write(state, request, ctx) {
          state.entries[request.key] = entry("new", ms(40));
          ctx.send("n2", { type: "Seen", upTo: ms(40) });
          ctx.reply(request, { type: "ok" });
        },
      },
      onTimer: {
        pull(state, ctx) {
          if (ctx.self === "n2") ctx.send("n1", { type: "Pull", after: state.seen });
          ctx.setTimer("pull", ms(100));
        },
      },
      onMessage: {
        Seen: (state, { upTo }) => void (state.seen = upTo),
        Pull(state, { after }, from, ctx) {
          const isNewer = Object.values<{ stamp: number }>(state.entries).some(({ stamp }) => stamp > after);
          if (isNewer) ctx.send(from, { type: "Seen", upTo: after });
        },
      },
    },
    {
      nodes: 2,
      workload: { script: [{ at: "40ms", client: "c1", write: "k7", to: "n1" }], until: "50ms" },
      expect: { converged: { within: "1s" } },
    },
  );

  expect(rows).toContain("n1 gets n2's Pull {after: 40ms} | no change | read entries[k7] = {value: new, stamp: 40ms}");
  expect(rows.join()).not.toContain("40000000");
});

const row = (text: string, ...lines: RowLine[]): StoryRow => ({
  event: 0,
  timeNs: ms(404),
  kind: "event",
  text,
  lines,
  steps: [],
});

test("arrows and source lines are aligned, and on a narrow terminal the file name and the values give way", () => {
  const rows = [
    row("n1, n2 get n3's Ask", { nodes: ["n1", "n2"], text: "term 2", place: "a.ts:1" }),
    row(
      "n3 restarts",
      { nodes: ["n3"], text: "role leader, log [10, 20, 30]", place: "a.ts:22" },
      { nodes: [], text: "read term 2" },
    ),
  ];
  expect(rowLines(rows, 100)).toEqual([
    "404ms  n1, n2 get n3's Ask → term 2                          a.ts:1",
    "404ms  n3 restarts         → role leader, log [10, 20, 30]  a.ts:22",
    "         read term 2",
  ]);
  expect(rowLines(rows, 50)).toEqual([
    "404ms  n1, n2 get n3's Ask → term 2       a.ts:1",
    "404ms  n3 restarts → role leader, log [10,…  :22",
    "         read term 2",
  ]);
});

test("a row that 0.16 stored keeps its nodes and all its text", () => {
  const stored = row("n1's ask timer fires [after 9 omitted]", {
    nodes: ["n2"],
    text: "gets n1's Ask; term 2, role follower, +3 more",
  });
  expect(rowLines([stored], 50)).toEqual([
    "404ms  n1's ask timer fires [after 9 omitted]",
    "         n2: gets n1's Ask; term 2, role follower,",
    "         +3 more",
  ]);
});

test("a release that arrives after its sender's next request has a row, although it only restores a value", () => {
  const ask = (ctx: any) => ctx.send("n1", { type: "Acquire" });
  const rows = rowsOf(
    {
      boot: () => ({ owner: null, holds: false }),
      onStart: (_, ctx) => void (ctx.self !== "n1" && ctx.setTimer("want", ms(ctx.self === "n2" ? 10 : 300))),
      onTimer: {
        want: (_, ctx) => void (ask(ctx), ctx.self === "n2" && ctx.setTimer("release", ms(90))),
        release(state, ctx) {
          state.holds = false;
          ctx.send("n1", { type: "Release" });
          ctx.setTimer("again", ms(50));
        },
        again: (_, ctx) => ask(ctx),
      },
      onMessage: {
        Acquire(state, _, from, ctx) {
          if ((state.owner ??= from) === from) ctx.send(from, { type: "Grant" });
        },
        Grant: (state) => void (state.holds = true),
        Release: (state) => void (state.owner = null),
      },
      invariants: [defineInvariant("one holder", (_, { all }) => all.filter((node) => node.holds).length < 2)],
    },
    { timing: [{ at: "50ms", for: "100ms", node: "n2", message: "Release", to: "n1", takes: "100ms" }] },
  );
  expect(rows).toContain("n1 gets n2's Release (sent at 100ms) | owner null (was n2)");
});

/** n1 asks n2 at 10ms, and breaks the invariant when the answer arrives. */
const asking: Partial<AnyProtocol> = {
  boot: () => ({ round: 0, isDone: false }),
  onStart: (_, ctx) => void (ctx.self === "n1" && ctx.setTimer("ask", ms(10))),
  onTimer: {
    ask(state, ctx) {
      state.round += 1;
      for (const peer of ctx.peers) ctx.send(peer, { type: "Ask" });
    },
  },
  onMessage: {
    Ask: (_, __, from, ctx) => ctx.send(from, { type: "Yes" }),
    Yes: (state) => void (state.isDone = true),
  },
  invariants: [defineInvariant("never done", (node) => !node.isDone)],
};

test("a row has only what its own call changed", () => {
  expect(rowsOf(asking, { faults: [{ at: "1ms", isolate: "n3" }] })).toEqual([
    "n3 is isolated from all other nodes",
    "n1's ask timer fires | round 1",
    "n1's Ask to n3 is lost",
    "n2 gets n1's Ask | sends Yes",
    "n1 gets n2's Yes | isDone true",
  ]);
});

test("the deciding row has its whole message, and the state that its handler read", () => {
  const grant = { type: "Yes", holder: "somebody-else", epoch: 41, expires: false };
  const onMessage: AnyProtocol["onMessage"] = {
    Ask: (_, __, from, ctx) => ctx.send(from, grant),
    Yes: (state) => void (state.isDone = state.round > 0),
  };
  expect(rowsOf({ ...asking, onMessage }, { nodes: 2 }).at(-1)).toBe(
    "n1 gets n2's Yes | isDone true | message {holder: somebody-else, epoch: 41, expires: false}; read round 1",
  );
});

test("a field has the name that an invariant reads, and a log's entries count from 1, as in the replay", () => {
  const code: Partial<AnyProtocol> = {
    ...asking,
    boot: () => ({ round: 0, sameAsRound: 1, entries: Log.of(["a"]) }),
    inspect: ({ round, entries }) => ({ epoch: round, journal: entries }),
    onMessage: { ...asking.onMessage, Yes: (state) => void (state.entries = state.entries.append(`b${state.round}`)) },
    invariants: [defineInvariant("one entry", (node) => node.journal.length < 2)],
  };
  const rows = rowsOf(code, { nodes: 2 });
  expect(rows[0]).toBe("n1's ask timer fires | epoch 1");
  expect(rows.at(-1)).toBe("n1 gets n2's Yes | journal entry 2 = b1 | read epoch 1, journal [a]");
});

test("a large number is printed as it is", () => {
  const Yes = (state: object) => void Object.assign(state, { isDone: 2 ** 60 });
  const rows = rowsOf({ ...asking, onMessage: { ...asking.onMessage, Yes } }, { nodes: 2 });
  expect(rows.at(-1)).toBe(`n1 gets n2's Yes | isDone ${2 ** 60}`);
});

test("of more than ten faults, the last three stay and the others share a row", () => {
  const faults = Array.from({ length: 11 }, (_, index) => ({ at: `${100 * index + 100}us`, for: "50us", pause: "n3" }));
  const rows = rowsOf(asking, { faults });
  expect(rows[0]).toMatch(/^other faults, until /);
  expect(rows.filter((text) => text.includes("pause"))).toHaveLength(3);
});

test("a pinned loss has a fault's row, although its sender's row is shown", () => {
  const timing = [{ at: "5ms", for: "10ms", node: "n1", message: "Ask", to: "n3", lost: true }];
  expect(rowsOf(asking, { timing })).toContain("n1's Ask to n3 is lost");
});

test("of a large state, the changes that the check does not read are left out", () => {
  const fields = (value: number) => Object.fromEntries([..."abcdefghi"].map((name) => [name, value]));
  const Yes = (state: object) => void Object.assign(state, fields(1), { isDone: true });
  const boot = () => ({ ...fields(0), round: 0, isDone: false });
  const rows = rowsOf({ ...asking, boot, onMessage: { ...asking.onMessage, Yes } }, { nodes: 2 });
  expect(rows.at(-1)).toBe("n1 gets n2's Yes | isDone true");
});

test("an answer that lowers a value on the way to the failure has its row", () => {
  const rows = rowsOf({
    ...asking,
    boot: () => ({ round: 0, best: 0, heard: 0, isDone: false }),
    onMessage: {
      Ask: (_, __, from, ctx) => ctx.send(from, { type: "Offer", rank: ctx.self === "n2" ? 7 : 3 }),
      Offer(state, { rank }, from, ctx) {
        state.best = rank;
        if ((state.heard += 1) === 2) ctx.send(from, { type: "Take" });
      },
      Take: (_, __, from, ctx) => ctx.send(from, { type: "Yes" }),
      Yes: asking.onMessage!["Yes"]!,
    },
  });
  expect(rows.join("\n")).toContain("n1 gets n3's Offer {rank: 3} | best 3 (was 7)");
});

test("a restart's row tells what the crash lost from what `onStart` took back, and shows what that read", () => {
  const rows = rowsOf(
    {
      boot: () => ({ term: 0, confirmed: 0 }),
      durable: ["term", "confirmed"],
      onStart(state, ctx) {
        state.term = state.confirmed;
        ctx.setTimer("tick", ms(100));
      },
      onTimer: {
        tick(state, ctx) {
          state.term = 7;
          ctx.persist();
        },
      },
      invariants: [neverFalls],
    },
    { nodes: 1, faults: [{ at: "500ms", for: "10ms", crash: "n1" }] },
  );
  expect(rows.at(-1)).toMatch(/^n1 restarts \| term 0 \(was 7, by onStart\) \| read .*confirmed 0/);
});

test("a stall that refuses requests has the change that blocks them, although a later one also decided it", () => {
  const serve = (state: any, request: any, ctx: any): void => {
    if (!state.isReady) return ctx.reply(request, { type: "fail", error: "starting" });
    ctx.reply(request, state.isFrozen ? { type: "fail", error: "busy" } : { type: "ok" });
  };
  const rows = rowsOf(
    {
      boot: () => ({ isFrozen: false, isReady: false }),
      onStart(_, ctx) {
        ctx.setTimer("freeze", ms(1));
        ctx.setTimer("ready", ms(2));
      },
      onTimer: { freeze: (state) => void (state.isFrozen = true), ready: (state) => void (state.isReady = true) },
      onRequest: { read: serve, write: serve },
    },
    {
      nodes: 1,
      workload: { clients: 1, rate: "10/s" },
      faults: [{ at: "100ms", for: "10ms", pause: "n1" }],
      expect: { progress: { within: "1s" } },
    },
  );
  expect(rows).toContain("n1's freeze timer fires | isFrozen true");
  expect(rows.filter((row) => row.includes("answers failure (busy)"))).toEqual([
    expect.stringMatching(/read .*isFrozen true/),
  ]);
});

test.each([1, 2, 3, 4, 5, 6])("the second arrival of a message is `again`, whichever copy it is (seed %i)", (seed) => {
  const rows = rowsOf(
    {
      boot: () => ({ votes: 0 }),
      onStart: (_, ctx) => void (ctx.self === "n1" && ctx.send("n2", { type: "Vote" })),
      onMessage: { Vote: (state) => void (state.votes += 1) },
      invariants: [defineInvariant("one vote", (node) => node.votes < 2)],
    },
    { seed, network: { latency: "uniform(1ms, 9ms)", duplicate: "100%" } },
  );
  const arrivals = rows.filter((row) => row.startsWith("n2 gets n1's Vote"));
  expect(arrivals.map((row) => row.includes(" again"))).toEqual([false, true]);
});

test("hours into a run, rows have distinct times, and a stored clock reading is a time", () => {
  const hours75 = 75 * 3_600_000;
  const rows = rowsOf(
    {
      boot: () => ({ seen: 0 }),
      onStart: (_, ctx) => ctx.setTimer("look", ms(hours75 + 5)),
      onTimer: { look: (state, ctx) => void (state.seen = ctx.now) },
      invariants: [defineInvariant("unseen", (node) => node.seen === 0)],
    },
    { nodes: 1, duration: "76h" },
  );
  expect(rows.at(-1)).toContain("seen 75h0m0.005s");
  expect(formatStepTimes([ms(hours75), ms(hours75 + 5)])).toEqual(["75h", "75h0m0.005s"]);
});
