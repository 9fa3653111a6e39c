// @module-tag core
import { describe, expect, test } from "vitest";
import { timeline } from "../../protocols/primary-backup/timeline.ts";
import type { Declarations } from "../../sim/explain/list/declared.ts";
import { describeLeftOut, withinLimit } from "../../sim/explain/list/moment.ts";
import { outageMoments, RunSteps } from "../../sim/explain/list/run-steps.ts";
import type { Timeline } from "../../sim/explain/meaning.ts";
import { Waits } from "../../sim/explain/wait.ts";
import { TraceEvent } from "../../sim/trace/event.ts";

const names = { nodes: ["n1", "n2", "n3"], clients: ["c1"] };
const S = 1_000_000_000;

type Events = readonly Partial<TraceEvent>[];

function story(events: Events, { names: own = names, ...declarations }: Declarations & { names?: typeof names } = {}) {
  const list = new RunSteps(own, declarations);
  const waits = new Waits({ names: own, refusals: declarations.refusals });
  events.forEach((fields, id) => {
    for (const sink of [list, waits]) sink.event(Object.assign(new TraceEvent(), { id, ...fields }));
  });
  return Object.assign(list, { waits });
}

function texts(list: ReturnType<typeof story>): string[] {
  const steps = list.soFar(outageMoments(list.waits.outages)).filter(({ effect }) => effect !== "operation");
  return steps.map(({ timeNs, kind, text }) => `${timeNs / S} ${kind}: ${text}`);
}

const emit = (name: string, node: number, seconds: number, data = {}) =>
  ({ kind: "emit", name, node, data, time: seconds * S }) as const;
const pause = (seconds: number) =>
  ({ kind: "fault", name: "pause", fault: seconds, data: { nodes: ["n3"], did: true }, time: seconds * S }) as const;

test("a leader that is cut off: the fault, the outage, the new leader, the end of the fault", () => {
  const told = story([
    { kind: "boot", node: 0, incarnation: 1, time: 0 },
    { kind: "emit", name: "election.won", node: 0, data: { term: 1 }, time: 0.2 * S },
    { kind: "invoke", node: 3, operation: 0, time: 4.9 * S },
    { kind: "ok", node: 3, operation: 0, time: 4.9 * S },
    {
      kind: "fault",
      name: "partition",
      fault: 0,
      data: { nodes: ["n1"], did: true, groups: [["n1"], ["n2", "n3"]] },
      time: 5 * S,
    },
    { kind: "invoke", node: 3, operation: 1, time: 5.1 * S },
    { kind: "invoke", node: 3, operation: 3, time: 5.2 * S },
    { kind: "invoke", node: 3, operation: 4, time: 5.3 * S },
    { kind: "info", node: 3, operation: 1, reason: "timeout", time: 6.1 * S },
    { kind: "emit", name: "election.won", node: 1, data: { term: 2 }, time: 6.2 * S },
    { kind: "invoke", node: 3, operation: 2, time: 6.3 * S },
    { kind: "ok", node: 3, operation: 2, time: 6.8 * S },
    { kind: "faultEnd", name: "partition", fault: 0, data: { nodes: ["n1"], did: true }, time: 10 * S },
    { kind: "end", time: 20 * S },
  ]);
  expect(texts(told)).toEqual([
    "0.2 leader: n1 is elected leader in term 1",
    "5 fault: n1 is partitioned from n2 and n3",
    "5.1 outage: no operation succeeds for 1.7s",
    "6.2 leader: n2 is elected leader in term 2",
    "10 fault: the partition of n1 heals",
  ]);
});

