// @module-tag core
import { describe, expect, test } from "vitest";
import { describeEvent, describeFault, describeFaultEnd, formatValue, listOf } from "../../sim/explain/index.ts";
import { Log } from "../../sim/protocol.ts";
import { eventKinds, TraceEvent } from "../../sim/trace/event.ts";

const names = { nodes: ["n1", "n2", "n3", "n4", "n5"], clients: ["c1", "c2"] };
const words = { AppendEntries: (m: { term: number; prevLogIndex: number; prevLogTerm: number }) => `AppendEntries term ${m.term} prev ${m.prevLogIndex}/${m.prevLogTerm}` };

function said(fields: Partial<TraceEvent>): string {
  return describeEvent(Object.assign(new TraceEvent(), fields), names, words);
}

describe("an event is one short line", () => {
  const appendEntries = { type: "AppendEntries", term: 1, prevLogIndex: 1, prevLogTerm: 2, entries: [] };
  test.each<[Partial<TraceEvent>, string]>([
    [{ kind: "boot", node: 0, incarnation: 1 }, "n1 boots"],
    [{ kind: "boot", node: 0, incarnation: 2 }, "n1 boots for the 2nd time"],
    [{ kind: "boot", node: 0, incarnation: 12 }, "n1 boots for the 12th time"],
    [{ kind: "crash", node: 2, name: "unsynced" }, "n3 crashes (unsynced writes are lost)"],
    [{ kind: "crash", node: 2, reason: "TypeError: log is undefined" }, "n3 crashes: TypeError: log is undefined"],
    [{ kind: "crash", node: 2, name: "unsynced", fault: 0, reason: "amid effects, 1 of 6 applied" }, "n3 crashes during a handler, after 1 of 6 effects (unsynced writes are lost)"],
    [{ kind: "crash", node: 2, name: "torn", fault: 0, reason: "amid a sync" }, "n3 crashes during a disk sync (unsynced writes are torn)"],
    [{ kind: "pause", node: 2 }, "n3 pauses"],
    [{ kind: "resume", node: 2 }, "n3 resumes"],
    [{ kind: "send", node: 0, peer: 1, name: "AppendEntries", data: appendEntries }, "n1→n2 AppendEntries term 1 prev 1/2"],
    [{ kind: "send", node: 0, peer: 1, name: "Gossip", data: { type: "Gossip", from: "n1", entries: { k1: 3 } } }, "n1→n2 Gossip from n1 entries {k1: 3}"],
    [{ kind: "send", node: 5, peer: 0, name: "write", attempt: 1, data: { key: "k3", value: 17 } }, "c1→n1 requests write k3 = 17"],
    [{ kind: "send", node: 6, peer: 0, name: "read", attempt: 2, data: { key: "k3", value: null } }, "c2→n1 requests read k3 (attempt 2)"],
    [{ kind: "send", node: 6, peer: 1, name: "read", attempt: 3, data: { key: "k3", value: null, hedge: true } }, "c2→n2 requests read k3 (attempt 3, hedged)"],
    [{ kind: "send", node: 0, peer: 5, name: "reply", data: { type: "ok", value: 17 } }, "n1→c1 replies ok: 17"],
    [{ kind: "send", node: 0, peer: 5, name: "reply", data: { type: "fail", error: "mismatch" } }, "n1→c1 replies with an error: compare-and-set failed"],
    [{ kind: "send", node: 0, peer: 5, name: "reply", data: { type: "redirect", to: "n2" } }, "n1→c1 redirects to n2"],
    [{ kind: "duplicate", node: 0, peer: 1, name: "AppendEntries" }, "n1→n2 AppendEntries duplicated"],
    [{ kind: "deliver", node: 1, peer: 0, name: "AppendEntries" }, "n1→n2 AppendEntries arrives"],
    [{ kind: "drop", node: 1, peer: 0, name: "AppendEntries", reason: "cut" }, "n1→n2 AppendEntries dropped: partition"],
    [{ kind: "drop", node: 1, peer: 0, name: "AppendEntries", reason: "inbox" }, "n1→n2 AppendEntries dropped: the receiver's inbox is full"],
    [{ kind: "arrive", node: 1, peer: 0, name: "AppendEntries", queue: 3 }, "n1→n2 AppendEntries waits, 3rd in the inbox"],
    [{ kind: "wait", node: 0, peer: 1, name: "AppendEntries", queue: 2, data: 412_000_000 }, "n1→n2 AppendEntries waits 412ms for the link, 2nd in its queue"],
    [{ kind: "timer", node: 2, name: "election" }, "n3 timer election"],
    [{ kind: "timer", node: 2, name: "retry", key: "k1" }, "n3 timer retry k1"],
    [{ kind: "persist", node: 2, bytes: 120 }, "n3 persists 120B"],
    [{ kind: "synced", node: 2 }, "n3 synced"],
    [{ kind: "write", node: 2, name: "log", data: { term: 1 } }, "n3 writes log: {term: 1}"],
    [{ kind: "emit", node: 2, name: "election.won", data: { term: 2 } }, "n3 emits election.won term 2"],
    [{ kind: "emit", node: 2, name: "job.processed", data: { job: 45_552_202, took: 45_552_202 } }, "n3 emits job.processed job 45552202, took 45.6ms"],
    [{ kind: "invoke", node: 5, name: "write", key: "k3", data: 17 }, "c1 invokes write k3 = 17"],
    [{ kind: "invoke", node: 5, name: "read", key: "k3" }, "c1 invokes read k3"],
    [{ kind: "invoke", node: 5, name: "cas", key: "k3", data: [17, 18] }, "c1 invokes cas k3 17 → 18"],
    [{ kind: "ok", node: 5, name: "write", key: "k3", data: 17 }, "c1 write k3 = 17 ok"],
    [{ kind: "ok", node: 5, name: "write", key: "k3", data: `#17${".".repeat(2000)}` }, "c1 write k3 = #17…1.96KiB ok"],
    [{ kind: "ok", node: 5, name: "write", key: "k3", data: "#17....." }, "c1 write k3 = #17..... ok"],
    [{ kind: "ok", node: 5, name: "read", key: "k3", data: null }, "c1 read k3 = null ok"],
    [{ kind: "fail", node: 5, name: "cas", key: "k3", data: [17, 18], reason: "mismatch" }, "c1 cas k3 17 → 18 fails: compare-and-set failed"],
    [{ kind: "info", node: 5, name: "write", key: "k3", data: 17, reason: "timeout" }, "c1 write k3 = 17 outcome unknown: timeout"],
    [{ kind: "fault", name: "partition", data: { nodes: ["n1"], did: true, groups: [["n1", "n2"], ["n3", "n4", "n5"]] } }, "fault partition: n1 and n2 are partitioned from n3, n4 and n5"],
    [{ kind: "faultEnd", name: "isolate", data: { nodes: ["n1"], did: true } }, "fault: the isolation of n1 ends"],
    [{ kind: "diskError", node: 1, name: "sync", reason: "failed" }, "n2 gets a disk error: a sync failed"],
    [{ kind: "diskError", node: 1, name: "write", reason: "full" }, "n2 gets a disk error: the disk is full"],
    [{ kind: "damage", node: 1, name: "wal", reason: "bitrot", data: { at: "3.term", was: 4, is: 5 } }, "bit rot on n2 changes wal at 3.term from 4 to 5"],
    [{ kind: "damage", node: 1, name: "", reason: "lost", data: {} }, "n2's disk loses a write to the saved state"],
    [{ kind: "damage", node: 1, name: "wal", reason: "misdirected", data: { at: 7, to: 2 } }, "n2's disk misdirects a write meant for wal at 7: it lands at 2"],
    [{ kind: "recover", node: 1, name: "halt", reason: "bitrot" }, "n2 detects disk corruption and stays down"],
    [{ kind: "end", reason: "duration" }, "the run ends: duration reached"],
  ])("%o", (fields, line) => expect(said(fields)).toBe(line));

  test("every kind of event has words, even with nothing in it", () => {
    for (const kind of eventKinds) expect(said({ kind, node: 0, peer: 1 })).not.toMatch(/undefined|object Object/);
  });
});

