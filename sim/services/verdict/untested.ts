/**
 * Finds, from a run's traffic, what a test of services did not exercise: faults on instances without traffic,
 * operations that sent nothing, or a `check` that passed only on another instance. Each finding qualifies a pass.
 */
import { byCount, countOf, listOf } from "../../explain/index.ts";
import type { ExpectationResult, UncheckedHarm } from "../../result/result.ts";
import { notesOf, type ServicesFacts } from "./facts.ts";
import { loneReplica, unreadReplies } from "./store.ts";
import type { Segment } from "./traffic.ts";
import { hasContact } from "./test-commands.ts";

/** Fewer calls of one kind are too little evidence about its handler. */
const MIN_CALLS = 3;

function idleVictims({ faults, traffic, serviceOf }: ServicesFacts): UncheckedHarm[] {
  const faultedNodes = [...new Set(faults.flatMap(({ did, fault, nodes }) => (did && fault !== "heal" ? nodes : [])))];
  const isIdle = (node: string): boolean => serviceOf(node) !== undefined && traffic.isSilent(node);
  if (faultedNodes.length === 0 || traffic.links.length === 0 || !faultedNodes.every(isIdle)) return [];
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
  const targets = new Set(notesOf(notes, "call").flatMap(({ target, outcome }) => (outcome === "ok" && target) || []));
  const silent = [...targets].filter((node) => traffic.isSilent(node)).sort();
  const text = `operations for ${listOf(silent)} succeeded, although ${byCount(silent.length, "it", "they")} had no traffic`;
  return silent.length === 0 ? [] : [{ name: "instances", text }];
}

function silentOperations({ notes }: ServicesFacts): UncheckedHarm[] {
  const calls = notesOf(notes, "call").filter(({ f, outcome }) => f !== undefined && outcome === "ok");
  return [...new Set(calls.map(({ f }) => f))].flatMap((f) => {
    const ofKind = calls.filter((call) => call.f === f);
    const text = `none of the ${countOf(ofKind.length, `\`${f}\` operation`)} sent data to a service`;
    return ofKind.length >= MIN_CALLS && ofKind.every(({ isSilent }) => isSilent) ? { name: "operations", text } : [];
  });
}

/**
 * A host name resolves to any instance, so a retry can pass by avoiding the instance that failed an assertion. An
 * instance that called another service may be stateless, and is not suspected.
 */
function evadedInstances({ checks: attempts, traffic, serviceOf }: ServicesFacts): UncheckedHarm[] {
  if (attempts.length < 2 || attempts.at(-1)?.type !== "passed") return [];

  const segmentsOf = (index: number): Segment[] =>
    traffic.late.filter(({ atNs }) => atNs > (attempts[index - 1]?.atNs ?? 0) && atNs <= (attempts[index]?.atNs ?? 0));
  const reachedIn = (segments: readonly Segment[]): Set<string> =>
    new Set(segments.filter(({ from }) => serviceOf(from) === undefined).map(({ to }) => to));
  const passed = reachedIn(segmentsOf(attempts.length - 1));

  for (const [index, attempt] of attempts.entries()) {
    if (attempt.type !== "failed" || attempt.isOrdinary === true || (attempt.racing ?? 0) > 0) continue;
    const segments = segmentsOf(index);
    const reached = reachedIn(segments);
    for (const node of reached) {
      const other = serviceOf(node)?.instances.find((instance) => passed.has(instance) && !reached.has(instance));
      const asksOthers = segments.some(
        ({ from, to }) => from === node && ![undefined, serviceOf(node)].includes(serviceOf(to)),
      );
      if (passed.has(node) || other === undefined || asksOthers) continue;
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
    idleVictims,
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
