/** A failure's rows include the step that is wrong. Each protocol here has one planted bug, which the test names. */
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { loadText, registryWith } from "../../sim/app/load/loaded.ts";
import { failureStory, type FindOptions } from "../../sim/diagnose/failure/find.ts";
import type { StoryRow } from "../../sim/explain/steps/index.ts";
import { rowLines } from "../../sim/explain/steps/rows.ts";
import { defineInvariant, ms } from "../../sim/index.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { run } from "../runs.ts";

function failureOf(code: Partial<AnyProtocol>, file: object = {}, options: FindOptions = {}) {
  const custom = { model: "kv", onMessage: {}, onRequest: {}, ...code, name: "custom" } as AnyProtocol;
  const usual = { version: 1, protocol: "custom", nodes: 2, duration: "3s", network: { latency: "1ms" } };
  const text = JSON.stringify({ ...usual, workload: { clients: 0 }, ...file });
  const scenario = loadText({ text, file: "s.yaml", protocols: registryWith({ custom }) });
  const { story, result } = run(scenario, { story: (ran, ended) => failureStory(ran, ended, options) });
  const rows = story?.rows?.map((row) => [row.text, ...row.lines.map((line) => line.text)].join(" | ")) ?? [];
  return { story: story!, result, rows };
}

const relays = Array.from({ length: 20 }, (_, position) => `step${position}`);
const relay = (position: number) => (state: any, ctx: any) => {
  state[relays[position]!] = position === 0 || state[relays[position - 1]!];
  ctx.setTimer(relays[position + 1] ?? "serve", ms(10));
};

test("the old write of a value that the last call reads outranks twenty recent ones that it depends on less", () => {
  const { rows } = failureOf(
    {
      boot: () => ({ limit: 0, isBroken: false, ...Object.fromEntries(relays.map((name) => [name, false])) }),
      onStart(_, ctx) {
        ctx.setTimer("refill", ms(1));
        ctx.setTimer("step0", ms(100));
      },
      onTimer: {
        ...Object.fromEntries(relays.map((name, position) => [name, relay(position)])),
        refill: (state) => void (state.limit = 7),
        serve: (state) => void (state.isBroken = state.step19 && state.limit > 0),
      },
      invariants: [defineInvariant("intact", (node) => !node.isBroken)],
    },
    { nodes: 1 },
  );
  expect(rows[0]).toBe("n1's refill timer fires | limit 7");
  expect(rows.join()).not.toContain("step0 timer");
});

/** n1 frees its lock only as the leader, which it becomes after the lock's timer has fired. */
const lateLeader: Partial<AnyProtocol> = {
  boot: () => ({ isLocked: true, isLeader: false }),
  onStart(_, ctx) {
    if (ctx.self === "n2") return ctx.setTimer("beat", ms(100));
    ctx.setTimer("evict", ms(500), "k1");
    ctx.setTimer("promote", ms(900));
    ctx.setTimer("audit", ms(60_000), "k1");
    ctx.setTimer("report", ms(60_000));
  },
  onTimer: {
    evict: (state) => void (state.isLeader && (state.isLocked = false)),
    promote(state, ctx) {
      state.isLeader = true;
      ctx.cancelTimer("report");
    },
    beat(_, ctx) {
      ctx.send("n1", { type: "Beat" });
      ctx.setTimer("beat", ms(100));
    },
    audit() {},
    report() {},
  },
  onMessage: { Beat() {} },
  invariants: [
    {
      name: "free",
      begin: () => null,
      summary: "",
      onEnd: (_, view) => (view.shown("n1").isLocked ? { message: "locked", nodes: ["n1"] } : undefined),
    },
  ],
};

test("a stuck node shows the timer that it ignored, and only the timers that are still pending", () => {
  const { rows } = failureOf(lateLeader);
  expect(rows).toContain("n1's evict timer fires for k1 | no change, timer not set again | read isLeader false");
  expect(rows.at(-1)).toMatch(/^the run ends; .* \| pending timers: audit for k1$/);
});

