/** The calls of the test and the faults that a failed assertion is about, so that shrinking can try those first. */
import { maxOf } from "../../../data/sum.ts";
import { endpointName } from "../../../explain/names.ts";
import { itemOf, writesOf, type Work } from "../../../explain/data/exchange.ts";
import { ancestryOf, Focus, treeOf, type FailedAssertion } from "./focus.ts";
import { matchesIn } from "./patterns/index.ts";
import type { Recording } from "./recorder.ts";
import { faultsOn, suspectsOf } from "./suspects.ts";

export interface InvolvedCall {
  /** The `operation` of its `invoke` event. */
  readonly operation: number;
  readonly client: string;
  readonly startNs: number;
}

export interface Involved {
  /** In order of their start. */
  readonly calls: readonly InvolvedCall[];
  /** The `fault` of their events, which is their position in the result's `faults`. */
  readonly faults: readonly number[];
}

/**
 * The test's calls that led to these requests and jobs. No call requests a job, so for a job they are the earlier calls
 * that wrote a table, key or queue which it used, and that may concern the ids in the assertion's message.
 */
function callsBehind(works: readonly Work[], focus: Focus): Work[] {
  const roots = new Set(works.map((work) => ancestryOf(work).at(-1) as Work));
  const jobs = [...roots].filter(({ kind }) => kind === "job");
  const inputs = new Set(jobs.flatMap(({ exchanges }) => exchanges.flatMap(({ accesses }) => accesses.map(itemOf))));
  const feeds = (work: Work): boolean => work.exchanges.flatMap(writesOf).some((write) => inputs.has(itemOf(write)));

  const lastNs = maxOf(jobs, ({ start, end }) => (end ?? start).timeNs, -1);
  const earlier = focus.works.filter(({ kind, start }) => kind === "call" && start.timeNs <= lastNs);
  const feeding = earlier.filter((call) => treeOf(call).some(feeds) && focus.mayConcern(...treeOf(call)));
  return [...new Set([...roots, ...feeding])].filter(({ kind }) => kind === "call");
}

/**
 * `suspects` are the few that the explanation shows, and `touching` all that wrote the tables and keys which the
 * assertion read. Both include the call whose assertion failed. Either may be empty, and neither is certain to suffice.
 */
export function involvedIn(recording: Recording, failure: FailedAssertion): { suspects: Involved; touching: Involved } {
  const focus = new Focus(recording, failure);
  const involved = (works: readonly Work[]): Involved => ({
    calls: callsBehind([...works, ...(focus.failed ? [focus.failed] : [])], focus)
      .sort((a, b) => a.start.event - b.start.event)
      .map(({ operation = -1, node, start }) => ({
        operation,
        client: endpointName(node, recording.names),
        startNs: start.timeNs,
      })),
    faults: faultsOn(works, focus).flatMap(({ fault }) => (fault < 0 ? [] : [fault])),
  });

  const { works } = suspectsOf(focus, matchesIn(focus)[0], true);
  return {
    suspects: involved(works),
    touching: involved([...works, ...focus.writers.filter((writer) => focus.mayConcern(writer))]),
  };
}
