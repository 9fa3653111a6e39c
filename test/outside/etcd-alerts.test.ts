// @module-tag real-time
// @module-tag programs
/** The same rules on a real etcd cluster with Prometheus, and on the simulated Raft with `exporter: etcd`. */
import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished } from "vitest";
import { stringify } from "yaml";
import { run } from "../runs.ts";
import { etcdRules } from "../alerts/public-rules.ts";
import { scenarioOf } from "../alerts/scenario.ts";
import { freePort } from "../campaign/redis.ts";
import { slow } from "../cases.ts";
import { emptyFolder } from "../cli/cli.ts";
import { programTest } from "../programs.ts";
import { leaderOf, startCluster, type Member } from "./etcd.ts";

const rules = Object.entries({
  Down: 'up{job="etcd"} == 0',
  Leaderless: "etcd_server_has_leader == 0",
  NoneLeads: "sum(etcd_server_is_leader) == 0",
  NoCommits: "sum(rate(etcd_server_proposals_committed_total[5s])) == 0",
  NoSyncs: "sum(rate(etcd_disk_wal_fsync_duration_seconds_count[5s])) == 0",
  FailedProposals: "rate(etcd_server_proposals_failed_total[5s]) > 1",
  FailedReads: 'rate(grpc_server_handled_total{grpc_method="Range",grpc_code!="OK"}[5s]) > 1',
}).map(([alert, expr]) => ({ alert, expr, for: "15s" }));

/** etcd's own rules join them if they are available, with every `for` and range a twentieth as long. */
const files = {
  "own.yml": stringify({ groups: [{ name: "own", rules }] }),
  "etcd.yml": (etcdRules ?? "groups: []").replace(
    /(?<=for: |[[:])(\d+)([smh])\b/g,
    (_, count: string, unit: string) => {
      return `${(Number(count) * { s: 1, m: 60, h: 3600 }[unit]!) / 20}s`;
    },
  ),
};

const [HEALTHY_S, PHASE_S] = [20, 100];
/** These depend on how busy the machine is. */
const LATENCY = /Slow|Durations/;

async function startPrometheus(members: readonly Member[]): Promise<string> {
  const [cwd, address] = [emptyFolder(), `127.0.0.1:${await freePort()}`];
  const config = {
    global: { scrape_interval: "1s", evaluation_interval: "1s" },
    rule_files: Object.keys(files),
    scrape_configs: [{ job_name: "etcd", static_configs: [{ targets: members.map(({ url }) => new URL(url).host) }] }],
  };
  for (const [name, text] of Object.entries({ ...files, "prometheus.yml": stringify(config) }))
    writeFileSync(join(cwd, name), text);
  const args = ["--config.file=prometheus.yml", "--storage.tsdb.path=data", `--web.listen-address=${address}`];
  const child = spawn("prometheus", args, { cwd, stdio: "ignore" });
  onTestFinished(async () => {
    if (child.kill("SIGKILL")) await new Promise((resolve) => child.once("exit", resolve));
  });
  return address;
}

async function namesIn(address: string, query: string, label: string): Promise<string[]> {
  const response = await fetch(`http://${address}/api/v1/query?${new URLSearchParams({ query })}`);
  const { data } = (await response.json()) as { data: { result: { metric: Record<string, string> }[] } };
  return [...new Set(data.result.map(({ metric }) => metric[label]!))].sort();
}

/** The alerts that fire at the end of each phase: one follower paused, and then the other one killed. */
async function real(): Promise<string[][]> {
  const members = await startCluster();
  await leaderOf(members);
  const address = await startPrometheus(members);
  await expect.poll(() => namesIn(address, "up == 1", "instance"), { timeout: 60_000 }).toHaveLength(3);
  let leader = await leaderOf(members);
  const load = setInterval(() => void Promise.allSettled([leader.write("x", 1, 1_000), leader.read("x", false)]), 100);
  onTestFinished(() => clearInterval(load));
  await sleep(HEALTHY_S * 1000);
  leader = await leaderOf(members);
  const phases = [];
  for (const [at, follower] of members.filter((member) => member !== leader).entries()) {
    follower.child.kill(at === 0 ? "SIGSTOP" : "SIGKILL");
    await sleep(PHASE_S * 1000);
    phases.push(await namesIn(address, 'ALERTS{alertstate="firing"}', "alertname"));
  }
  return phases;
}

const CLUSTER = `protocol: raft
options: { heartbeat: 100ms, electionTimeout: 1s..2s, preVote: true, checkQuorum: true }
workload: { clients: 3, rate: 20/s, timeout: 1s, operations: { read: 50, write: 50 } }
monitoring: { exporter: etcd }
`;

function simulated(): string[][] {
  const followers = `duration: ${HEALTHY_S}s\nalerts: { name: Follows, expr: etcd_server_is_leader == 0, for: 10s }`;
  const [first, second] = run(scenarioOf(`${CLUSTER}${followers}`)).result.alerts!.fired.map(
    ({ labels }) => labels["node"],
  );
  const text = `${CLUSTER}duration: ${HEALTHY_S + 2 * PHASE_S + 5}s\nalerts: [own.yml, etcd.yml]\n`;
  const faults = `faults: [{ at: ${HEALTHY_S}s, pause: ${first} }, { at: ${HEALTHY_S + PHASE_S}s, crash: ${second} }]`;
  const { fired } = run(scenarioOf(`${text}${faults}`, files)).result.alerts!;
  return [1, 2].map((phase) => {
    const atNs = (HEALTHY_S + phase * PHASE_S) * 1e9;
    const firing = fired.filter(({ firedNs, resolvedNs }) => firedNs <= atNs && atNs < (resolvedNs ?? Infinity));
    return [...new Set(firing.map(({ name }) => name))].sort();
  });
}

describe("alerts on etcd", { ...slow, timeout: 600_000 }, () => {
  programTest(
    ["etcd", "prometheus"],
    "the same alerts fire with a member paused, and with the quorum lost",
    async () => {
      const [theirs, ours] = [await real(), simulated()];
      console.log(JSON.stringify({ etcd: theirs, simulated: ours }));
      const comparable = (phases: string[][]) => phases.map((names) => names.filter((name) => !LATENCY.test(name)));
      expect(comparable(ours)).toEqual(comparable(theirs));
      expect(theirs[1]).toEqual(expect.arrayContaining(rules.map(({ alert }) => alert)));
    },
  );
});