test("a write that two nodes carried out shows both attempts, although a timer resent the first", () => {
  const { rows, story } = failureOf(
    {
      boot: () => ({ values: {}, pending: {} }),
      replicated: ({ values }) => values,
      onRequest: {
        write(state, request, ctx) {
          if (ctx.self === "n1") {
            state.pending[request.key] = request.value;
            return ctx.setTimer("resend", ms(1_000), request.key);
          }
          state.values[request.key] = request.value;
          ctx.reply(request, { type: "ok" });
        },
        read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] }),
      },
      onTimer: { resend: (state, ctx, key) => ctx.send("n2", { type: "Put", key, value: state.pending[key] }) },
      onMessage: { Put: (state, { key, value }) => void (state.values[key] = value) },
    },
    {
      workload: {
        timeout: "1s",
        retry: { after: "100ms" },
        script: [
          { at: "0s", client: "c1", write: "k1", value: 1, to: "n1" },
          { at: "500ms", client: "c1", write: "k1", value: 2, to: "n2" },
          { at: "2s", client: "c1", read: "k1", to: "n2" },
        ],
      },
      expect: { linearizable: true },
    },
  );
  expect(rows.filter((row) => row.includes("gets c1's write k1 = 1")).map((row) => row.slice(0, 2))).toEqual([
    "n1",
    "n2",
  ]);
  expect(story.repeatedEffect).toMatch(/^c1's write k1 = 1 took effect twice: attempt 2 .*, and then attempt 1 /);
});

const raft: any = protocols["raft"];
const invoke = (f: string, value: number | null, to: string) => ({ invoke: f, client: "c1", key: "k1", value, to });
/** n3 has not heard of the write when it gets the read. */
const readAtFollower = {
  nodes: 3,
  network: undefined,
  duration: undefined,
  workload: undefined,
  schedule: [
    { timer: "election", node: "n1" },
    { stabilize: "all" },
    invoke("write", 1, "n1"),
    { stabilize: ["n1", "n2", "c1"] },
    invoke("read", null, "n3"),
    { deliver: "read", from: "c1", to: "n3" },
    { stabilize: "all" },
  ],
  expect: { linearizable: true },
};
const readLocally = (state: any, request: any, ctx: any) => ctx.reply(request, ctx.rules.query(state, request, ctx));
const variantWith = (rules: object) => ({ ...raft, rules: { ...raft.rules, ...rules } });

