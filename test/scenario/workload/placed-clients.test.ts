/** In version 2, clients that `workload.at` places use their nearest replica, and wait as the distances require. */
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { withVariations } from "../../../sim/campaign/hunt/variation.ts";
import { journalLine, readJournal } from "../../../sim/campaign/journal/journal.ts";
import { scenarioOf } from "../../../sim/campaign/jobs/scenario.ts";
import { run } from "../../../sim/index.ts";
import { load } from "../../../sim/scenario/load.ts";

/** The longest round trip takes 200 ms. */
const regional = (protocol: string, workload = "", top = "version: 2") => `${top}
protocol: ${protocol}
nodes: { eu: 1, us: 1, asia: 1 }
network: { latency: 1ms, zones: { eu-us: 40ms, eu-asia: 100ms, us-asia: 80ms } }
duration: 8s
guarantees: off
workload: { rate: 15/s, from: 3s, clients: 3, at: { eu: 1, us: 1, asia: 1 }, ${workload} }
`;

const loaded = (text: string) => load({ text, file: "-", protocols }, {});

function clientsOf({ world }: ReturnType<typeof loaded>) {
  const { target, retry, timeout } = world.workload;
  return [target, retry.after / 1e6, timeout / 1e6];
}

test.each([
  ["three round trips, and three attempts", regional("lww-register"), ["nearest", 600, 1800]],
  ["the protocol's own routing", regional("raft"), ["sticky", 600, 1800]],
  [
    "what the file states",
    regional("lww-register", "target: any, retry: { after: 50ms }, timeout: 3s"),
    ["any", 50, 3000],
  ],
  ["a second attempt within a stated timeout", regional("lww-register", "timeout: 700ms"), ["nearest", 350, 700]],
  ["the same with `retry: true`", regional("lww-register", "retry: true"), ["nearest", 600, 1800]],
  ["the usual defaults in version 1", regional("lww-register", "", "version: 1"), ["any", 200, 1000]],
  [
    "those of an older release's file",
    regional("lww-register", "", "version: 2\nwrittenBy: 0.17.0"),
    ["any", 200, 1000],
  ],
])("placed clients get %s, and so does a derived file", (_, text, expected) => {
  const scenario = loaded(text);
  expect(clientsOf(scenario)).toEqual(expected);
  expect(clientsOf(loaded(scenario.source.replace("0.17.0", "0.18.0")))).toEqual(expected);
});

test.each(["raft", "multi-paxos", "epaxos", "quorum-store"])(
  "healthy %s retries nothing across regions",
  (protocol) => {
    const { metrics } = run(regional(protocol));
    expect([metrics["availability"], metrics["operations.retries"]]).toEqual([1, 0]);
  },
);

test("a local replica responds in its own round trip, and its clients fail over when it is down", () => {
  expect(run(regional("lww-register")).metrics["latency.read.maxNs"]).toBe(2e6);

  const { metrics } = run(`${regional("lww-register")}faults: [{ at: 4s, crash: zone(eu) }]`);
  // One attempt at the dead node, a backoff of at most 10 ms, and a round trip to us.
  expect(metrics["availability"]).toBe(1);
  expect(metrics["latency.read.maxNs"]).toBeGreaterThan(680e6);
  expect(metrics["latency.read.maxNs"]).toBeLessThanOrEqual(690e6);
});

const plan = { text: regional("lww-register"), file: "-", overrides: [], mostEvents: 1e6 };

test("a hunt still lets clients pick any node", () => {
  expect(withVariations(plan, loaded(plan.text)).varied).toEqual([
    { share: 0.5, overrides: [{ path: "workload.target", value: "any" }] },
  ]);
});

test.each([
  ["0.17.0", ["any", 200, 1000]],
  ["0.18.0", ["nearest", 600, 1800]],
])("the runs of a journal of %s have that release's defaults", (program, expected) => {
  const line = journalLine({ journal: 1, program, firstSeed: 1, plan });
  const stored = readJournal([line.trimEnd()], "journal").header.plan;
  expect(clientsOf(scenarioOf({ ...stored, module: undefined }, { index: 0, seed: 1 }, protocols))).toEqual(expected);
});
