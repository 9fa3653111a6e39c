import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { defineArchitecture } from "../../../sim/architecture/define.ts";
import { slow } from "../../cases.ts";
import { run } from "../../runs.ts";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { challengeOf } from "../../../viz/live/challenges.ts";
import { setupOfScenario } from "../../../viz/live/scenario.ts";
import type { Action, Frame, Setup } from "../../../viz/live/wire.ts";
import { checkText, tradeOff, uncheckedText } from "../../../viz/live/words.ts";
import { stepPastIdle } from "../../../viz/live/worker/explainer.ts";
import { LiveSession } from "../../../viz/live/worker/session.ts";
import { scenarioFrom } from "../../../viz/workerRun.ts";
import { testedProtocols } from "../../registry.ts";

const call = (f: string, slot: number): Action => ({ type: "call", f, slot, key: "k1" });
const split = (...groups: number[]): Action => ({ type: "partition", groups });
const crash = (slot: number): Action => ({ type: "crash", slot });

/** A number waits so many seconds. No frame is taken on the way, as when a link is opened. */
function played(sides: readonly (string | Setup)[], moves: readonly (Action | number)[], registry = protocols) {
  const setups = sides.map((side) => (typeof side === "string" ? { protocol: side } : side));
  const session = new LiveSession({ setups, actions: [] }, () => registry);
  for (const move of moves) {
    if (typeof move === "number") session.advance(move * 1e9);
    else session.act(move);
  }
  return session;
}

const outcome = ({ steps }: Frame, side = 0) => steps.findLast(({ outcomes }) => outcomes)!.outcomes![side]!;
const chips = ({ sides }: Frame, side = 0) => sides[side]!.checks.map(checkText);
const story = ({ steps }: Frame) => steps.map(({ text }) => text).join("\n");

test.each([
  ["quorum-store", [split(1, 1), call("write", 0)], "on n1, n3 and n4. n1 reaches 1 of them, and W=QUORUM needs 2."],
  ["work-queue", [crash(0), call("enqueue", 1)], "The queue, n1, is down."],
  ["workflow", [crash(0), call("start", 1)], "The workflow server, n1, is down."],
  ["replica-set", [crash(0), call("write", 1)], "primary, n1, is down."],
  ["kafka", [crash(0), call("send", 1)], "The leader of orders-0, broker-1, is down."],
  ["primary-backup-kv", [split(1), call("write", 0)], "1 of 3 databases, and majority replication needs 2."],
  ["chain", [crash(2), call("read", 0)], "The tail, server-3, is down."],
  ["two-phase-commit", [crash(4), call("write", 0)], "A participant, n5, is down."],
  ["causal-store", [crash(2), call("read", 2)], "at the client's site, n3, is down."],
  ["sharded-transactions", [crash(4), crash(5), call("transfer", 0)], "reaches only 1 of 3 storage nodes"],
  ["abd", [split(1, 1), call("read", 0)], "c1 reaches only 2 of 5 nodes."],
  ["epaxos", [split(1, 1), call("write", 0)], "Even the slow path takes 3."],
])("%s gives its own reason why an operation does not succeed", (protocol, actions, reason) => {
  expect(outcome(played([protocol], [...actions, 0.3]).frame()).why).toContain(reason);
});

test("a side lists the guarantees that only `run` checks, and a comparison repeats them", slow, () => {
  const unchecked = (protocol: string) => played([protocol], []).frame().sides[0]!.unchecked;
  for (const [name, { promises = {} }] of Object.entries(protocols)) {
    const atEnd = ["delivered", "progress"].filter((one) => one in promises);
    expect(unchecked(name), name).toEqual(expect.arrayContaining(atEnd));
  }
  expect(["raft", "kafka"].map((name) => uncheckedText(unchecked(name)))).toEqual([
    "progress not checked",
    "delivery not checked",
  ]);
  expect(tradeOff(played(["raft", "abd"], [call("write", 0), 1]).frame().sides)).toBe(
    "No check has failed so far. Not checked: progress.",
  );
});