test("of a variant's two replaced rules, the suspect is the one whose restoring prevents the failure", () => {
  const nextTerm = (...given: unknown[]) => raft.rules.nextTerm(...given) + 1;
  const { story } = failureOf(variantWith({ nextTerm, serveRead: readLocally }), readAtFollower);
  expect(story.suspect!.brief).toMatch(/^n3's onRequest.read, through the replaced rule serveRead/);
});

test("a rule whose restoring only turns the variant's feature off is no suspect", () => {
  const serveRead = (state: any, request: any, ctx: any) =>
    ctx.rules.isFresh(state) ? readLocally(state, request, ctx) : raft.rules.serveRead(state, request, ctx);
  const { story, result } = failureOf(variantWith({ serveRead, isFresh: () => true }), readAtFollower);
  expect([result.verdict, story.suspect]).toEqual(["fail", undefined]);
});

test.each([
  ["a wrapper of a bundled handler", [false, true], undefined],
  ["a rule that bundled code calls", [false, true, false], "f.ts:3"],
  ["a rule that calls the bundled one", [true, false, true], "f.ts:2"],
])("the line that a row cites for %s", (_, areBundled, place) => {
  const frames = areBundled.map((isBundled, depth) => ({
    file: "f.ts",
    line: depth + 1,
    ...(isBundled && { isBundled: true as const }),
  }));
  const { story } = failureOf(lateLeader, {}, { framesOf: () => frames });
  expect(story.rows!.find(({ text }) => text.includes("evict"))!.lines[0]!.place).toBe(place);
});

test("a predicate's violation is stated first, and has the times of its state with their unit", () => {
  const { story } = failureOf(
    {
      boot: () => ({ lease: { holder: "n1", until: 0, epoch: 2_000_000 } }),
      onStart: (_, ctx) => ctx.setTimer("renew", ms(500)),
      onTimer: { renew: (state, ctx) => void (state.lease = { ...state.lease, until: ctx.now + ms(1_000) }) },
      invariants: [defineInvariant("no lease", ({ lease }) => lease.until === 0)],
    },
    { nodes: 1 },
  );
  expect(story.steps.at(-1)!.text).toContain(
    '“no lease” is violated: n1 has lease {"holder":"n1","until":"1.5s","epoch":2000000}',
  );
});

test.each([
  [{ lose: "disk" }, "fail", ["this run has `lose: disk`, which custom does not claim to survive"]],
  [{}, "pass", []],
])("Raft with a crash that has %o", (loss, verdict, notes) => {
  const faults = [{ at: "1s", for: "100ms", crash: "n2", ...loss }];
  const { result } = failureOf(raft, { nodes: 3, duration: "1500ms", faults });
  expect([result.verdict, result.notes?.filter((note) => note.includes("survive")) ?? []]).toEqual([verdict, notes]);
});

const linesOf = (rows: readonly StoryRow[] = []): string[] => rowLines(rows, 100, "  ");

test("a violation in the run's last instant is marked, and later calls of that instant have no row", () => {
  const { story } = failureOf(
    {
      boot: () => ({ level: 0 }),
      onStart: (_, ctx) => ["raise", "raiseAgain"].forEach((name) => ctx.setTimer(name, ms(7_212_000))),
      onTimer: { raise: (state) => void (state.level = 5), raiseAgain: (state) => void (state.level = 6) },
      invariants: [defineInvariant("low", (node) => node.level < 5)],
    },
    { nodes: 1, duration: "7212s" },
  );
  expect(
    linesOf(story.rows)
      .filter((line) => /^ {2}\d/.test(line))
      .at(-1),
  ).toContain("  2h0m12s  ✗ n1's raise timer fires → level 5");
});

test("the end of a skew has a row, because it sets the clock back", () => {
  const { rows } = failureOf(
    {
      boot: () => ({ latest: 0, isBack: false }),
      onStart: (_, ctx) => ctx.setTimer("tick", ms(700)),
      onTimer: {
        tick(state, ctx) {
          state.isBack = ctx.now < state.latest;
          state.latest = ctx.now;
          ctx.setTimer("tick", ms(700));
        },
      },
      invariants: [defineInvariant("monotonic", (node) => !node.isBack)],
    },
    { nodes: 1, faults: [{ at: "1s", for: "1s", skew: { nodes: "n1", by: "10s", reset: true } }] },
  );
  expect(rows.at(-2)).toBe("the clock of n1 jumps back, as the skew ends");
});

test("a stale read shows that its node had the write, although the read does not depend on that", () => {
  // Twenty calls that the read does depend on compete for the rows.
  const { rows } = failureOf(
    {
      boot: () => ({ values: {}, inbox: [], ...Object.fromEntries(relays.map((name) => [name, false])) }),
      onStart: (_, ctx) => void (ctx.self === "n2" && ctx.setTimer("step0", ms(100))),
      onTimer: { ...Object.fromEntries(relays.map((name, position) => [name, relay(position)])), serve() {} },
      onRequest: {
        write(state, request, ctx) {
          state.values[request.key] = request.value;
          ctx.send("n2", { type: "Put", key: request.key, value: request.value });
          ctx.reply(request, { type: "ok" });
        },
        read: (state, request, ctx) => void (state.step19 && ctx.reply(request, { type: "ok", value: null })),
      },
      onMessage: {
        Put: (state, { key, value }) => void state.inbox.push({ key, value }),
      },
    },
    {
      workload: {
        script: [
          { at: "0s", client: "c1", write: "k1", value: 7, to: "n1" },
          { at: "1s", client: "c1", read: "k1", to: "n2" },
        ],
      },
      expect: { linearizable: true },
    },
  );
  expect(rows.find((row) => row.startsWith("n2 gets n1's Put"))).toContain("inbox");
});

test("a long file name gives way before a row's input and change do, and the arrows stay aligned", () => {
  const row = (text: string, change: string): StoryRow => {
    const lines = [{ nodes: ["n1"], text: change, place: "a-protocol-with-a-long-name.ts:46" }];
    return { event: 0, timeNs: ms(5), kind: "event", text, lines, steps: [] };
  };
  const long = row("n1 gets n3's Heartbeat", "records[n3].expiration = 23682720282, version 4");
  const [first, second] = linesOf([row("n1 gets n2's Ping", "term 1"), long]);

  expect(first).toMatch(/^ {2}5ms {2}n1 gets n2's Ping {6}→ term 1 +a-protocol-with-a-long-name.ts:46$/);
  expect(second).toMatch(/^ {2}5ms {2}n1 gets n3's Heartbeat → records.* = 23682720282, version 4 +:46$/);
  expect(linesOf([long])[1]).toContain("the lines are in a-protocol-with-a-long-name.ts");
});

test("a violation's message lists no entry that a record lacks", () => {
  const padding = "x".repeat(130);
  const { result } = failureOf(
    {
      boot: () => ({ members: { old: padding } }),
      onStart: (_, ctx) => ctx.setTimer("join", ms(10)),
      onTimer: { join: (state) => void (state.members.late = padding) },
      invariants: [defineInvariant("closed", (node) => node.members.late === undefined)],
    },
    { nodes: 1 },
  );
  expect(result.violations[0]!.message).toMatch(/^n1 has members \{"late":.* \(was \{…\}\)$/);
});

test("of two replies to a hedged read, the one that the client took is the violating step", () => {
  const { story } = failureOf(
    {
      boot: () => ({ value: null, waiting: null }),
      onRequest: {
        write(state, request, ctx) {
          state.value = request.value;
          ctx.reply(request, { type: "ok" });
        },
        read(state, request, ctx) {
          state.waiting = request;
          // The stale node answers first. The other's reply is correct, and is in flight when the read returns.
          ctx.setTimer("answer", ctx.self === "n2" ? ms(20) : ms(10.5));
        },
      },
      onTimer: { answer: (state, ctx) => ctx.reply(state.waiting, { type: "ok", value: state.value }) },
    },
    {
      workload: {
        hedge: { after: "10ms", operations: ["read"] },
        script: [
          { at: "0s", client: "c1", write: "k1", value: 7, to: "n1" },
          { at: "1s", client: "c1", read: "k1" },
        ],
      },
      expect: { linearizable: true },
    },
  );
  expect(story.rows!.filter((row) => row.isViolating).map(({ text }) => text)).toEqual(["n2's answer timer fires"]);
});

test("legal writes of lower values do not crowd out the cause of a stale read", () => {
  // n1 counts down through 40 writes, which is legal. Only the last one never reaches the copy that reads use.
  const values = Array.from({ length: 40 }, (_, position) => 100 - position);
  const writes = values.map((value, position) => ({ at: `${10 * position}ms`, client: "c1", write: "x", value }));
  const { rows, result } = failureOf(
    {
      boot: () => ({ applied: 0, values: {}, served: {} }),
      onRequest: {
        write: (_, request, ctx) => ctx.send(ctx.self, { type: "Apply", request }),
        read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.served[request.key] }),
      },
      onMessage: {
        Apply(state, { request }: any, _, ctx) {
          state.applied += 1;
          state.values = { x: request.value };
          if (state.applied < 40) state.served = state.values;
          ctx.reply(request, { type: "ok" });
        },
      },
    },
    {
      nodes: 1,
      workload: { script: [...writes, { at: "1s", client: "c2", read: "x" }] },
      expect: { linearizable: true },
    },
  );
  expect(result.expectations.filter(({ verdict }) => verdict === "fail")).toMatchObject([{ name: "linearizable" }]);
  expect(rows.length).toBeLessThanOrEqual(14);
  expect(rows.join("\n")).toContain("c1's write x = 61");
});
