// @module-tag extended
/** Under a random workload, what a followed write shows is compared with the replicas' states in the trace. */
import { describe, expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { summaryOf } from "../../sim/diagnose/failure/summary.ts";
import { fatesOf } from "../../sim/explain/fates.ts";
import { winnersMessages, type Spread } from "../../sim/explain/spread/model.ts";
import { followedText, spreadDetail, spreadSentence } from "../../sim/explain/spread/words.ts";
import { run } from "../runs.ts";
import { spreadOf, WriteHistory } from "../../sim/diagnose/spread/index.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import type { TraceEvent } from "../../sim/trace/event.ts";
import { dated, slow } from "../cases.ts";
import { scenarioWith } from "../record/copies/scripted.ts";

interface StoredValue {
  readonly node: string;
  readonly key: string;
  readonly timeNs: number;
  readonly value: unknown;
}

function simulate(name: string, fields: object) {
  const scenario = scenarioWith(name, fields);
  const chunks: Uint8Array[] = [];
  const { result } = run(scenario, { write: (chunk) => void chunks.push(chunk.slice()) });
  const trace = readTrace(Buffer.concat(chunks));

  const { field, value: valueField } = scenario.protocol.drawn!.replicas!;
  const events: TraceEvent[] = [];
  const stored: StoredValue[] = [];
  trace.forEach({
    event: (event) => void events.push({ ...event }),
    annotation(annotation) {
      if (annotation.type !== "change") return;
      const change = Object(annotation.change[String(field)]);
      for (const [key, entry] of Object.entries<any>(change.set ?? change.value ?? {})) {
        const value = valueField === undefined ? entry : entry[valueField];
        stored.push({ node: trace.header.nodes[annotation.node]!, key, timeNs: events.at(-1)!.time, value });
      }
    },
  });

  const { protocol, world } = scenario;
  const summary = () =>
    summaryOf(trace, result, { protocol, protocolOptions: world.options, counterexample: () => [] });
  const history = WriteHistory.of(scenario, result.events)!;
  return { result, events, stored, summary, history, operations: fatesOf(trace) };
}

const MODELS = ["kv", "set", "2p-set", "counter", "mv-register"];
/** One is linearizable, and the other shows partial sums in place of its value. */
const LEFT_OUT = ["abd", "counter"];
const stores = Object.entries(protocols).filter(([name, { drawn, replicated, model }]) => {
  const hasOneField = typeof drawn?.replicas?.field === "string" && replicated !== undefined;
  return hasOneField && MODELS.includes(String(model)) && !LEFT_OUT.includes(name);
});

test("the registry has the stores that this file is about", () => {
  const names = ["quorum-store", "lww-register", "causal-store", "crdt-or-set", "crdt-pn-counter", "gossip-rumours"];
  expect(stores.map(([name]) => name)).toEqual(expect.arrayContaining(names));
});

describe.each(stores)("%s", (name, { model, copies }) => {
  let known: ReturnType<typeof simulate> | undefined;
  const ran = () =>
    (known ??= simulate(name, {
      seed: dated(3),
      nodes: 3,
      duration: "6s",
      ...(name.startsWith("quorum-store") && { options: { R: 1, W: 1 } }),
      // A causal store's client keeps its node, so a few clients may all be on one side, and read nothing stale.
      workload: { rate: "40/s", keys: 2, until: "4s", ...(name === "causal-store" && { clients: 12 }) },
      faults: [
        { at: "500ms", for: "1s", skew: "n2", by: "-400ms" },
        { at: "2s", for: "1500ms", partition: [["n1"], "rest"] },
      ],
    }));
  const followWrites = (): Spread[] =>
    ran().operations.flatMap(({ endEvent }) => spreadOf(ran().history, { type: "write", event: endEvent }) ?? []);

  test("a lane has the values of its replica, at their times", slow, () => {
    const spreads = new Map(followWrites().map((spread) => [spread.write.key, spread]));
    expect(spreads.size).toBe(2);
    for (const [key, { lanes }] of spreads) {
      for (const { node, values } of lanes) {
        for (const { timeNs } of ran().stored.filter((state) => state.node === node && state.key === key)) {
          const { value } = ran().stored.findLast((s) => s.node === node && s.key === key && s.timeNs <= timeNs)!;
          const { text } = values.findLast((shown) => shown.timeNs <= timeNs)!;
          const texts = Array.isArray(value) ? [`[${value.join(", ")}]`, `${value.length} elements`] : [String(value)];
          expect(texts, `${key} on ${node} at ${timeNs}`).toContain(text);
        }
      }
    }
  });

  test("a conflict's winner is the report's, and a replica has it after the loser began", () => {
    const { operations, stored, events } = ran();
    const defeats = followWrites().filter(({ defeat }) => defeat !== undefined);
    const reported = operations.filter(({ discarded }) => discarded?.winner !== undefined);
    const named = new Map(defeats.map(({ write, defeat }) => [write.id, defeat!.winner.id]));
    expect(reported.map(({ id }) => named.get(id))).toEqual(reported.map(({ discarded }) => discarded!.winner));

    for (const { write, defeat } of defeats.filter((spread) => spread.write.name === "write")) {
      const beganNs = events[write.id]!.time;
      const ofKey = stored.filter(({ key }) => key === write.key);
      const isGoneBefore = (state: StoredValue): boolean =>
        ofKey.some(({ node, timeNs }) => node === state.node && state.timeNs < timeNs && timeNs < beganNs);
      const heldValues = ofKey.filter((state) => !isGoneBefore(state)).map(({ value }) => value);
      expect(heldValues).toContainEqual(defeat!.winner.data);
    }
  });

  test("a stale read follows a write that would have changed its result", () => {
    const { operations, events, history } = ran();
    const reads = operations.filter(({ stale }) => stale?.missed !== undefined);
    let followed = 0;
    for (const { id, endEvent, stale } of reads) {
      const write = events[stale!.missed!]!;
      const returned = [events[endEvent]!.data].flat();
      expect(operations.find((operation) => operation.id === write.id)!.endEvent).toBeLessThan(id);
      if (write.name === "remove") expect(returned).toContain(write.data);
      else if (model !== "counter") expect(returned).not.toContain([write.data].flat().at(-1));

      if (spreadOf(history, { type: "read", read: id, write: write.id, event: endEvent })) followed += 1;
    }
    // Without `copies`, a sum does not show which update it lacks.
    const isHidden = model === "counter" && copies === undefined;
    const staleCount = operations.filter(({ stale }) => stale !== undefined).length;
    expect(staleCount).toBeGreaterThan(0);
    expect(reads.length).toBe(isHidden ? 0 : staleCount);
    expect(followed).toBeGreaterThanOrEqual(0.9 * reads.length);
  });
});

test("a read that lacks an add is not blamed on an older removal that changes nothing", () => {
  const script = [
    { at: "1s", client: "c1", to: "n1", add: "tags", value: "red" },
    { at: "2500ms", client: "c1", to: "n1", remove: "tags", value: "red" },
    { at: "3s", client: "c2", to: "n2", remove: "tags", value: "red" },
    { at: "3500ms", client: "c1", to: "n1", add: "tags", value: "blue" },
    { at: "4s", client: "c2", to: "n2", read: "tags" },
  ];
  const faults = [{ at: "2s", for: "3s", partition: [["n1"], "rest"] }];
  const { operations } = simulate("crdt-or-set", { nodes: 3, faults, workload: { script } });
  expect(operations[4]!.stale!.missed).toBe(operations[3]!.id);
});

test("a write that no replica stores loses to the value that they have, and both writes' messages are shown", () => {
  const script = ["old", "kept", "late"].map((value, at) => {
    return { at: `${at + 1}s`, client: "c1", to: at < 2 ? "n2" : "n1", write: "x", value };
  });
  const faults = [{ at: "2500ms", for: "2s", skew: "n1", by: "-9s" }];
  const { operations, history } = simulate("quorum-store", { nodes: 3, faults, workload: { script } });
  const { defeat } = spreadOf(history, { type: "write", event: operations[2]!.endEvent })!;
  expect(defeat!.winner.data).toBe("kept");
  expect(
    winnersMessages(defeat!)
      .map(({ from, to }) => from + to)
      .sort(),
  ).toEqual(["n2n1", "n2n3"]);
  expect(defeat!.ignored.map(({ from, to }) => from + to).sort()).toEqual(["n1n2", "n1n3"]);
});

test("a write that never left its node shows the periodic message that was lost", () => {
  const { history } = simulate("lww-register", {
    nodes: 2,
    options: { mutant: "sent-is-known" },
    faults: [{ at: "1s", for: "1s", crash: "n1" }],
    workload: { script: [{ at: "1200ms", client: "c1", to: "n2", write: "x", value: 77 }] },
  });
  expect(spreadSentence(spreadOf(history, { type: "divergence" })!)).toMatch(/Gossip.*dropped.*the receiver is down/);
});

describe("the steps of a quorum store whose replica restarts", () => {
  const restart = (options: object) =>
    simulate("quorum-store", {
      nodes: 3,
      duration: "6s",
      options: { antiEntropy: "0s", ...options },
      workload: { rate: "60/s" },
      faults: [{ at: "2s", for: "2s", crash: "n2" }],
    });
  const textsOf = ({ summary }: ReturnType<typeof simulate>): string =>
    summary()
      .steps.map(({ text }) => text)
      .join("\n");

  test("have read repair and the catch-up, and no hints, if handoff is off", () => {
    const ran = restart({ handoff: "0s" });
    expect(ran.result.metrics["hints.kept.count"]).toBeGreaterThan(0);
    expect(textsOf(ran)).toMatch(/read repair updates k\d on n2\n(.*\n)*n2 has caught up/);
    expect(textsOf(ran)).not.toContain("hint");

    const { timeNs } = ran.summary().steps.find(({ text }) => text.startsWith("read repair"))!;
    const spread = spreadOf(ran.history, { type: "catchUp", replicas: ["n2"], sinceNs: timeNs - 1, untilNs: timeNs })!;
    expect(spreadDetail(spread)).toContain("the receiver is down");
  });

  test("have hints, and no read repair, if that is off", () => {
    const texts = textsOf(restart({ readRepair: "off" }));
    expect(texts).toContain("stores a hint for n2");
    expect(texts).not.toContain("read repair");
  });
});

describe("the step of a stale read", () => {
  function textOfStaleRead(name: string, faults: object[], script: object[]): string {
    const { operations, history } = simulate(name, { nodes: 2, faults, workload: { script } });
    const { id, endEvent, stale } = operations.find((operation) => operation.stale !== undefined)!;
    return followedText(spreadOf(history, { type: "read", read: id, write: stale!.missed, event: endEvent })!);
  }
  const partition = { at: "2s", for: "3s", partition: [["n1"], ["n2"]] };

  test("does not say that a replica gets an element that was removed before the heal", () => {
    const script = [
      { at: "1s", client: "c1", to: "n1", add: "tags", value: 1 },
      { at: "2500ms", client: "c1", to: "n1", add: "tags", value: 29 },
      { at: "3s", client: "c2", to: "n2", read: "tags" },
    ];
    const removal = { at: "4s", client: "c1", to: "n1", remove: "tags", value: 29 };
    expect(textOfStaleRead("crdt-or-set", [partition], script)).toContain("n2 gets the add of 29");
    expect(textOfStaleRead("crdt-or-set", [partition], [...script, removal])).toContain(
      "n2 skips the add of 29 to tags, and gets a newer state without 29",
    );
  });

  test("names each fault that dropped the write or a newer value", () => {
    const script = [
      { at: "1200ms", client: "c1", to: "n1", write: "x", value: 71 },
      { at: "1990ms", client: "c1", to: "n1", write: "x", value: 72 },
      { at: "4s", client: "c2", to: "n2", read: "x" },
    ];
    const text = textOfStaleRead("lww-register", [{ at: "1s", for: "1s", crash: "n2" }, partition], script);
    expect(text).toContain("x = 71");
    expect(text).toContain("the receiver is down");
    expect(text).toContain("partition");
  });

  test("says that the replica has lost an element, if no single write is known to have replaced it", () => {
    const { operations, history, events } = simulate("crdt-lww-cart", {
      seed: 20_821_003,
      nodes: 3,
      duration: "6s",
      workload: { rate: "40/s", keys: 2, until: "4s" },
      faults: [
        { at: "500ms", for: "1s", skew: "n2", by: "-400ms" },
        { at: "2s", for: "1500ms", partition: [["n1"], "rest"] },
      ],
    });
    const spreads = operations
      .filter(({ stale }) => stale?.missed !== undefined)
      .flatMap(
        ({ id, endEvent, stale }) =>
          spreadOf(history, { type: "read", read: id, write: stale!.missed, event: endEvent }) ?? [],
      );
    const { write, read, query } = spreads.find((spread) => spread.read!.isWriteReplaced)!;

    const text = followedText(spreadOf(history, query)!);
    expect(text).toMatch(new RegExp(`^${read!.responder} has lost the add of ${write.data} to ${write.key}\\.`));
    expect(events[(query as { event: number }).event]!.data).not.toContain(write.data);
  });
});
