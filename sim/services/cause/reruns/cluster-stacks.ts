/**
 * Shows where the threads of a stuck cluster wait. A rerun takes all stacks twice: when the workload starts, and
 * when the cluster is stuck. Places that occur both times are idle threads. The other threads are grouped by their
 * place.
 *
 * A thread's place is where its stack is in the user's code (`placeOf`). It is "" if the stack has no such frame.
 */
import { groupBy } from "../../../data/group-by.ts";
import { rerun, type Run } from "../../../run/run.ts";
import { EXPLAINING } from "../../../run/snapshots.ts";
import type { ThreadFrames } from "../../../runtime/marks.ts";
import type { CodeTracer } from "../../../runtime/process.ts";
import type { RunResult } from "../../../result/result.ts";
import { RECOVERS } from "../../../scenario/services/config.ts";
import type { WaitingThreads } from "../../../result/services.ts";
import type { ServicesFacts } from "../../verdict/facts.ts";
import { NO_RESTART } from "../../verdict/recovery/verdict.ts";
import { callOf, placeOf } from "./stuck-threads.ts";
import { OBSERVERS } from "../../../observe/index.ts";

const STEPS_PER_SLICE = 200;
const MAX_GROUPS = 4;
const MAX_FRAMES = 3;

/** A moment at which the cluster was stuck; undefined if it was not. */
function stuckAtNs({ services, expectations, verdict }: RunResult, facts: ServicesFacts): number | undefined {
  const failed = expectations.filter((expectation) => expectation.verdict === "fail");
  const isUnrecovered = failed.some(({ name, symptom }) => name === RECOVERS && symptom !== NO_RESTART);
  if (isUnrecovered) return services?.hangAtNs ?? facts.traffic.waits.stalled.at(-1)?.untilNs;

  const noFirstWrite = facts.notesOf("noFirstWrite").find(({ f }) => f === "write");
  return noFirstWrite?.atNs ?? (verdict === "unknown" ? services?.hangAtNs : undefined);
}

/** Reruns up to `atNs`. Returns each instance's threads, except those at a place that was idle before the workload. */
function waitingThreads(original: Run, instances: readonly string[], atNs: number): Map<string, ThreadFrames[]> {
  const readers = new Map<string, () => readonly ThreadFrames[]>();
  const tracer: CodeTracer = {
    onOutput() {},
    onMark() {},
    onBoot(node, stacks) {
      readers.set(node, stacks);
    },
  };
  const threadsOf = (node: string): ThreadFrames[] =>
    (readers.get(node)?.() ?? []).filter((thread) => placeOf(thread) !== "");

  return rerun(original.scenario, OBSERVERS, { tracer, programs: EXPLAINING }, (run) => {
    // It stops 1 ns before `atNs` at the latest.
    const advanceUntil = (isDone: () => boolean, steps: number): void => {
      while (!isDone() && run.world.now < atNs - 1) if (!run.advance(steps, atNs - 1)) return;
    };

    advanceUntil(() => run.world.supervisor.hasStarted, 1);
    const idle = new Set(run.world.supervisor.hasStarted ? instances.flatMap(threadsOf).map(placeOf) : []);

    advanceUntil(() => false, STEPS_PER_SLICE);
    return new Map(instances.map((node) => [node, threadsOf(node).filter((thread) => !idle.has(placeOf(thread)))]));
  }).seen;
}

/** The smallest groups of threads that wait at one place, and the largest. */
function groupsOf(node: string, threads: readonly ThreadFrames[], atNs: number): WaitingThreads[] {
  const byPlace = groupBy(threads, (thread) => placeOf(thread));

  // A few threads that hold a lock explain more than the many that wait for it.
  const groups = [...byPlace.values()].toSorted((a, b) => a.length - b.length);
  return [...new Set([...groups.slice(0, MAX_GROUPS - 1), ...groups.slice(-1)])].map((group) => {
    const first = group[0] as ThreadFrames;
    const userFrames = first.frames.filter(({ isOwn }) => isOwn).slice(0, MAX_FRAMES);
    const stack = userFrames.map(({ name, file, line }) => `at ${name} (${file}:${line})`).join("\n");
    return { node, atNs, count: group.length, ...callOf(first), stack };
  });
}

/** Adds the waiting threads to the result, if a cluster of real programs got stuck. This takes one rerun. */
export function withClusterStacks(result: RunResult, original: Run, facts: ServicesFacts): RunResult {
  const { services } = result;
  const realInstances = facts.scenario.deployment?.cluster?.instances.filter((instance) =>
    services?.realInstances?.includes(instance),
  );
  if (services === undefined || realInstances?.[0] === undefined) return result;
  if (!facts.hasOperations || !facts.isComplete) return result;
  const atNs = stuckAtNs(result, facts);
  if (!atNs) return result;

  const stacks = [...waitingThreads(original, realInstances, atNs)].flatMap(([node, threads]) =>
    groupsOf(node, threads, atNs),
  );
  return stacks.length === 0 ? result : { ...result, services: { ...services, stacks } };
}
