/** Commits a second of the five-node Raft with nothing but writes, in turns with another implementation if one is named. */
import { execFileSync } from "node:child_process";
import type { Scenario } from "../../sim/scenario/scenario.ts";
import { median } from "./median.ts";
import { modes, runOnce, steadyScenario, type Mode } from "./steady.ts";

const WRITES = 6_000;
const ROUNDS = 15;
const WARM_UP = 2;
const SETTINGS = [["pipelined", 500], ["batched", 500], ["batched", 2_000]] as const;

export interface CommitRow {
  readonly what: string;
  readonly eventsPerCommit: number;
  readonly commitsPerSecond: number;
  /** The median of the ratios within a round; undefined without another implementation. */
  readonly ofOther: number | undefined;
}

function writesOnly(replication: string, rate: number): Scenario {
  const { world, ...rest } = steadyScenario(WRITES / rate);
  return { ...rest, world: { ...world, options: { ...world.options, replication }, workload: { ...world.workload, rate, operations: [{ f: "write", weight: 1 }] } } };
}

function speedOf(program: string): number {
  const [printed] = /\d+/.exec(execFileSync(program, { encoding: "utf8" })) ?? [];
  if (printed === undefined) throw new Error(`${program} printed no number of commits a second`);
  return Number(printed);
}

function measure(scenario: Scenario, mode: Mode, other: string | undefined): Omit<CommitRow, "what"> {
  const rounds = Array.from({ length: WARM_UP + ROUNDS }, () => {
    const { commits, events, milliseconds } = runOnce(scenario, mode);
    return { events: events / commits, ours: commits / (milliseconds / 1000), theirs: other === undefined ? NaN : speedOf(other) };
  }).slice(WARM_UP);
  return {
    eventsPerCommit: median(rounds.map(({ events }) => events)),
    commitsPerSecond: median(rounds.map(({ ours }) => ours)),
    ofOther: other === undefined ? undefined : median(rounds.map(({ ours, theirs }) => ours / theirs)),
  };
}

/** `other`: a program whose first printed number is its commits a second. */
export function* commitRows(other: string | undefined): Generator<CommitRow> {
  for (const mode of modes) {
    for (const [replication, rate] of SETTINGS) yield { what: `${mode}, ${replication}, ${rate} writes a second`, ...measure(writesOnly(replication, rate), mode, other) };
  }
}