test("who leads is told by the roles that nodes show, where a protocol does not say who is elected", () => {
  const leads = (told: RunSteps, id: number, node: number, time: number): void => {
    told.event(Object.assign(new TraceEvent(), { id, kind: "timer", node, time }));
    told.annotation({
      type: "change",
      event: id,
      node,
      change: { role: { type: "set", value: "leader" }, view: { type: "set", value: 1 } },
    });
  };
  const told = story([]);
  leads(told, 0, 0, 0);
  leads(told, 1, 1, 2 * S);
  expect(texts(told)).toEqual(["0 leader: n1 becomes leader", "2 leader: n2 becomes leader"]);
  told.event(
    Object.assign(new TraceEvent(), {
      id: 2,
      kind: "emit",
      name: "election.won",
      node: 2,
      data: { term: 1 },
      time: 3 * S,
    }),
  );
  leads(told, 3, 2, 3 * S);
  expect(texts(told)).toEqual(["3 leader: n3 is elected leader in term 1"]);
});

test("a crash that lies in wait is told by its fault when it begins, and by the node when it strikes", () => {
  const told = story([
    {
      kind: "fault",
      name: "crash",
      fault: 0,
      data: { nodes: ["n2"], did: true, lose: "unsynced", amid: "sync" },
      time: S,
    },
    { kind: "crash", node: 1, fault: 0, name: "unsynced", reason: "amid a sync", time: 2 * S },
  ]);
  expect(texts(told)).toEqual([
    "1 fault: n2 will crash during its next disk sync",
    "2 node: n2 crashes during a disk sync",
  ]);
});

test("a crash is told by its fault and by the node's return; a handler that throws, by itself", () => {
  const told = story([
    { kind: "persist", node: 1, time: S },
    {
      kind: "fault",
      name: "crash",
      fault: 0,
      data: { name: "the power fails", nodes: ["n2"], did: true, lose: "unsynced" },
      time: S,
    },
    { kind: "crash", node: 1, fault: 0, name: "unsynced", time: S },
    { kind: "faultEnd", name: "crash", fault: 0, data: { nodes: ["n2"] }, time: 2 * S },
    { kind: "boot", node: 1, incarnation: 2, fault: 0, time: 2 * S },
    { kind: "crash", node: 2, reason: "TypeError: no such entry", time: 3 * S },
  ]);
  expect(texts(told)).toEqual([
    "1 fault: the power fails: n2 crashes (unsynced writes are lost)",
    "2 node: n2 is back up",
    "3 node: n3 crashes: TypeError: no such entry",
  ]);
});

test("an outage that lasts to the end of the run is told at its end", () => {
  const invoked = [0, 1, 2].map((operation) => ({ kind: "invoke", node: 3, operation, time: S }) as const);
  const told = story([...invoked, { kind: "end", time: 4 * S }]);
  expect(texts(told)).toEqual(["1 outage: no operation succeeds for 3s, without recovery"]);
});

describe("of a long run", () => {
  const busy = Array.from({ length: 5_000 }, (_, n) => emit("election.won", n % 3, n, { term: n + 1 }));

  test("changes of leader keep the first, their count and the last", () => {
    expect(texts(story(busy))).toEqual([
      "0 leader: n1 is elected leader in term 1 (the first of 5,000 leader changes)",
      "4999 leader: n2 is elected leader in term 5000 (the last of 5,000 leader changes)",
    ]);
  });

  test("each kind of step has its turn: 100 elections leave room for every one of 5 violations", () => {
    const told = story(busy.slice(0, 100).flatMap((one, n) => [{ ...pause(n), data: { nodes: [], did: true } }, one]));
    for (let n = 0; n < 5; n += 1) {
      const violation = { invariant: "safety", time: 200 * S + n, nodes: ["n1", "n2"], message: "", event: 500 + n };
      told.annotation({ type: "violation", event: 500 + n, violation });
    }
    const { moments, leftOut } = withinLimit(told.soFar(), 15);
    expect(moments.filter(({ kind }) => kind === "violation")).toHaveLength(5);
    expect(moments.at(-1)!.text).toBe("invariant “safety” is violated on n1 and n2");
    expect(describeLeftOut(leftOut)).toBe("not shown: 95 fault events, 95 leader changes");
  });
});

