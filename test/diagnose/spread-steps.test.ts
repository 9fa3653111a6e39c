// @module-tag extended
/** Which conflict, stale read and catch-up the steps of a default workload follow, against the run's own events. */
import { describe, expect, test } from "vitest";
import { summaryOf } from "../../sim/diagnose/failure/summary.ts";
import { fatesOf } from "../../sim/explain/fates.ts";
import { catchUpsOf } from "../../sim/explain/list/catch-ups.ts";
import { arrivalOf, firstCopyOf, valueAt, type Spread } from "../../sim/explain/spread/model.ts";
import { followedText, missText, spreadDetail, spreadTitle, subjectLane } from "../../sim/explain/spread/words.ts";
import { slow } from "../cases.ts";
import { run } from "../runs.ts";
import { findersFor, historyOfTrace, spreadOf } from "../../sim/diagnose/spread/index.ts";
import { formatInstant } from "../../sim/text/times.ts";
import { formatDuration } from "../../sim/text/units.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { EventLookup } from "../../sim/trace/lookup.ts";
import { scenarioWith } from "../record/copies/scripted.ts";

const MINORITY = ["n1", "n2"];
const PARTITION = { at: "1s", for: "2s", partition: [MINORITY, "rest"] };
const CRASH = { at: "1s", for: "2s", crash: "n3" };
const HEAL_NS = 3e9;

function simulate(name: string, fields: object) {
  const options = name.startsWith("quorum-store") ? { R: 1, W: 1 } : {};
  const scenario = scenarioWith(name, { nodes: 5, duration: "5s", options, faults: [PARTITION], ...fields });
  const chunks: Uint8Array[] = [];
  const { result } = run(scenario, { write: (chunk) => void chunks.push(chunk.slice()) });
  const trace = readTrace(Buffer.concat(chunks));

  const events = new EventLookup(trace);
  const history = historyOfTrace(scenario, result.events, (id) => events.at(id))!;
  const finders = findersFor(scenario, trace, result);
  const steps = () =>
    summaryOf(trace, result, { protocol: scenario.protocol, counterexample: () => [], ...finders }).steps;
  return { ...finders, result, events, history, steps, operations: fatesOf(trace) };
}

/** What the conflict's step draws. */
function conflictOf(name: string, fields: object = {}) {
  const { steps, history } = simulate(name, fields);
  const step = steps().find(({ text }) => /which (loses a conflict|gets a sibling)$/.test(text))!;
  const spread = spreadOf(history, { type: "write", event: step.event, isOnlyConflict: true })!;
  return { step, spread, text: `${spreadTitle(spread)}. ${spreadDetail(spread)}` };
}

const originIn = ({ lanes }: Spread): string => lanes.find((lane) => firstCopyOf(lane) !== undefined)!.node;

