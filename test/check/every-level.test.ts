// @module-tag extended
/** Each level of each model, with a plain `expect`: a correct system passes, and a broken one fails. */
import { describe, expect, test } from "vitest";
import { anyModelOf, levelsFor, models, transactionModels } from "../../sim/check/index.ts";
import { protocols } from "../../protocols/index.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { sampled } from "../cases.ts";
import { toyStore } from "./toy-stores.ts";

const SEEDS = Array.from({ length: sampled(1, 20) }, (_, at) => at + 1);

/** These have no operation that reads their state, so there are no final reads. */
const UNREADABLE = ["multi-register", "mutex", "semaphore", "unique"];

/** What separate nodes may satisfy without exchanging a message. A corrupt store must fail these instead. */
function needsReplication(model: string, level: string): boolean {
  if (["echo", "bank", "bag"].includes(model)) return false;
  // Increments of 1 are interchangeable: the first n in time explain a sum of n.
  if (model === "counter") return !/^(monotonicWrites|writesFollowReads)/.test(level);
  return level !== "readUncommitted" && (model !== "rw-register" || level !== "readCommitted");
}

function workloadOf(model: string, level: string): object {
  // On a busy key, every node always has a recent write of its own.
  const isSparse = model === "rw-register" || level.startsWith("boundedStaleness");
  if (model !== "multi-register")
    return {
      clients: 2,
      rate: "30/s",
      keys: { count: isSparse ? 8 : 1 },
      ...(model === "kv-append" && { values: { size: "8B" } }),
    };
  const script = Array.from({ length: 12 }, (_, at) => ({
    at: `${at + 1}0ms`,
    client: "c1",
    txn: "k",
    value: [
      ["r", "x", null],
      ["w", "x", at],
    ],
  }));
  return { clients: 1, script };
}

function verdictsOf(protocol: AnyProtocol | string, level: string, more: object): string[] {
  const tested = typeof protocol === "string" ? protocols[protocol]! : protocol;
  const data = { version: 1, protocol: tested.name, nodes: 3, duration: "3s", ...more, expect: { [level]: true } };
  const scenario = parseScenario(JSON.stringify(data), { file: "-", protocols: () => tested, protocolNames: [] });
  const verdicts = SEEDS.map((seed) => {
    const { result } = run({ ...scenario, world: { ...scenario.world, seed } }, { purpose: "search", budget: 30_000 });
    expect(result.violations).toEqual([]);
    return result.expectations.find(({ name }) => name === level)!.verdict;
  });
  return [...new Set(verdicts)];
}

describe.each([...Object.keys(models), ...Object.keys(transactionModels)])("%s", (model) => {
  test.each(levelsFor(anyModelOf(model)))("%s", (level) => {
    const verdicts = (kind: Parameters<typeof toyStore>[1]): string[] =>
      verdictsOf(toyStore(model, kind), level, { workload: workloadOf(model, level) });
    const isUndecidable = level.startsWith("eventual") && UNREADABLE.includes(model);
    expect(verdicts("correct")).toEqual([isUndecidable ? "unknown" : "pass"]);
    const broken = verdicts(needsReplication(model, level) ? "unreplicated" : "corrupt");
    // These need a particular sequence of operations, which a short run may lack.
    if (/^(monotonicWrites|writesFollowReads|sequential)/.test(level)) expect(broken).toContain("fail");
    else expect(broken).toEqual(["fail"]);
  });
});

describe.each(["g-counter", "pn-counter", "g-set", "2p-set", "or-set", "orswot", "mv-register", "lww-register"])(
  "crdt-%s",
  (type) => {
    const workload = {
      clients: 3,
      rate: "40/s",
      keys: { count: 2 },
      ...(/set|swot/.test(type) && { values: { distinct: 7 } }),
    };
    const faults = [{ at: "300ms", for: "600ms", isolate: "n1" }];

    test("is eventually consistent after a partition, but not if every message is lost", () => {
      expect(verdictsOf(`crdt-${type}`, "eventual", { workload, faults, duration: "1s" })).toEqual(["pass"]);
      expect(verdictsOf(`crdt-${type}`, "eventual", { workload, network: { loss: "100%" }, duration: "1s" })).toEqual([
        "fail",
      ]);
    });

    test.each(["readYourWrites", "monotonicReads", "monotonicWrites", "writesFollowReads"])(
      "keeps %s with that option",
      (level) => {
        const options = { [level]: true };
        expect(verdictsOf(`crdt-${type}`, level, { workload, faults, options, duration: "1500ms" })).toEqual(["pass"]);
      },
    );
  },
);