function shownStory(name: string): string[] {
  const session = played([setupOfScenario(bundledScenarios[`intro/${name}`]!)], [5]);
  return story(session.frame()).split("\n");
}

test("the quorum store's Show me repairs n1 once, by the read that succeeds", () => {
  const lines = shownStory("quorum-store").filter((line) => /^Read|repair|agree/.test(line));
  expect(lines).toEqual([
    "Read k1 at n1",
    "Read k1 at n1",
    "n1 starts read repair of k1, because a read got 1 stale response",
    "the replicas agree again",
  ]);
});

test("one node leads both shards before the crash, as their Show me says", () => {
  const lines = shownStory("sharded-transactions").filter((line) => /elected|crashes/.test(line));
  const [leader, ...others] = lines.map((line) => line.split(" ")[0]);
  expect(others.map((node) => node === leader)).toEqual([true, true, false, false]);
});

test("a protocol that declares no reason gets none", () => {
  const silent = { silent: { ...protocols["abd"]!, live: {} } };
  const frame = played(["silent"], [split(1), call("read", 0), 0.3], silent).frame();
  expect(outcome(frame)).toMatchObject({ state: "pending", why: "" });
});

test.each(testedProtocols.filter((name) => protocols[name]!.live !== undefined))(
  "%s finds no obstacle in a healthy cluster, and narrates only events that it declares",
  (name) => {
    const { timeline = {}, events = timeline } = protocols[name]!;
    expect(Object.keys(events)).toEqual(expect.arrayContaining(Object.keys(timeline).filter(Boolean)));
    const calls = played([name], [call("write", 0), 0.1]).clusters[0]!.calls.values();
    expect([...calls].flatMap(({ whenSent }) => whenSent ?? [])).toEqual([]);
  },
);

test("every isolated node of the causal store accepts its own client's write", () => {
  const writes = [0, 1, 2, 3, 4].map((slot) => call("write", slot));
  expect(played(["causal-store"], [split(0, 1, 2, 3, 4), ...writes, 0.1]).frame().sides[0]!.tally.ok).toBe(5);
});

test("Kafka loses a record with acks=1 and not with acks=all, live and in `run`", () => {
  const sides = [{ protocol: "kafka", options: { acks: 1 } }, "kafka"];
  const session = played(sides, [call("send", 0), 3, split(1), call("send", 0), 11, split(), 5]);
  const frame = session.frame();
  expect([chips(frame, 0)[1], chips(frame, 1)[1]]).toEqual(["write lost", "no lost write"]);
  expect(story(frame)).toMatch(/fences broker-1.*1 acknowledged write was lost.*broker-1 truncates 1 record/s);
  const { result } = run(scenarioFrom(session.export()[0]!.source, { name: "live", seed: undefined }));
  expect(result.metrics).toMatchObject({ "writes.lost": 1, "work.records.lost": 1, "work.records.open": 0 });
  expect(chips(frame, 1)).not.toContain("record lost");
});

test("a lost write stays lost after its key is overwritten, until a rewind", () => {
  const loss = [{ type: "skew", slot: 0 } as const, call("write", 0), 0.5, call("write", 1), 1];
  const session = played(["lww-register"], [...loss, call("write", 0), 1]);
  const { sides, actions, steps } = session.frame();
  expect(challengeOf("skewed-clock")!.isSolved(sides[0]!, actions)).toBe(true);
  expect(steps.filter(({ kind }) => kind === "harm")).toHaveLength(1);
  session.seek(1.4e9);
  expect(chips(session.frame())).toContain("no lost write");
});

test("the failover challenge says what is left while the only copy is on a crashed node", () => {
  const { setup, remaining, isSolved } = challengeOf("failover")!;
  const start = [split(1), call("write", 0), 0.5, crash(0), 2];
  expect(remaining!(played([setup], start).frame().sides[0]!)).toContain("Restart");
  const { sides, actions } = played([setup], [...start, { type: "restart", slot: 0 }, split(), 1]).frame();
  expect(isSolved(sides[0]!, actions)).toBe(true);
});

