// @module-tag extended
import { expect, test } from "vitest";
import { jobAt } from "../../../sim/campaign/design/design.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { Streams } from "../../../sim/kernel/stream.ts";
import { writeLatencies } from "./placement.ts";
import { AWS, awsRoundTrip, planned, registry, search } from "./search.ts";
import { sampled, slow } from "../../cases.ts";

const twenty = Array.from({ length: 20 }, (_, trial) => trial + 1);
const network = { regions: "aws" };
const writes = { operations: { write: 100 }, arrivals: "regular", timeout: "5s", retry: { after: "3s" } };

test.each(twenty.slice(0, sampled(5, 20)))(
  "the winners of random placement problem %i agree with arithmetic",
  slow,
  async (seed) => {
    const stream = new Streams(seed).get("problem");
    const pick = (count: number): string[] =>
      AWS.map((name) => ({ name, key: stream.double() }))
        .sort((a, b) => a.key - b.key)
        .slice(0, count)
        .map(({ name }) => name);
    const nodes = seed % 5 === 0 ? 5 : 3;
    const among = pick(nodes + 1);
    const clients = pick(2);
    const protocol = ["raft", "multi-paxos", "viewstamped"][seed % 3];
    const at = Object.fromEntries(clients.map((region) => [region, 1]));
    const { best } = await search(
      planned({
        version: 1,
        protocol,
        seed,
        network,
        duration: "6s",
        disk: { sync: "0s" },
        options: { [protocol === "viewstamped" ? "viewChangeTimeout" : "electionTimeout"]: "8s..9s", heartbeat: "2s" },
        workload: { ...writes, clients: 2, at, rate: "1/s", from: "1s", warmup: "3s" },
        expect: { linearizable: true, availability: "> 99%" },
        experiment: { repeat: 1, minimize: "latency.max", place: { nodes, among } },
      }),
    );
    const latencies = writeLatencies({ among, nodes, clients, roundTrip: awsRoundTrip });
    const optimum = Math.min(...latencies.values());
    const winners = [best!.cell, ...best!.tied];
    // 1% is the tolerance of a tie, and the jitter adds up to 2%.
    expect(Math.abs(best!.value / 1e6 / optimum - 1)).toBeLessThan(0.02);
    expect(latencies.get(best!.cell)).toBeLessThan(optimum * 1.01);
    for (const label of winners) expect(latencies.get(label)).toBeLessThan(optimum * 1.03);
    for (const [label, latency] of latencies) if (latency === optimum) expect(winners).toContain(label);
  },
);

test("identical designs tie in at least 18 of 20 trials", { ...slow, timeout: 120_000 }, async () => {
  let ties = 0;
  for (const trial of twenty) {
    // Random streams are named after nodes, so these cells have different noise with the same seed.
    const cells = Object.fromEntries(["a", "b"].map((name) => [name, { nodes: [1, 2, 3].map((n) => name + n) }]));
    const file = {
      version: 1,
      protocol: "abd",
      seed: 100 * trial,
      duration: "500ms",
      network: { latency: "1ms..20ms" },
    };
    const experiment = { repeat: 5, minimize: "latency.mean", tolerance: "0%", cells };
    const { best, ranking } = await search(
      planned({ ...file, workload: { rate: "20/s", arrivals: "regular" }, expect: { linearizable: true }, experiment }),
    );
    expect(ranking[0]!.value).not.toBe(ranking[1]!.value);
    ties += best!.tied.length;
  }
  expect(ties).toBeGreaterThanOrEqual(18);
});

test.each([{ availability: "> 99%" }, { invariants: true }])(
  "a majority in one region does not survive it, with %j",
  slow,
  async (constraints) => {
    const cells = {
      near: { nodes: { "eu-west-1": 2, "eu-west-2": 1 } },
      spread: { nodes: { "eu-west-1": 1, "eu-west-2": 1, "eu-west-3": 1 } },
    };
    const { best, ranking } = await search(
      planned({
        network,
        duration: "2s",
        options: { preferredLeader: "eu-west-1" },
        workload: { clients: 1, at: { "eu-west-1": 1 }, rate: "5/s", arrivals: "regular", warmup: "1s" },
        faults: [{ at: "100ms", for: "10ms", pause: "eu-west-2-1" }],
        expect: constraints,
        experiment: { repeat: 1, minimize: "latency.p50", survive: "region", failover: "2s", cells },
      }),
    );
    expect(best!.cell).toBe("spread");
    expect(ranking[0]!.losses[0]!.without).toBe("eu-west-1");
    expect(ranking[1]!.value).toBeLessThan(best!.value);
    expect(ranking[1]!.reason).toMatch(/^without eu-west-1, availability (is|falls to) 0%/);
  },
);

test.each(Object.entries(registry))("%s can be placed, and can lose a region", (protocol, { roles }) => {
  const among = ["eu-west-1", "eu-west-2", "eu-west-3", "eu-central-1"];
  const place = { nodes: 4, among, roles: roles && Object.keys(roles) };
  const experiment = { minimize: "messages.sent", measure: "nodes.crashes", place, survive: "region", failover: "0s" };
  const { plan, sweep } = planned({
    version: 1,
    protocol,
    network,
    duration: "200ms",
    workload: { rate: "10/s" },
    experiment,
  });
  expect(sweep.cells[0]!.losses!.map(({ name }) => name).sort()).toEqual(among.toSorted());
  const { metrics, message } = runJob(plan, jobAt(sweep, sweep.cells.length), { protocols: registry });
  expect(metrics["nodes.crashes"], message).toBe(place.roles?.length ?? 1);
});

test.each([
  ["lww-register", true],
  ["raft", false],
])("the answer says if %s passed a level without a guarantee", async (protocol, isWarned) => {
  const file = {
    version: 1,
    protocol,
    duration: "3s",
    workload: { clients: 1, rate: "10/s", target: "sticky", arrivals: "regular" },
    expect: { linearizable: true },
  };
  const { answer, verdict } = await search(planned({ ...file, experiment: { repeat: 1, minimize: "latency.p50" } }));
  expect([verdict, /does not guarantee|under random faults it violated/.test(answer)]).toEqual(["pass", isWarned]);
});
