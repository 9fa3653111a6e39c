/** Compares each replica's catch-up time with its states in the trace, on a network that reorders messages. */
import { describe, expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { ms } from "../../sim/protocol.ts";
import { run } from "../../sim/run/run.ts";
import { applyChange } from "../../sim/trace/change.ts";
import type { TraceSink } from "../../sim/trace/event.ts";
import { dated, isNightly } from "../cases.ts";
import { scenarioWith } from "../record/copies/scripted.ts";
import { testedProtocols } from "../registry.ts";

const HEALED_NS = ms(2500);

interface State {
  readonly node: string;
  readonly timeNs: number;
  readonly shown: any;
}

function simulate(name: string, seed: number) {
  const operation = protocols[name]!.model === "kv" ? "write" : "add";
  const scenario = scenarioWith(name, {
    seed,
    nodes: 3,
    duration: "6s",
    network: { latency: "5ms..40ms" },
    workload: { rate: "30/s", keys: 3, until: "2700ms", operations: { [operation]: 1 } },
    faults: [{ at: "1s", for: "1500ms", partition: [["n1"], ["n2", "n3"]] }],
  });

  const states: State[] = [];
  const latest: unknown[] = [];
  let timeNs = 0;
  const sink: TraceSink = {
    event: (event) => void (timeNs = event.time),
    annotation(annotation) {
      if (annotation.type !== "change") return;
      const shown = applyChange(latest[annotation.node] as never, annotation.change);
      latest[annotation.node] = shown;
      states.push({ node: scenario.world.nodes[annotation.node]!, timeNs, shown });
    },
  };
  const { result, history } = run(scenario, { sinks: [sink] });
  const owed = history.filter(({ type, time }) => type === "ok" && time <= HEALED_NS);
  return { result, states, owed };
}

/** Whether a state has an acknowledged write: its element, its value, or a value with a later version. */
function coverTest(name: string, states: readonly State[]) {
  const { field, value: valueField, version } = protocols[name]!.drawn!.replicas!;
  const entryOf = ({ shown }: State, key: string) => shown[String(field)]?.[key];
  const valueOf = (entry: any): unknown => (valueField === undefined ? entry : entry?.[valueField]);

  return (state: State, key: string, value: unknown): boolean => {
    const entry = entryOf(state, key);
    if ([valueOf(entry)].flat().includes(value)) return true;
    if (entry === undefined || typeof version !== "string") return false;

    // A write that no replica ever stored lost to what they had.
    const stored = states.find((other) => valueOf(entryOf(other, key)) === value);
    return stored === undefined || entry[version] > entryOf(stored, key)[version];
  };
}

const stores = testedProtocols.filter((name) => {
  const { model, copies, drawn } = protocols[name]!;
  const { field, version } = drawn?.replicas ?? {};
  if (copies === undefined || typeof field !== "string") return false;
  // A cart that is one register loses elements for good.
  const isMergingSet = model === "set" && !name.includes("cart");
  return isMergingSet || (model === "kv" && typeof version === "string");
});

test("the registry has the stores that this file is about", () => {
  expect(stores).toEqual(expect.arrayContaining(["lww-register", "quorum-store", "crdt-or-set"]));
});

describe.each(stores)("%s", (name) => {
  const seeds = isNightly || name === "lww-register" ? [1, 2, 3, 4] : [1];

  test.each(seeds)("a replica has caught up when it first covers every earlier write, with seed %i", (seed) => {
    const { result, states, owed } = simulate(name, dated(seed));
    const covers = coverTest(name, states);
    const catchUps = result.impact!.groups[0]!.catchUp!;
    expect(catchUps.some(({ behind }) => behind > 0)).toBe(true);

    const expected = catchUps.map(({ replica }) => {
      const ofReplica = states.filter(({ node }) => node === replica);
      const complete = ofReplica.find((state) => owed.every(({ key, value }) => covers(state, key!, value)));
      return complete === undefined ? null : Math.max(0, complete.timeNs - HEALED_NS);
    });
    expect(catchUps.map(({ afterNs }) => afterNs)).toEqual(expected);
    if (!expected.includes(null)) expect(result.metrics["catchUp.timeNs"]).toBe(Math.max(...(expected as number[])));
  });
});