test("events fold by subject, from one fault's start to the next", () => {
  const timeline: Timeline = { suspected: { text: ({ member }, { source }) => `${source} suspects ${member}` } };
  const by = (node: number, seconds: number, member = "x") => emit("suspected", node, seconds, { member });
  const spreading = [pause(1), by(0, 2), by(1, 3), by(2, 4), by(0, 5, "y")];
  const repeated = [pause(6), by(0, 7), by(0, 8), by(1, 9)];
  const scattered = [pause(10), ...["a", "b", "c", "d"].map((member, n) => by(0, 11 + n, member))];
  expect(
    texts(story([...spreading, ...repeated, ...scattered], { timeline })).filter((one) => /node:/.test(one)),
  ).toEqual([
    "2 node: n1 suspects x; 2 more nodes by 4s",
    "5 node: n1 suspects y",
    "7 node: n1 suspects x (the first of 3, until 9s)",
    "11 node: n1 suspects a (the first of 4 such events, until 14s)",
  ]);
});

test("without a timeline, an event that first occurs after a fault gets one step for each fault", () => {
  const events = [emit("tick", 0, 0), pause(1), emit("tick", 0, 2), emit("lease.lost", 1, 3), emit("lease.lost", 0, 4)];
  const meanings = { "lease.lost": "A node loses its lease." };
  expect(texts(story([...events, pause(5), emit("lease.lost", 0, 6)], { meanings, showsNewEvents: true }))).toEqual([
    "1 fault: n3 is paused",
    "3 node: n2 loses its lease (the first of 2, until 4s)",
    "5 fault: n3 is paused",
    "6 node: n1 loses its lease",
  ]);
  expect(texts(story(events, { meanings }))).toEqual(["1 fault: n3 is paused"]);
});

test("a term without a winner is a step once a later one has begun, unless it is of the start-up", () => {
  const start = (node: number, term: number) => emit("election.started", node, term, { term });
  const startUp = [start(0, 1), start(1, 2), emit("election.won", 1, 2, { term: 2 })];
  expect(texts(story([...startUp, pause(3), start(0, 4), start(1, 4), start(0, 5)])).slice(1)).toEqual([
    "3 fault: n3 is paused",
    "4 node: n1 and n2 start an election that no node wins",
  ]);
});

test("the time span of failed elections covers a node that reaches their terms later", () => {
  const start = (node: number, term: number, seconds: number) => emit("election.started", node, seconds, { term });
  const lastText = (events: Events) => texts(story([pause(1), ...events, start(0, 9, 9)])).at(-1);

  expect(lastText([start(0, 1, 2), start(0, 2, 3), start(1, 1, 7)])).toBe(
    "2 node: n1 and n2 start 3 elections in 2 terms that no node wins, until 7s",
  );
  expect(lastText([start(0, 1, 2), start(1, 1, 7)])).toBe(
    "2 node: n1 and n2 start an election that no node wins, until 7s",
  );
});

test("a detail is a step only in a run of at most 16 operations", () => {
  const timeline: Timeline = { applied: { detail: true, text: () => "applied" } };
  const withOperations = (length: number) => {
    const invoked = Array.from({ length }, (_, operation) => ({ kind: "invoke", node: 3, operation }) as const);
    return texts(story([emit("applied", 0, 0), ...invoked], { timeline }));
  };
  expect([withOperations(16), withOperations(17)]).toEqual([["0 node: applied"], []]);
});

test("elections of a part are told with its name, beside who leads the protocol itself", () => {
  const ofPart = emit("config/election.won", 2, 1, { term: 4 });
  expect(story([ofPart]).soFar()).toMatchObject([{ isDetail: true }]);
  const byRole = story([pause(0), ofPart]);
  byRole.annotation({ type: "change", event: 2, node: 0, change: { role: { type: "set", value: "leader" } } });
  expect(texts(byRole).slice(1)).toEqual([
    "1 leader: n3 is elected leader of the config group in term 4",
    "1 leader: n1 becomes leader",
  ]);
  const byElection = story([
    pause(0),
    ofPart,
    { kind: "emit", name: "election.won", node: 0, data: { term: 1 }, time: 2 * S },
  ]);
  expect(texts(byElection).slice(1)).toEqual([
    "1 leader: n3 is elected leader of the config group in term 4",
    "2 leader: n1 is elected leader in term 1",
  ]);
});

