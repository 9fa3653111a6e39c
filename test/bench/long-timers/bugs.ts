/** Known bugs, and their protocols with timers that are 100 times longer. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { protocols } from "../../../protocols/index.ts";
import type { Fields } from "../../../sim/campaign/swarm/data.ts";
import { durationsOf, readOptions } from "../../../sim/campaign/swarm/options.ts";
import { Stream } from "../../../sim/kernel/stream.ts";
import { ms } from "../../../sim/kernel/time.ts";
import { Dice } from "../../../sim/scenario/random/dice.ts";
import type { Override } from "../../../sim/scenario/reading/overrides.ts";
import { formatDuration } from "../../../sim/scenario/values/quantities.ts";

const FACTOR = 100;

/** A bug is `PROTOCOL:MUTANT`, or a folder of `test/bench/papers`. */
export const SETS: Readonly<Record<string, readonly string[]>> = {
  tuning: [
    ...["vote-forgotten", "answer-before-persist", "half-is-enough", "term-not-compared"].map(
      (one) => `election:${one}`,
    ),
    ...[
      "raft-prevote",
      "zab-epoch",
      "mongo-reconfig",
      "diskless-register",
      "fresh/neo-dbft",
      "fresh/bookkeeper-fencing",
    ],
  ],
  /** What `--choose 1 --cpu 15` printed. The CRDTs reject long delays, so the next bug in its order replaces theirs. */
  sample: [
    "raft:unconfirmed-reads",
    "cassandra-lwt",
    "paxos-made-simple",
    "causal-store:clock-moves-backwards",
    "gossip-rumours:last-heard-wins",
    "multi-paxos:retry-applied-twice",
    "outbox:writes-to-both",
    "chain:serves-before-it-has-all",
    "viewstamped:transfer-truncates-first",
    "work-queue:stale-move-acknowledged",
  ],
};

/** The other papers that have a timer, and whose bug hunts are known to find. */
const PAPERS = ["paxos-made-simple", "cassandra-lwt", "fresh/epaxos-dependencies"];

const delaysOf = (name: string) =>
  durationsOf(protocols[name]!, readOptions(protocols[name]!, {})).filter(({ delayNs }) => delayNs > 0);

/** Its delays are options, none is of production size already, and no guarantee depends on one. */
const isScalable = (name: string): boolean =>
  delaysOf(name).length > 0 && delaysOf(name).every(({ delayNs, weakens }) => delayNs <= ms(1_000) && !weakens);

/** The bugs of each protocol, all in random order. The CRDTs count as one, and the mutants of parts are left out. */
export function candidates(seed: number): string[][] {
  const dice = new Dice(new Stream(`${seed}/long timers`));
  const bugsOf = (name: string): string[] =>
    Object.keys(protocols[name]!.mutants ?? {}).flatMap((one) => (one.includes("/") ? [] : `${name}:${one}`));
  const names = Object.keys(protocols).filter(isScalable);
  const crdts = names.filter((name) => name.startsWith("crdt-"));
  const others = names.filter((name) => !crdts.includes(name));
  const groups = [...others.map(bugsOf), crdts.flatMap(bugsOf), ...PAPERS.map((name) => [name])];
  return dice.shuffle(groups).map((bugs) => dice.shuffle(bugs));
}

const longestIn = (code: string): number =>
  Math.max(...Array.from(code.matchAll(/ms\((\d+)\)/g), ([, delay]) => Number(delay)));
const multiplied = (code: string): string =>
  code.replace(/(?<=ms\(|within: ")\d+/g, (time) => String(FACTOR * Number(time)));

/** A deadline grows with the timers. */
function scaledSource(source: string, timers: string): string {
  const portable = source.replace(/"[./]+\/sim\/\w+\.ts"/g, '"splitbrain"');
  if (timers === "none") return portable;
  return portable
    .replace(/setTimer\(.*/g, (call) =>
      timers === "all" || longestIn(call) === longestIn(source) ? multiplied(call) : call,
    )
    .replace(/within: .*/g, multiplied);
}

/** Holds every delay, at its default or at a multiple. */
export function scaledOptions(protocol: string, timers: string): Override[] {
  const defaults = readOptions(protocols[protocol]!, {});
  const longestNs = Math.max(...delaysOf(protocol).map(({ delayNs }) => delayNs));
  return delaysOf(protocol).map(({ name, delayNs }) => {
    const factor = timers === "all" || (timers === "longest" && delayNs === longestNs) ? FACTOR : 1;
    const usual = name.split(".").reduce<unknown>((fields, key) => (fields as Fields)[key], defaults);
    const range = ([usual].flat() as number[]).map((ns) => formatDuration(factor * ns));
    return { path: `options.${name}`, value: range.join("..") };
  });
}

interface Form {
  /** `all`, `longest` or `none`. */
  readonly timers: string;
  readonly isFixed: boolean;
}

/** The arguments of a hunt, which are equal for equal forms. Writes a module into `folder` if it needs one. */
export function huntArguments(bug: string, { timers, isFixed }: Form, root: string, folder: string): string[] {
  const [name = "", mutant] = bug.split(":");
  const fix = mutant === undefined ? ["--set", "options.fixed=true"] : [];
  const flags = isFixed ? fix : mutant === undefined ? [] : ["--mutant", mutant];
  if (name in protocols)
    return [name, ...scaledOptions(name, timers).map(({ path, value }) => `--set=${path}=${value}`), ...flags];
  const file = mutant === undefined ? `bench/papers/${name}/protocol.ts` : `campaign/first-protocols/${name}.ts`;
  const source = readFileSync(join(root, "test", file), "utf8");
  const scaled = scaledSource(source, timers);
  const path = join(folder, `${name.replace("/", "-")}-${scaled === scaledSource(source, "all") ? "all" : timers}.ts`);
  writeFileSync(path, scaled);
  return [path, ...flags];
}