describe("a fault is one phrase", () => {
  const nodes = names.nodes;
  test.each<[string, object, string]>([
    ["partition", { groups: [["n3", "n2"], ["n1", "n4", "n5"]] }, "n3 and n2 are partitioned from n1, n4 and n5"],
    ["partition", { groups: [["n1"], ["n2", "n3", "n4", "n5"]] }, "n1 is partitioned from n2, n3, n4 and n5"],
    ["partition", { groups: [["n1", "n2"], ["n3"]] }, "the network splits into 4 groups: n1, n2 | n3 | n4 | n5"],
    ["isolate", { nodes: ["n3"] }, "n3 is isolated from all other nodes"],
    ["block", { nodes: ["n1"], groups: [["n1"], ["n2", "n3"]] }, "messages from n1 to n2 and n3 are blocked"],
    ["crash", { nodes: ["n3"], lose: "unsynced" }, "n3 crashes (unsynced writes are lost)"],
    ["crash", { nodes: ["n3", "n4"], lose: "disk" }, "n3 and n4 crash (all data on disk is lost)"],
    ["crash", { nodes: ["n3"], lose: "nothing" }, "n3 crashes (no data on disk is lost)"],
    ["restart", { nodes: ["n3"] }, "n3 restarts"],
    ["pause", { nodes: ["n3"] }, "n3 is paused"],
    ["slow", { nodes: ["n3"], by: "40ms" }, "messages to and from n3 take 40ms longer"],
    ["flaky", { nodes: ["n3"], loss: "30%" }, "30% of messages to and from n3 are dropped"],
    ["slow", { nodes: ["n1", "n2"], groups: [["n1"], ["n2"]], link: true, by: { type: "uniform", min: 1e6, max: 5e6 } }, "messages between n1 and n2 take 1ms to 5ms longer"],
    ["slow", { nodes: ["n3"], by: { type: "mix", parts: [{ weight: 0.9, of: { type: "constant", value: 1e6 } }, { weight: 0.1, of: { type: "pareto", scale: 3e6, shape: 1.1 } }] } }, "messages to and from n3 take mix(90% 1ms 10% pareto(3ms 1.1)) longer"],
    ["flaky", { nodes: ["n3"], loss: 0.3 }, "30% of messages to and from n3 are dropped"],
    ["corrupt", { nodes: ["n3"], rate: 0.015 }, "1.5% of messages to and from n3 are corrupted"],
    ["burst", { nodes: ["n3"], loss: 0.8, good: { type: "exponential", mean: 2e9 }, bad: { type: "constant", value: 1e8 } }, "80% of messages to and from n3 are dropped during bursts (length 100ms, gap exponential(2s))"],
    ["clog", { nodes: ["n3"], groups: [["n3"], ["n4"]], oneWay: true, message: "Accept" }, "Accept messages from n3 to n4 are held back"],
    ["clog", { nodes: ["n3"], groups: [["n3"], ["n4"]], oneWay: true, count: 1 }, "the next message from n3 to n4 is held back"],
    ["clog", { nodes: ["n3", "n4"] }, "messages to and from n3 and n4 are held back"],
    ["clog", { nodes: ["n3", "n4"], groups: [["n3"], ["n4"]], link: true }, "messages between n3 and n4 are held back"],
    ["bridge", { nodes: ["n3"], groups: [["n1", "n2"], ["n3"], ["n4", "n5"]] }, "n1 and n2 are partitioned from n4 and n5; n3 can reach both sides"],
    ["bridge", { nodes: ["n2", "n3"], groups: [["n1"], ["n2", "n3"], ["n4"]] }, "n1 is partitioned from n4; n2 and n3 can reach both sides; n5 is isolated"],
    ["ring", { nodes: ["n1", "n2", "n3"], groups: [["n1", "n2"], ["n2", "n1", "n3"], ["n3", "n2"]] }, "each node reaches a different majority: n1 reaches n2; n2 reaches n1 and n3; n3 reaches n2"],
    ["swizzle", { nodes: ["n2", "n1"], clogs: [{ node: "n2", atNs: 1e9 }, { node: "n1", atNs: 15e8 }], unclogs: [{ node: "n1", atNs: 3e9 }, { node: "n2", atNs: 4e9 }] }, "the links of n2 and n1 stall in turn, the last at 1.500s; they recover from 3s in the order n1, n2"],
    ["swizzle", { nodes: ["n2"], clogs: [{ node: "n2", atNs: 1e9 }] }, "the links of n2 stall at 1s"],
    ["skew", { nodes: ["n3"], by: 2e9 }, "the clock of n3 jumps by 2s"],
    ["skew", { nodes: ["n3"], drift: -500_000 }, "the clock of n3 drifts by -500ppm"],
    ["crash", { nodes: ["n3"], lose: "unsynced", amid: "effects" }, "n3 will crash during its next handler (unsynced writes are lost)"],
    ["crash", { nodes: ["n3", "n4"], lose: "torn", amid: "sync" }, "n3 and n4 will crash during their next disk sync (unsynced writes are torn)"],
    ["slowCpu", { nodes: ["n3"], by: 10 }, "n3 takes 10× as long to process each message"],
    ["skew", { nodes: ["n3"], stopped: true }, "the clock of n3 stops"],
    ["skew", { nodes: ["n3"], by: "2s" }, "the clock of n3 jumps by 2s"],
    ["skew", { nodes: ["n3", "n4"], drift: "500ppm" }, "the clocks of n3 and n4 drift by 500ppm"],
    ["crash", { nodes: [], did: false }, "the crash fault matches no node"],
    ["crash", { nodes: ["n1"], did: false }, "n1 is already down, and cannot restart while this crash fault lasts"],
    ["crash", { nodes: ["n3"], lose: "torn" }, "n3 crashes (unsynced writes are torn)"],
    ["diskSlow", { nodes: ["n3"], by: { type: "constant", value: 40_000_000 } }, "disk syncs on n3 take 40ms longer"],
    ["diskStall", { nodes: ["n3", "n4"] }, "the disks of n3 and n4 stall: writes and syncs block"],
    ["diskFull", { nodes: ["n3"] }, "the disk of n3 is full"],
    ["diskError", { nodes: ["n3"], pages: "clean", rate: 1 }, "disk syncs on n3 fail, and the unwritten pages are lost"],
    ["diskError", { nodes: ["n3"], pages: "dirty", rate: 0.3 }, "30% of disk syncs on n3 fail, and the unwritten pages stay dirty"],
    ["bitrot", { nodes: ["n3"], detected: true }, "bit rot corrupts the disk of n3 (a checksum detects it at the next boot)"],
    ["lostWrite", { nodes: ["n3"], rate: 1, detected: false }, "disk syncs on n3 report success but write nothing (no checksum detects it)"],
    ["misdirected", { nodes: ["n3"], rate: 0.5, detected: false }, "50% of disk writes on n3 go to the wrong location (no checksum detects it)"],
    ["transfer", { nodes: ["n2"], graceful: true }, "transfer affects n2, graceful true"],
  ])("%s %o", (kind, data, phrase) => expect(describeFault(kind, { did: true, ...data }, nodes)).toBe(phrase));

  test("the end of a fault has its name where it has one", () => {
    expect(describeFaultEnd("partition", { name: "split", nodes: ["n1"] })).toBe("the partition “split” heals");
  });
});

test("values are cut to their length, and quoted only where they would be misread", () => {
  expect(formatValue(["a b", "c", null, { x: 1 }])).toBe('["a b", c, null, {x: 1}]');
  expect(formatValue("x".repeat(100), 10)).toBe("xxxxxxxxx…");
  expect(formatValue(Log.of([1, 2]))).toBe("[1, 2]");
});

test("a list of names ends in and", () => {
  expect([[], ["n1"], ["n1", "n2"], ["n1", "n2", "n3"]].map(listOf)).toEqual(["none", "n1", "n1 and n2", "n1, n2 and n3"]);
});

test("a service whose machine stays up is killed, and does not crash", () => {
  const ended = (lose: string): string =>
    describeEvent(Object.assign(new TraceEvent(), { kind: "crash", node: 0, name: lose }), { ...names, protocol: "services" });
  expect([ended("nothing"), ended("unsynced")]).toEqual(["n1 is killed", "n1 crashes (unsynced writes are lost)"]);
});