test("a promotion names the promoted node, whichever node reports it", () => {
  const told = story(
    [
      { kind: "emit", name: "primary.lost", node: 0, time: S },
      { kind: "emit", name: "primary.promoted", node: 1, time: 2 * S },
      { kind: "emit", name: "primary.promoted", node: 0, data: { epoch: 3, primary: "n3" }, time: 3 * S },
      { kind: "emit", name: "writes.cut-off", node: 1, data: { count: 1 }, time: 4 * S },
      { kind: "emit", name: "election.won", node: 0, time: 5 * S },
    ],
    { timeline },
  );
  expect(texts(told)).toEqual([
    "1 node: n1 declares the primary dead",
    "2 leader: n2 is promoted to primary",
    "3 leader: n3 is promoted to primary",
    "4 node: n2 rolls back 1 write",
    "5 leader: n1 is elected leader",
  ]);
});

test("a protocol's own events have its wording, share a line if it says so, and cannot throw", () => {
  const timeline: Timeline = {
    moved: { groupBy: "shard", text: ({ shard, to }, { source }) => `${source} moves ${shard} to ${to}` },
    broken: { text: () => JSON.parse("null").shard },
  };
  const moved = (shard: string, to: string, time = S) =>
    ({ kind: "emit", name: "moved", node: 0, data: { shard, to }, time }) as const;
  const events = [moved("a", "n2"), moved("b", "n3"), moved("c", "n2"), moved("d", "n2", 2 * S)];
  expect(texts(story([...events, { kind: "emit", name: "broken", node: 1, time: 3 * S }], { timeline }))).toEqual([
    "1 node: n1 moves a and c to n2",
    "1 node: n1 moves b to n3",
    "2 node: n1 moves d to n2",
    expect.stringMatching(/^3 node: n2 emits broken, whose `timeline` entry throws TypeError/),
  ]);
});

describe("an outage", () => {
  const operation = (seconds: number, kind: "ok" | "fail", reason = "", node = 3): Partial<TraceEvent>[] => [
    { kind: "invoke", node, operation: seconds, time: seconds * S },
    { kind, node, operation: seconds, reason, time: seconds * S + 1_000_000 },
  ];
  const failures = [1, 2, 3].flatMap((seconds) => operation(seconds, "fail", "unavailable"));

  test("lasts until the next success, however fast operations fail", () => {
    expect(texts(story([...failures, ...operation(9, "ok")]))).toEqual(["1 outage: no operation succeeds for 8s"]);
  });

  test("is not ended by a final read, and without a success it ends with the last failure", () => {
    const told = story([...failures, ...operation(9, "ok", "", 4), { kind: "end", time: 10 * S }], {
      names: { ...names, clients: ["c1", "final-n1"] },
    });
    expect(texts(told)).toEqual(["1 outage: no operation succeeds for 2s, without recovery"]);
  });

  test("does not include errors that the protocol declares as normal replies", () => {
    expect(texts(story([...failures, ...operation(9, "ok")], { refusals: { unavailable: "Sold out." } }))).toEqual([]);
  });
});

test("the end of a fault says so if another of its kind still affects the node", () => {
  const slow = (kind: "fault" | "faultEnd", fault: number, node: string, time: number) =>
    ({ kind, name: "slow", fault, data: { nodes: [node], did: true }, time: time * S }) as const;
  const starts = [slow("fault", 0, "n1", 1), slow("fault", 1, "n1", 2), slow("fault", 2, "n2", 3)];
  expect(texts(story([...starts, slow("faultEnd", 1, "n1", 4), slow("faultEnd", 0, "n1", 5)])).slice(3)).toEqual([
    "4 fault: the added latency on n1 ends, but that of another fault remains",
    "5 fault: the added latency on n1 ends",
  ]);
});
