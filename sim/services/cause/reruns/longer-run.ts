/**
 * Reruns a failed scenario for longer, to tell a slow recovery from none. A run can end before a recovery does, as when
 * only TCP keepalive ends a wait. `name` is the expectation that failed: "recovers" waits for a call of the workload to
 * succeed, and "check" for an attempt of the test's `check` to pass. Notes are the supervisor's records of those.
 */
import type { LongerRun } from "../../../explain/data/stuck.ts";
import { seconds } from "../../../kernel/time.ts";
import { rerun, type Run } from "../../../run/run.ts";
import { EXPLAINING } from "../../../run/snapshots.ts";
import { FINAL } from "../../../runtime/program.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { lengthenedBy, type DeploymentOptions } from "../../../scenario/services/config.ts";
import type { TimedNote } from "../../../world/node/supervisor.ts";
import { OBSERVERS } from "../../../observe/index.ts";

const MAX_EXTRA_NS = seconds(1_200);
/** Busy services are costly, so the rerun also ends once it has added this much time and this many events. */
const ENOUGH = {
  /** Redis sends its first keepalive probe after 300 s. */
  stuck: { ns: seconds(360), events: 30_000 },
  other: { ns: seconds(60), events: 10_000 },
};
const MAX_EXTRA_EVENTS = 200_000;
const SLICE = 200;

function prolonged(scenario: Scenario, name: LongerRun["name"]): Scenario {
  const { world, deployment } = scenario;
  if (name === "recovers") {
    const recoversWithinNs = (deployment?.recoversWithinNs ?? 0) + MAX_EXTRA_NS;
    return { ...scenario, ...(deployment && { deployment: { ...deployment, recoversWithinNs } }) };
  }
  const old = world.options as unknown as DeploymentOptions;
  const options = { ...lengthenedBy(old, MAX_EXTRA_NS), originalDurationNs: old.durationNs };
  return { ...scenario, world: { ...world, options, duration: world.duration + MAX_EXTRA_NS } };
}

/** Undefined if the note is of no attempt or call. */
function isSuccess(note: TimedNote, name: LongerRun["name"]): boolean | undefined {
  if (name === "recovers") {
    return note.type === "call" && !note.node.startsWith(FINAL) ? note.outcome === "ok" : undefined;
  }
  const isAttempt = (note.type === "passed" || note.type === "failed") && note.stage === name;
  return isAttempt ? note.type === "passed" : undefined;
}

/**
 * Returns when the rerun recovered, or else until when it kept failing. Undefined if it has no later outcome. `lastNs`
 * is when the original failed for the last time. `isStuck`: a job or a service is stuck, so the rerun waits longer.
 */
export function longerRunOf(
  original: Run,
  name: LongerRun["name"],
  lastNs: number,
  isStuck: boolean,
): LongerRun | undefined {
  const enough = isStuck ? ENOUGH.stuck : ENOUGH.other;
  return rerun(prolonged(original.scenario, name), OBSERVERS, { isSearching: true, programs: EXPLAINING }, (run) => {
    const { notes } = run.world.supervisor;
    let failedNs = lastNs;
    let seen = 0;
    // The events up to `lastNs`, which do not count as added.
    let eventsBefore = 0;

    for (let goesOn = true; goesOn;) {
      if (original.options.isOutOfTime?.() === true) return { name, failedNs, isCutShort: true };
      goesOn = run.advance(SLICE);
      for (const note of notes.slice(seen).filter(({ atNs }) => atNs > lastNs)) {
        if (isSuccess(note, name) === true) return { name, failedNs, recoveredNs: note.atNs };
        if (isSuccess(note, name) === false) failedNs = note.atNs;
      }
      seen = notes.length;

      if (run.world.now <= lastNs) eventsBefore = Math.min(run.events, 2 * original.events);
      // An attempt that hangs has no outcome to wait for.
      const coveredNs = Math.max(failedNs - lastNs, (run.world.now - lastNs) / 2);
      goesOn &&= run.events - eventsBefore < (coveredNs >= enough.ns ? enough.events : MAX_EXTRA_EVENTS);
    }

    // Calls that hang have failed too.
    if (name === "recovers") failedNs = run.world.now;
    return failedNs > lastNs ? { name, failedNs } : undefined;
  }).seen;
}
