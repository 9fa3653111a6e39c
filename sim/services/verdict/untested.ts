/**
 * Finds, from a run's traffic, what a test of services did not exercise: faults on instances without traffic,
 * operations that sent nothing, or a `check` that passed only on another instance. Each finding (`UncheckedHarm`) is
 * reported beside a pass. `serviceOf` is undefined for a machine of the test.
 */
import { byCount, countOf, listOf } from "../../explain/index.ts";
import type { ExpectationResult, UncheckedHarm } from "../../result/result.ts";
import { notesOf, type ServicesFacts } from "./facts.ts";
import { loneReplica, unreadReplies } from "./store.ts";
import type { Segment } from "./traffic.ts";
import { hasContact } from "./test-commands.ts";

/** Fewer calls of one kind are too little evidence about its handler. */
const MIN_CALLS = 3;

/** Reports faults that affected only instances without any traffic, in a run that had some. */
function faultsOnIdleInstances({ faults, traffic, serviceOf }: ServicesFacts): UncheckedHarm[] {
  const effectiveFaults = faults.filter(({ did, fault }) => did && fault !== "heal");
  const faultedNodes = [...new Set(effectiveFaults.flatMap(({ nodes }) => nodes))];
  if (faultedNodes.length === 0 || traffic.links.length === 0) return [];

  const isIdle = (node: string): boolean => serviceOf(node) !== undefined && traffic.isSilent(node);
  if (!faultedNodes.every(isIdle)) return [];
  return [{ name: "faults", text: `the faults affected only ${listOf(faultedNodes)}, which had no traffic` }];
}

/** Reports a test that contacted no service. If `client` made calls, `check` may just compare what they recorded. */
function silentCommands(run: ServicesFacts): UncheckedHarm[] {
  const hasChecked = run.notesOf("commandEnded").some(({ stage }) => stage === "check");
  if (!hasChecked || hasContact(run) || run.calls.all.length > 0) return [];
  return [{ name: "check", text: "no command of the test contacted a service" }];
}

/** Operations that succeeded although their instance had no traffic, so they cannot have reached it. */
function unreachedTargets({ notes, traffic }: ServicesFacts): UncheckedHarm[] {
  const succeeded = notesOf(notes, "call").filter(({ outcome }) => outcome === "ok");
  const targets = new Set(succeeded.flatMap(({ target }) => target || []));
  const silent = [...targets].filter((node) => traffic.isSilent(node)).sort();
  if (silent.length === 0) return [];

  const text = `operations for ${listOf(silent)} succeeded, although ${byCount(silent.length, "it", "they")} had no traffic`;
  return [{ name: "instances", text }];
}

/** Reports each kind of operation, such as `read`, whose successful calls all sent nothing. */
function silentOperations({ notes }: ServicesFacts): UncheckedHarm[] {
  const calls = notesOf(notes, "call").filter(({ f, outcome }) => f !== undefined && outcome === "ok");
  const kinds = new Set(calls.map(({ f }) => f));

  return [...kinds].flatMap((f) => {
    const ofKind = calls.filter((call) => call.f === f);
    if (ofKind.length < MIN_CALLS || !ofKind.every(({ isSilent }) => isSilent)) return [];

    const text = `none of the ${countOf(ofKind.length, `\`${f}\` operation`)} sent data to a service`;
    return { name: "operations", text };
  });
}

/**
 * Reports a `check` that failed an assertion on one instance, and passed when a retry reached another instance of the
 * same service. A host name resolves to any instance, so that can hide a wrong state. An instance that called another
 * service during the attempt may be stateless, and is not suspected.
 */
function evadedInstances({ checks: attempts, traffic, serviceOf }: ServicesFacts): UncheckedHarm[] {
  if (attempts.length < 2 || attempts.at(-1)?.type !== "passed") return [];

  // `traffic.late` has the TCP segments with data from the time of `check`. An attempt gets those since the one before.
  const segmentsOf = (index: number): Segment[] => {
    const fromNs = attempts[index - 1]?.atNs ?? 0;
    const untilNs = attempts[index]?.atNs ?? 0;
    return traffic.late.filter(({ atNs }) => fromNs < atNs && atNs <= untilNs);
  };
  const reachedByTest = (segments: readonly Segment[]): Set<string> =>
    new Set(segments.filter(({ from }) => serviceOf(from) === undefined).map(({ to }) => to));
  const isToOtherService = ({ from, to }: Segment): boolean =>
    serviceOf(to) !== undefined && serviceOf(to) !== serviceOf(from);
  const reachedInPass = reachedByTest(segmentsOf(attempts.length - 1));

  for (const [index, attempt] of attempts.entries()) {
    // An ordinary error is not a failed assertion. `racing` counts the calls that were in flight during the attempt.
    const hasFailedAssertion = attempt.type === "failed" && attempt.isOrdinary !== true;
    if (!hasFailedAssertion || (attempt.racing ?? 0) > 0) continue;

    const segments = segmentsOf(index);
    const reached = reachedByTest(segments);
    for (const node of reached) {
      if (reachedInPass.has(node)) continue;
      const mayBeStateless = segments.some((segment) => segment.from === node && isToOtherService(segment));
      if (mayBeStateless) continue;

      const other = serviceOf(node)?.instances.find(
        (instance) => reachedInPass.has(instance) && !reached.has(instance),
      );
      if (other === undefined) continue;
      return [{ name: "check", text: `\`check\` failed on ${node}, and passed only when a retry reached ${other}` }];
    }
  }
  return [];
}

export const untestedIn = (run: ServicesFacts): UncheckedHarm[] =>
  [
    evadedInstances,
    silentOperations,
    silentCommands,
    unreachedTargets,
    faultsOnIdleInstances,
    unreadReplies,
    loneReplica,
  ].flatMap((find) => find(run));

/** If the test's `read` never returns a result, the history is no evidence about the store. */
export function judgeMissingResults({ notes, calls }: ServicesFacts): ExpectationResult | undefined {
  const reads = notesOf(notes, "call").filter(({ f, outcome }) => f === "read" && outcome === "ok");
  const early = reads.filter(({ atNs }) => atNs < calls.firstFaultNs);
  if (early.length < MIN_CALLS || !reads.every(({ hasNoResult }) => hasNoResult)) return undefined;
  const detail = `The test's \`read\` returned undefined in all ${countOf(reads.length, "call")}, so the history cannot be checked. It must return the value, or null if there is none.`;
  return { name: "operations", verdict: "unknown", detail };
}
