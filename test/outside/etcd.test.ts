// @module-tag real-time
// @module-tag programs
/** The checker and the simulated Raft, compared with a real etcd cluster whose leader is paused. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect } from "vitest";
import { run } from "../../sim/index.ts";
import { slow } from "../cases.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";
import { programTest } from "../programs.ts";
import { leaderOf, startCluster, type Member } from "./etcd.ts";

class Recorder {
  readonly events: object[] = [];
  /** The values of writes and compare-and-sets whose outcome is unknown. */
  readonly timedOut = new Set<unknown>();
  #processes = 0;
  #values = 0;
  #lastWritten = 0;

  /** Each operation has its own process, because one with an unknown outcome stays open. */
  async #record<Result>(f: string, value: unknown, call: Promise<Result>, end: (result: Result) => object) {
    const operation = { process: this.#processes++, f, key: "x", value };
    this.events.push({ ...operation, type: "invoke" });
    const result = await call.then(
      (reply) => ({ reply }),
      () => undefined,
    );
    this.events.push({ ...operation, ...(result === undefined ? { type: "info" } : end(result.reply)) });
    if (result === undefined && f !== "read") this.timedOut.add(Array.isArray(value) ? value[1] : value);
    return result;
  }

  async write(member: Member): Promise<number | undefined> {
    const value = (this.#lastWritten = ++this.#values);
    return (await this.#record("write", value, member.write("x", value), () => ({ type: "ok" }))) && value;
  }

  async read(member: Member, serializable = false): Promise<number | null | undefined> {
    return (await this.#record("read", null, member.read("x", serializable), (value) => ({ type: "ok", value })))
      ?.reply;
  }

  async cas(member: Member): Promise<void> {
    const [from, to] = [this.#lastWritten, ++this.#values];
    const end = (swapped: boolean): object => (swapped ? { type: "ok" } : { type: "fail", error: "mismatch" });
    await this.#record("cas", [from, to], member.cas("x", from, to), end);
  }

  /** Concurrent writes, reads and compare-and-sets on every member. */
  async load(members: readonly Member[]): Promise<void> {
    const client = async (member: Member): Promise<void> => {
      for (let round = 0; round < 5; round++) {
        await this.write(member);
        await this.cas(member);
        await this.read(member);
      }
    };
    await Promise.all(members.map(client));
  }

  async check(): Promise<{ code: number | null; stdout: string }> {
    const cwd = emptyFolder();
    writeFileSync(join(cwd, "etcd.jsonl"), this.events.map((event) => `${JSON.stringify(event)}\n`).join(""));
    return splitbrain(["check", "etcd.jsonl", "--verify"], { cwd });
  }
}

/** Pauses the leader, writes through its successor, and sends the old leader reads that it answers when it resumes. */
async function readFromDeposedLeader(members: readonly Member[], recorder: Recorder, serializable: boolean) {
  const leader = await leaderOf(members);
  await recorder.load(members);
  leader.child.kill("SIGSTOP");
  const others = members.filter((member) => member !== leader);
  let written: number | undefined;
  for (let attempt = 0; written === undefined && attempt < 5; attempt++)
    written = await recorder.write(await leaderOf(others));
  expect(written).toBeDefined();
  const reads = Promise.all([1, 2, 3].map(() => recorder.read(leader, serializable)));
  await sleep(100);
  leader.child.kill("SIGCONT");
  // A write that timed out may take effect at any later time, so reading its value is not stale.
  return (await reads).filter((value) => value !== undefined && value !== written && !recorder.timedOut.has(value));
}

programTest(["etcd"], "check accepts etcd's default reads, and rejects a stale serializable read", async () => {
  const members = await startCluster();
  const recorder = new Recorder();
  expect(await readFromDeposedLeader(members, recorder, false)).toEqual([]);
  const completed = (): number => recorder.events.filter((event) => "type" in event && event.type === "ok").length;
  // On a busy machine, many operations of one round may time out.
  for (let round = 0; round === 0 || (round < 5 && completed() <= 30); round++) {
    await leaderOf(members);
    await recorder.load(members);
  }
  expect(completed()).toBeGreaterThan(30);
  expect(await recorder.check()).toMatchObject({ code: 0, stdout: expect.stringContaining("linearizable") });

  // The old leader may catch up before it answers.
  let stale: unknown[] = [];
  for (let attempt = 0; stale.length === 0 && attempt < 40; attempt++)
    stale = await readFromDeposedLeader(members, recorder, true);
  expect(stale).not.toEqual([]);
  const { code, stdout } = await recorder.check();
  expect(code).toBe(1);
  expect(stdout.replace(/\s+/g, " ")).toMatch(new RegExp(`read of x by client \\d+ returned (${stale.join("|")}) `));
});

/** Milliseconds from pausing the leader until another member leads. */
async function realFailovers(count: number): Promise<number[]> {
  const members = await startCluster();
  const times: number[] = [];
  while (times.length < count) {
    // The pause falls anywhere between two heartbeats.
    await sleep(500 + ((times.length * 37) % 100));
    const leader = await leaderOf(members);
    leader.child.kill("SIGSTOP");
    const start = performance.now();
    await leaderOf(members.filter((member) => member !== leader));
    times.push(performance.now() - start);
    leader.child.kill("SIGCONT");
  }
  return times;
}

function simulatedFailover(seed: number): number {
  const { metrics } = run({
    version: 1,
    protocol: "raft",
    options: { heartbeat: "100ms", electionTimeout: "1s..2s", preVote: true, checkQuorum: true },
    nodes: 3,
    seed,
    duration: "20s",
    network: { latency: "1ms" },
    workload: { clients: 0 },
    faults: [{ when: "election.won", after: "1s..1100ms", pause: "leader" }],
  });
  return metrics["election.timeNs"]! / 1e6;
}

function percentiles(times: readonly number[]): number[] {
  const sorted = times.toSorted((a, b) => a - b);
  return [0.1, 0.25, 0.5, 0.75, 0.9].map((share) => Math.round(sorted[Math.floor(share * sorted.length)]!));
}

describe("with etcd's timeouts", slow, () => {
  programTest(["etcd"], "the simulated median failover is within a quarter of etcd's", async () => {
    const real = percentiles(await realFailovers(100));
    const simulated = percentiles(Array.from({ length: 1000 }, (_, index) => simulatedFailover(index + 1)));
    console.log(`p10, p25, p50, p75 and p90 in ms: etcd ${real.join(", ")}; simulated ${simulated.join(", ")}`);
    expect(Math.abs(simulated[2]! / real[2]! - 1)).toBeLessThan(0.25);
  });
});
