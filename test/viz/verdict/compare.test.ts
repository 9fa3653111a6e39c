// @module-tag core
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { run as runScenario } from "../../runs.ts";
import { readTrace, type Trace } from "../../../sim/trace/decode.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import { addressBeside, besideIn, partsOf } from "../../../viz/compare/address.ts";
import { compareTraces } from "../../../viz/compare/compareTraces.ts";
import type { Compared } from "../../../viz/compare/data.ts";
import { byDescent, changeOf, parentAmong, type Named } from "../../../viz/compare/family.ts";
import { Merged } from "../../../viz/compare/merged.ts";
import { addressOf, wantedBy } from "../../../viz/model/navigation/origin.ts";
import { parse } from "../../determinism/scenarios.ts";

const text = `version: 1
protocol: raft
nodes: 3
duration: 1500ms
workload: { clients: 2, rate: 50/s, until: 1200ms }
`;

function traceOf(source: string): Trace {
  const chunks: Uint8Array[] = [];
  runScenario(parse(source), { write: (bytes) => void chunks.push(bytes) });
  return readTrace(Buffer.concat(chunks));
}

function eventsOf(trace: Trace): TraceEvent[] {
  const events: TraceEvent[] = [];
  trace.forEach({ event: (event) => void events.push({ ...event }) });
  return events;
}

const [asItWas, crashed] = [traceOf(text), traceOf(`${text}faults: [{ at: 1s, for: 200ms, crash: n2 }]\n`)];
const [eventsA, eventsB] = [eventsOf(asItWas), eventsOf(crashed)];
const compared = compareTraces(asItWas, crashed, (name) => protocols[name]?.words ?? {});
const merged = new Merged(compared);
const wordsOf = (event: TraceEvent | undefined): string => `${event?.kind} ${event?.node} ${event?.name}`;

test("two runs are the same up to the fault that only one has, and one sentence says so", () => {
  const from = eventsB.find(({ kind }) => kind === "fault")!.id;
  expect(compared.parting).toMatchObject({
    event: from,
    timeNs: 1e9,
    sentence: `The runs diverge at 1s, after ${from.toLocaleString("en")} identical events: n2 crashes (run b)`,
  });
  expect(merged.likenessOf("b", from)).toBe("alone");
  expect(merged.twinOf("a", from - 1)).toBe(from - 1);
});

test("a run and itself have nothing that parts them", () => {
  const same: Compared = compareTraces(asItWas, traceOf(text), () => ({}));
  expect([same.parting, same.rows.a.length, new Merged(same).difference(0, 1)]).toEqual([undefined, 0, -1]);
});

test("twins are twins of each other, by the same node; what reaches n2 in one run and is lost in the other is changed", () => {
  for (const { id } of eventsA.slice(merged.from)) {
    const twin = merged.twinOf("a", id);
    if (twin < 0) continue;
    expect(merged.twinOf("b", twin)).toBe(id);
    expect(eventsB[twin]!.node).toBe(eventsA[id]!.node);
  }
  const lost = eventsB.find(({ kind, node, reason }) => kind === "drop" && node === 1 && reason === "down")!;
  expect(merged.likenessOf("b", lost.id)).toBe("changed");
  expect(eventsA[merged.twinOf("b", lost.id)]).toMatchObject({
    kind: "deliver",
    node: 1,
    name: lost.name,
    time: lost.time,
  });
});

test("the rows have every event of both runs once, in order of time, and know how far each run is", () => {
  const rows = Array.from({ length: merged.count }, (_, row) => merged.at(row));
  expect(
    rows
      .map(({ a }) => a)
      .filter((event) => event >= 0)
      .sort((x, y) => x - y),
  ).toEqual(eventsA.map(({ id }) => id));
  expect(
    rows
      .map(({ b }) => b)
      .filter((event) => event >= 0)
      .sort((x, y) => x - y),
  ).toEqual(eventsB.map(({ id }) => id));
  const times = rows.map(({ a, b }) => (eventsA[a] ?? eventsB[b]!).time);
  expect(times).toEqual([...times].sort((x, y) => x - y));
  for (const [row, { a, b }] of rows.entries()) {
    if (a >= 0 && b >= 0)
      expect([wordsOf(eventsA[a]), eventsA[a]!.time]).toEqual([wordsOf(eventsB[b]), eventsB[b]!.time]);
    const latest = merged.latest(row);
    expect(merged.rowOf(latest.a, latest.b)).toBeGreaterThanOrEqual(row);
  }
});

test("differences are stepped through in both directions, from before the first one on", () => {
  const first = merged.difference(0, 1);
  expect(first).toBe(merged.from);
  expect(merged.difference(first, -1)).toBe(-1);
  expect(merged.difference(merged.difference(first, 1), -1)).toBe(first);
});

test("the address of two runs is that of the first, with the second's in it", () => {
  const [first, second] = [
    { type: "bundled", id: "raft/figure-8", seed: 7 },
    { type: "scenario", packed: "a-b_c", seed: undefined },
  ] as const;
  for (const [one, other] of [
    [first, second],
    [second, first],
  ] as const) {
    const parts = partsOf(addressBeside(addressOf(one), addressOf(other)));
    expect(wantedBy(parts)).toEqual(one);
    expect(wantedBy(partsOf(besideIn(parts.hash)!))).toEqual(other);
  }
});

test("a branch stands behind the run that it was made of, and is called by what is different", () => {
  const run = (scenario: string, seed = 1): Named => ({ scenario, protocol: "raft", seed });
  const [root, crash, heal, other] = [
    run("Steady"),
    run("n1 crashes at 1s · Steady"),
    run("healed at 2s · n1 crashes at 1s · Steady"),
    run("Steady", 2),
  ];
  const all = [heal, other, root, crash];
  const nameOf = (one: Named): Named => one;
  expect(byDescent(all, nameOf)).toEqual([other, root, crash, heal]);
  expect(parentAmong(heal, all, nameOf)).toBe(crash);
  expect(parentAmong(heal, [heal, root], nameOf)).toBe(root);
  expect(changeOf(heal, crash)).toBe("healed at 2s");
});

test("a branch belongs to the run that it was made from, and not to another of that name", () => {
  const first: Named = { scenario: "Mine", protocol: "raft", seed: 1, address: "first" };
  const edited = { ...first, address: "edited" };
  const branch = { ...first, scenario: "n1 crashes at 1s · Mine", address: "branch", origins: ["edited"] };
  expect(parentAmong(branch, [first, edited, branch], (run) => run)).toBe(edited);
  expect(parentAmong(branch, [first, branch], (run) => run)).toBeUndefined();
});

test("of long runs the first part is compared, as far in the one as in the other", () => {
  const { rows, twins, untilNs } = compareTraces(asItWas, crashed, () => ({}), 100);
  const times = [...rows.a].map((a, row) => (eventsA[a] ?? eventsB[rows.b[row]!]!).time);
  expect(Math.max(...times)).toBeLessThan(untilNs!);
  expect(Math.max(twins.a.twin.length, twins.b.twin.length)).toBeLessThanOrEqual(100);
  expect(
    [eventsA, eventsB].map((events) => events.filter(({ id, time }) => id >= twins.from && time < untilNs!).length),
  ).toEqual([twins.a.twin.length, twins.b.twin.length]);
});