test("the same stale read is allowed in a register, and breaks a guarantee in Raft", () => {
  const broken = { protocol: "raft", options: { mutant: "local-reads", preferredLeader: "n1" } };
  const frame = played(["lww-register", broken], [split(1), 1, call("write", 1), 0.5, call("read", 0), 0.1]).frame();
  expect([outcome(frame, 0).state, outcome(frame, 1).state]).toEqual(["stale", "wrong"]);
  expect([chips(frame, 0)[1], chips(frame, 1)[1]]).toEqual(["not linearizable (allowed)", "not linearizable"]);
});

test("CRDTs differ in a partition without breaking a guarantee, and agree after it", () => {
  const session = played(["crdt-pn-counter", "crdt-or-set"], [split(1), call("write", 1), 5, call("read", 0), 0.1]);
  const during = session.frame();
  expect(tradeOff(during.sides)).toContain("No side broke a guarantee");
  expect(chips(during)).toContain("replicas differ");
  for (const { nodes } of during.sides)
    expect(nodes.map(({ isStale }) => isStale)).toEqual([true, false, false, false, false]);
  session.act(split());
  session.advance(1e9);
  expect(chips(session.frame())).toContain("replicas agree");
  expect(story(session.frame())).toContain("the replicas agree again");
});

test("replicas that never exchange their writes break the guarantee of convergence", () => {
  const deaf = { deaf: { ...protocols["lww-register"]!, onMessage: { Gossip: () => {} } } };
  const session = played(["deaf"], [call("write", 0), 4, call("read", 0), 0.1], deaf);
  expect(chips(session.frame())).toContain("did not converge");
  expect(() =>
    scenarioFrom(session.export()[0]!.source.replaceAll("deaf", "lww-register"), { name: "", seed: 1 }),
  ).not.toThrow();
});

test.each([
  ["gossip-swim", /suspects n1.*declares n1 dead/s],
  ["chain", /server-2 is the head/],
  ["viewstamped", /n2 becomes primary in view/],
])("the story of a crash in %s has its mechanism", (protocol, mechanism) => {
  expect(story(played([protocol], [crash(0), 3]).frame())).toMatch(mechanism);
});

test("a restart of all Kafka nodes loses only a record that was not flushed", () => {
  const restarts = [0, 1, 2, 3, 4, 5].map((slot): Action => ({ type: "restart", slot }));
  const sides = ["kafka", { protocol: "kafka", options: { flushMessages: 1 } }];
  const frame = played(sides, [call("send", 0), 0.5, ...restarts, 12]).frame();
  expect([chips(frame, 0)[1], chips(frame, 1)[1]]).toEqual(["write lost", "no lost write"]);
});

const write = (value: number): Action => ({ type: "call", f: "write", slot: 0, key: "k1", value });

test("a generated value differs from the chosen ones, also in the exported scenario", () => {
  const session = played(["lww-register"], [write(1), 0.5, write(2), 0.5, call("write", 0), 0.5]);
  expect(outcome(session.frame()).text).toBe("wrote 3");
  const { source, digest } = session.export()[0]!;
  expect(run(scenarioFrom(source, { name: "live", seed: undefined })).result.digest).toBe(digest);
});

test("a value that is written again is not stale", () => {
  const frame = played(["lww-register"], [write(1), 1, write(2), 1, split(0, 1), write(1), 1]).frame();
  expect(frame.sides[0]!.nodes.map(({ isStale }) => isStale)).toEqual([false, true, false, false, false]);
});

test("a crashed replica is not said to agree", () => {
  expect(chips(played(["lww-register"], [crash(1), write(1), 1]).frame())).toContain("running replicas agree");
});

