import { describe, expect, it } from "vitest";
import type { Failure, Outcome } from "../../sim/campaign/jobs/job.ts";
import { withoutResult } from "../../sim/campaign/jobs/outcome.ts";
import { earlierEnd } from "../../sim/campaign/shrink/cut.ts";
import { faultsOf, readData, scriptOf, timeOf, type ScenarioData } from "../../sim/campaign/shrink/data.ts";
import { fewerDisturbed } from "../../sim/campaign/shrink/gentle.ts";
import { plainerKinds } from "../../sim/campaign/shrink/kinds.ts";
import type { Observation } from "../../sim/campaign/shrink/observe.ts";
import { fewerOperations } from "../../sim/campaign/shrink/operations.ts";
import { lessIdleTime } from "../../sim/campaign/shrink/times.ts";
import type { Pass } from "../../sim/campaign/shrink/pass.ts";
import { Search } from "../../sim/campaign/shrink/search.ts";

const target: Failure = { name: "broken", message: "", shape: "broken", event: -1 };

/** What a pass makes of a scenario, where `ends` says how each attempt at one does, and a close look sees what is given. */
async function after(pass: Pass, data: ScenarioData, ends: (data: ScenarioData) => "fail" | "pass" | "error", seen: (data: ScenarioData) => Partial<Observation> = () => ({})): Promise<ScenarioData> {
  const attempt = (text: string | ScenarioData): Outcome => {
    const kind = ends(readData(text));
    return { ...withoutResult({ index: 0, seed: 1 }, { kind }), failures: kind === "fail" ? [target] : [] };
  };
  const search = new Search(data, { attempt, target, mostAttempts: 1000, mostEvents: Infinity });
  const observe = (one: ScenarioData): Observation => ({ failedNs: 0, message: "", nodes: ["n1", "n2"], operations: [], faults: [], disturbed: 0, forGood: [], isPromised: false, ...seen(one) });
  await pass({ search, observe, leastNodes: 1, expectation: "broken", seeds: 3 });
  return search.data;
}

describe("a pass of shrinking", () => {
  it("ends a run earlier also where the moment of its failure lies before what shows it", async () => {
    const left = await after(earlierEnd, { duration: "1.77197189s" }, ({ duration }) => ((timeOf(duration) ?? 0) >= 423e6 ? "fail" : "pass"));
    expect(left).toEqual({ duration: "500ms" });
  });

  it("cuts the middle out of a long pause, and moves the later pins along", async () => {
    const pin = (at: string): object => ({ at, for: "10ms", node: "n1", timer: "election", takes: "150ms" });
    const data = { duration: "9s", faults: [{ at: "8.2s", crash: "n1" }], timing: ["100ms", "4s", "8.3s"].map(pin) } as ScenarioData;
    expect(await after(lessIdleTime, data, () => "fail")).toEqual({ duration: "2s", faults: [{ at: "1.2s", crash: "n1" }], timing: ["100ms", "1.3s"].map(pin) });
  });

  it("takes out an operation that does nothing but change what the others draw", async () => {
    const script = ["c1", "c2", "c3"].map((client) => ({ at: "0s", client, read: "k1" }));
    const draws = ({ seed }: ScenarioData): number => (typeof seed === "number" ? seed : 1);
    const left = await after(fewerOperations, { seed: 1, workload: { script } }, (data) => {
      const clients = scriptOf(data)?.map(({ client }) => client) ?? [];
      const isWhole = clients.includes("c2") && clients.includes("c3");
      return isWhole && (clients.includes("c1") || draws(data) === 17) ? "fail" : "pass";
    });
    expect([left["seed"], scriptOf(left)?.map(({ client }) => client)]).toEqual([17, ["c2", "c3"]]);
  });

  it.each<[string, object, object]>([
    ["a partition", { partition: ["rest", ["n2"]] }, { isolate: "n2" }],
    ["a slow link", { slow: { link: ["rest", "n2"], by: "1s" } }, { isolate: "n2" }],
  ])("names whom %s from the rest strikes when it says so more plainly", async (_name, fault, plain) => {
    const left = await after(plainerKinds, { faults: [{ at: "1s", ...fault }] }, (data) => ("crash" in (faultsOf(data)[0] as object) ? "pass" : "fail"));
    expect(faultsOf(left)).toEqual([{ at: "1s", ...plain }]);
  });

  it("looks closely at nothing that cannot be run, such as a fault that begins after the end", async () => {
    const begins = (data: ScenarioData): number => timeOf(faultsOf(data)[0]?.["at"]) ?? 0;
    const faults = [{ at: "1s", for: "900ms", clog: "n2" }];
    const left = await after(fewerDisturbed, { duration: "1.2s", faults }, (data) => (begins(data) < 1.2e9 ? "fail" : "error"), (data) => {
      if (begins(data) >= 1.2e9) throw new Error("there is no such run");
      return { disturbed: (timeOf(faultsOf(data)[0]?.["for"]) ?? 0) / 1e6 };
    });
    expect(timeOf(faultsOf(left)[0]?.["for"])).toBeLessThan(100e6);
  });
});