describe("the conflict's step", () => {
  test.each([
    ["lww-register", /^k\d = \d+ loses to k\d = \d+\..* The later timestamp wins/],
    ["quorum-store", /^k\d = \d+ loses to k\d = \d+\..* The later timestamp wins/],
    ["gossip-rumours", /^k\d = \d+ loses to k\d = \d+\..* The later timestamp wins/],
    ["quorum-store-siblings", /^k\d = \d+ and k\d = \d+ become siblings\..* both are kept/],
    ["crdt-mv-register", /^k\d = \d+ and k\d = \d+ become siblings\..* both are kept/],
    ["crdt-or-set", /^the remove of (\d+) from k\d loses to the add of \1 .* An add wins .* then contains \1\.$/],
    ["crdt-dw-flag", /^the enable of (k\d) loses to the disable of \1\..* A disable wins .* \1 is then false\.$/],
    ["crdt-ew-flag", /^the disable of (k\d) loses to the enable of \1\..* An enable wins .* \1 is then true\.$/],
  ])("of %s has one write from each side of a partition, and its rule", slow, (name, pattern) => {
    const { spread, text } = conflictOf(name);
    expect(text).toMatch(pattern);
    expect(MINORITY.includes(originIn(spread))).not.toBe(MINORITY.includes(spread.defeat!.node));
    expect(spread.defeat!.meeting!.timeNs).toBeGreaterThan(HEAL_NS);
  });

  const scripted = (first: object, second: object) => ({
    workload: {
      script: [
        { at: "1500ms", client: "c1", to: "n1", ...first },
        { at: "2s", client: "c2", to: "n4", ...second },
        { at: "4s", client: "c3", to: "n5", read: "other" },
      ],
    },
  });

  test("names two siblings, and the first replica that has both", () => {
    const writes = scripted({ replace: "cart", value: [[], "milk"] }, { replace: "cart", value: [[], "eggs"] });
    const { spread } = conflictOf("crdt-mv-register", writes);
    const { node, timeNs } = spread.defeat!.meeting!;
    const lane = spread.lanes.find((candidate) => candidate.node === node)!;
    expect(valueAt(lane, timeNs)).toMatch(/^\[(milk, eggs|eggs, milk)\]$/);
    expect(spread.lanes.filter((other) => valueAt(other, timeNs - 1)?.includes(","))).toEqual([]);
  });

  test("lets an earlier disable win, and shows no value for a flag", () => {
    const { step, text } = conflictOf("crdt-dw-flag", scripted({ disable: "beta" }, { enable: "beta" }));
    expect(step.text).toBe("n4 acknowledges c2's enable of beta, which loses a conflict");
    expect(text).toMatch(/^the enable of beta loses to the disable of beta\. n1 stored the disable of beta at 1\.5/);
  });

  test("names no rule that contradicts the winner", () => {
    // A two-phase set ignores the remove of an element that its node has not seen.
    const { text } = conflictOf("crdt-2p-set", scripted({ add: "tags", value: 7 }, { remove: "tags", value: 7 }));
    expect(text).toMatch(/^the remove of 7 from tags loses to .* Neither node had seen the other's update\./);
    expect(text).not.toContain("wins");
  });

  test("is absent if each write has seen the one before", () => {
    const writes = scripted({ write: "x", value: 1 }, { write: "x", value: 2 });
    const { steps } = simulate("lww-register", { ...writes, faults: [] });
    expect(steps().filter(({ text }) => text.includes("conflict"))).toEqual([]);
  });
});

describe("a stale read", () => {
  function followReads(name: string) {
    const { operations, history, events } = simulate(name, {});
    const reads = operations.filter(({ stale }) => stale !== undefined);
    expect(reads.length).toBeGreaterThan(10);
    return reads.map((read) => {
      const query = { type: "read", read: read.id, write: read.stale!.missed, event: read.endEvent } as const;
      return { read, returned: events.at(read.endEvent)!.data, spread: spreadOf(history, query)! };
    });
  }

  test("through a coordinator is followed to the replica whose value it returned", () => {
    const asking = followReads("quorum-store").filter(({ read, spread }) => spread.subject !== read.answeredBy);
    const fromReplicas = asking.filter(({ spread }) => spread.read!.responses[0]!.from === spread.subject);
    expect(fromReplicas.length).toBeGreaterThan(0);
    for (const { spread, returned } of fromReplicas) {
      const { fromNs } = spread.read!.responses[0]!;
      expect(valueAt(subjectLane(spread), fromNs) ?? "null").toBe(String(returned));
      expect(followedText(spread)).toContain(`answered after a response from ${spread.subject}`);
    }
  });

  test("has the age that the report measures, from the read's start", () => {
    for (const { read, spread } of followReads("lww-register")) {
      const age = formatDuration(read.stale!.ageNs);
      expect(missText(spread, { ...read, text: "read" })).toContain(`${age} before the read began`);
    }
  });

  test("of a bounded counter follows an acknowledged update that its replica got only later", () => {
    for (const { read, spread } of followReads("crdt-bounded-counter")) {
      expect(followedText(spread)).toMatch(/c\d's (in|de)crement of k\d/);
      expect([spread.write.key, spread.subject]).toEqual([read.key, read.answeredBy]);
      expect(spread.write.ackNs).toBeLessThan(read.sentNs);
      expect(arrivalOf(subjectLane(spread))?.timeNs ?? Infinity).toBeGreaterThan(read.sentNs);
    }
  });

  test("of the causal store stops lacking a write when its replica stores a later one", () => {
    for (const { spread } of followReads("causal-store")) {
      const lane = subjectLane(spread);
      const untilNs = arrivalOf(lane)?.timeNs ?? Infinity;
      // Values count up, and an operation that begins 100 ms after another has the later timestamp.
      const held = lane.values.filter(({ timeNs }) => timeNs < untilNs).map(({ text }) => Number(text));
      expect(Math.max(...held)).toBeLessThan(Number(spread.write.data) + 20);
    }
  });
});

test("after a newer value, the lost message names the write that it had", () => {
  const script = [
    { at: "1500ms", client: "c1", to: "n1", write: "x", value: 1 },
    { at: "2s", client: "c1", to: "n1", write: "x", value: 2 },
  ];
  const { history, operations } = simulate("lww-register", { faults: [CRASH], workload: { script } });
  const spread = spreadOf(history, { type: "write", event: operations[0]!.endEvent })!;
  expect(spreadDetail(spread)).toMatch(/^n3 skips it, and gets the newer x = 2 .*\. .*(with|sent) x = 1 /);
});

describe.each(["quorum-store-siblings", "crdt-pn-counter", "crdt-or-set", "gossip-rumours"])("in %s", (name) => {
  function followCatchUps(fault: object) {
    const { result, history } = simulate(name, { faults: [fault] });
    return catchUpsOf(result).map(({ lagging, sinceNs, untilNs }) => {
      const replicas = lagging.map(({ replica }) => replica);
      return { replicas, spread: spreadOf(history, { type: "catchUp", replicas, sinceNs, untilNs })! };
    });
  }

  test("the catch-up after a crash is that of the crashed replica", () => {
    const catchUps = followCatchUps(CRASH);
    expect(catchUps.map(({ replicas, spread }) => [replicas, spread.subject])).toEqual([[["n3"], "n3"]]);
    expect(arrivalOf(subjectLane(catchUps[0]!.spread))!.timeNs).toBeGreaterThan(HEAL_NS);
  });

  test("the catch-up after a partition follows a write from the other side", () => {
    const catchUps = followCatchUps(PARTITION);
    expect(catchUps.length).toBeGreaterThan(0);
    for (const { spread } of catchUps) {
      expect(MINORITY.includes(originIn(spread))).not.toBe(MINORITY.includes(spread.subject));
    }
  });
});

test("a replica skips a sibling that was replaced before it arrived", () => {
  const script = [
    { at: "1500ms", client: "c1", to: "n1", replace: "cart", value: [[], "milk"] },
    { at: "2s", client: "c1", to: "n1", replace: "cart", value: [["milk"], "eggs"] },
  ];
  const { history, operations } = simulate("crdt-mv-register", { workload: { script } });
  const spread = spreadOf(history, { type: "write", event: operations[0]!.endEvent })!;
  expect(spreadTitle(spread)).toBe("cart = milk reaches 2 of 5 replicas");
  expect(spreadDetail(spread)).toMatch(/^n[345] skips it, and gets the newer cart = \[eggs\]/);
});

test("a run that ends with an operation in progress can be repeated", () => {
  const faults = [{ at: "4s", crash: "all" }];
  const { events, result, history } = simulate("quorum-store", { faults, workload: { until: "5s" } });
  expect(events.at(result.events - 2)!.reason).toBe("end of run");
  expect(history).toBeDefined();
});

describe("with overlapping faults", () => {
  const script = [
    { at: "1500ms", client: "c1", to: "n1", write: "x", value: 1 },
    { at: "3900ms", client: "c1", to: "n1", write: "y", value: 2 },
  ];
  const faults = [CRASH, { at: "1400ms", for: "2501ms", pause: "n4" }];

  test.each(["lww-register", "gossip-rumours"])("a replica of %s catches up from its own fault's end", (name) => {
    const { steps, events, result } = simulate(name, { faults, workload: { script } });
    const isFirstCopy = (id: number): boolean => {
      const { kind, node, time, cause } = events.at(id)!;
      const hasWrite = kind === "deliver" && /"x".*\b1\b/.test(JSON.stringify(events.at(cause)!.data));
      return hasWrite && node === 2 && time > HEAL_NS;
    };
    const firstCopy = Array.from({ length: result.events - 1 }, (_, id) => id).find(isFirstCopy)!;

    const ofCrashed = steps().filter(({ text }) => /n3.* caught up/.test(text));
    expect(ofCrashed.map(({ text, timeNs }) => [text, timeNs])).toEqual([
      ["n3 has caught up with the writes from before 3s", events.at(firstCopy)!.time],
    ]);
  });

  test("the result alone names only the replica of the last fault", () => {
    const { result } = simulate("crdt-pn-counter", { faults });
    expect(result.impact!.groups[0]!.catchUp![2]!.behind).toBeGreaterThan(0);
    expect(catchUpsOf(result).map(({ lagging }) => lagging.map(({ replica }) => replica))).toEqual([["n4"]]);
  });

  test("a clock's skew does not postpone the catch-up after a partition", () => {
    const skew = { at: "500ms", for: "4s", skew: { nodes: "n2", by: "1ms" } };
    const { findCatchUps } = simulate("lww-register", { faults: [skew, PARTITION] });
    expect(findCatchUps().map(({ sinceNs }) => sinceNs)).toEqual([HEAL_NS]);
  });

  test("a step does not repeat its time for the last arrival", () => {
    const { findCatchUps, history } = simulate("gossip-rumours", { faults, nodes: 9 });
    const { sinceNs, untilNs } = findCatchUps()[0]!;
    const spread = spreadOf(history, { type: "catchUp", replicas: ["n3"], sinceNs, untilNs })!;
    expect(arrivalOf(subjectLane(spread))!.timeNs).toBe(untilNs);
    expect(followedText(spread)).not.toContain(formatInstant(untilNs));
  });

  test(
    "a paused replica that finds every write in its queue catches up as it resumes, whatever samples say",
    slow,
    () => {
      const { findCatchUps, result } = simulate("gossip-rumours", { faults, nodes: 9 });
      expect(catchUpsOf(result)[0]!.untilNs).toBeGreaterThan(4e9);
      expect(findCatchUps()[1]).toMatchObject({ lagging: [{ replica: "n4" }], untilNs: 3.901e9 });
    },
  );
});

test("a write of the causal store comes from its Replicate, and not from the Stabilize that releases it", slow, () => {
  const { findCatchUps, history, events } = simulate("causal-store", {
    nodes: { eu: 2, us: 2, ap: 2 },
    network: { zones: { "eu-us": "40ms", "eu-ap": "90ms", "us-ap": "70ms" } },
    faults: [{ at: "1s", for: "2s", partition: [["eu-1", "eu-2"], "rest"] }],
  });
  const arrivals = findCatchUps().flatMap(({ lagging, sinceNs, untilNs }) => {
    const replicas = lagging.map(({ replica }) => replica);
    const { earlier, others } = spreadOf(history, { type: "catchUp", replicas, sinceNs, untilNs })!.catchUp!;
    return [...earlier, ...others];
  });

  const released = arrivals.filter(({ message }) => message?.name === "Stabilize");
  const sends = released.flatMap(({ source }) => (source ? events.at(source.events[0])! : []));
  expect(new Set(sends.map(({ name }) => name))).toEqual(new Set(["Replicate"]));
});