test("a record that a restarted consumer processes again is harm, live and in `run`", () => {
  const consumer = (fault: "crash" | "restart"): Action => ({ type: "client", client: "consumer-1", fault });
  const setup = { protocol: "kafka", options: { partitions: 1, sessionTimeout: "6s" } };
  const session = played([setup], [7, call("send", 0), 0.5]);
  expect(chips(session.frame())).not.toContain("records duplicated");
  for (const fault of ["crash", "restart"] as const) session.act(consumer(fault));
  session.advance(15e9);
  expect(chips(session.frame()), story(session.frame())).toContain("records duplicated");
  expect(story(session.frame())).toContain("so a record is duplicated");
  const { result } = run(scenarioFrom(session.export()[0]!.source, { name: "live", seed: undefined }));
  expect([result.verdict, result.metrics["records.duplicated.count"]]).toEqual(["fail", 1]);
});

test("a Kafka send that still waits for the crashed leader after the election says so", () => {
  const frame = played(["kafka"], [crash(0), call("send", 1), 14]).frame();
  expect(outcome(frame)).toMatchObject({ state: "pending", why: expect.stringContaining("still waits for broker-1") });
});

test.each(["causal-store", "crdt-or-set"])("%s's shared scenario expects the stale read that it allows", (protocol) => {
  const session = played(
    [protocol],
    [split(0, 1), call(protocol === "causal-store" ? "write" : "add", 1), 0.5, call("read", 0), 0.5],
  );
  expect(chips(session.frame())).toContain("not linearizable (allowed)");
  const { source } = session.export()[0]!;
  expect(source.includes("writes.lost")).toBe(chips(session.frame()).includes("no lost write"));
  expect(run(scenarioFrom(source, { name: "live", seed: undefined })).result.verdict).toBe("pass");
});

test("stepping skips the timers that do nothing", () => {
  const session = played(["work-queue"], []);
  stepPastIdle(session.clusters, () => session.step());
  const { now, sides } = session.frame();
  expect(now).toBeGreaterThan(played(["work-queue"], []).frame().now);
  expect(sides[0]!.latest.filter(({ sentence }) => /timer\. Its state does not change/.test(sentence))).toEqual([]);
});

test("`follows` passes only after a write and a quiet period, and fails if a change never reaches the copy", () => {
  const verdictsOf = (isCopied: boolean) => {
    const copies = defineArchitecture({
      name: "copies",
      uses: { db: "raft", search: "raft" },
      services: {
        api: {
          *write({ key, value }, { db, search }) {
            yield* db.write(key, value);
            if (isCopied) yield* search.write(key, value);
          },
        },
      },
      follows: { db: ["search"] },
    });
    const session = played(["copies"], [], { ...protocols, copies });
    const after = (seconds: number) => {
      session.advance(seconds * 1e9);
      return session.frame().sides[0]!.checks.find(({ name }) => name === "invariants")!;
    };
    const idle = after(5);
    const slot = session.frame().sides[0]!.nodes.findIndex(({ operations }) => operations.includes("write"));
    session.act(call("write", slot));
    return [idle, after(1), after(10)];
  };
  const [idle, busy, settled] = verdictsOf(true);
  expect([idle!.verdict, busy!.verdict, settled!.verdict]).toEqual(["unknown", "unknown", "pass"]);
  expect(idle!.detail).toContain("tested nothing");
  expect(busy!.detail).toContain("without operations or faults");
  const broken = verdictsOf(false);
  expect(broken.map(({ verdict }) => verdict)).toEqual(["unknown", "unknown", "fail"]);
  expect(broken[2]!.detail).toContain("never reached search");
});

test("a stale read is flagged after a compare-and-set that was rejected", () => {
  const write = (value: number): Action => ({ type: "call", f: "write", slot: 0, key: "k1", value });
  const cas: Action = { type: "call", f: "cas", slot: 4, key: "k1", value: [1, 3] };
  const actions = [write(1), split(0, 0, 0, 0, 1), write(2), cas, write(4), call("read", 4)];
  const session = played(
    ["lww-register"],
    actions.flatMap((action) => [action, 0.5]),
  );
  expect(outcome(session.frame()).text).toBe("read 3 (stale)");
});

test("an operation that a node declines without naming another is not called redirected", () => {
  const { text, why } = outcome(played(["raft"], [split(1), 1, call("write", 0), 1.5]).frame());
  expect(why).toContain("knows no node that can");
  expect(text).toMatch(/\(declined\)$/);
});
