/** What the traffic of a run of services shows that its test did not test. Each of these qualifies a pass. */
import { byCount, countOf, listOf } from "../../explain/index.ts";
import type { ExpectationResult, FaultResult, UncheckedHarm } from "../../scenario/outcome/result.ts";
import type { ServiceConfig } from "../../scenario/services/config.ts";
import type { TimedNote } from "../../world/node/supervisor.ts";
import type { Segment, Traffic } from "./traffic.ts";

type CallNote = Extract<TimedNote, { readonly type: "call" }>;

export interface TestedRun {
  readonly notes: readonly TimedNote[];
  readonly traffic: Traffic;
  readonly faults: readonly FaultResult[];
  readonly services: readonly ServiceConfig[];
}

/** Fewer calls of a kind say nothing about its handler. */
const MIN_CALLS = 3;

const callsIn = (notes: readonly TimedNote[]): CallNote[] => notes.filter((note) => note.type === "call");

function idleVictims({ faults, traffic, services }: TestedRun): UncheckedHarm[] {
  const struck = [...new Set(faults.flatMap(({ did, fault, nodes }) => (did && fault !== "heal" ? nodes : [])))];
  const isIdle = (node: string): boolean =>
    services.some(({ instances }) => instances.includes(node)) && traffic.isSilent(node);
  if (struck.length === 0 || traffic.links.length === 0 || !struck.every(isIdle)) return [];
  return [{ name: "faults", text: `the faults affected only ${listOf(struck)}, which had no traffic` }];
}

/** With calls of `client`, `check` may only compare what they have noted. */
function silentCommands({ notes, traffic, services }: TestedRun): UncheckedHarm[] {
  const isService = (node: string): boolean => services.some(({ instances }) => instances.includes(node));
  const hasChecked = notes.some((note) => note.type === "commandEnded" && note.stage === "check");
  const hasContact = traffic.links.some(({ from }) => !isService(from));
  if (!hasChecked || hasContact || callsIn(notes).length > 0) return [];
  return [{ name: "check", text: "no command of the test contacted a service" }];
}

function unreachedTargets({ notes, traffic }: TestedRun): UncheckedHarm[] {
  const targets = new Set(callsIn(notes).flatMap(({ target, outcome }) => (outcome === "ok" && target) || []));
  const silent = [...targets].filter((node) => traffic.isSilent(node)).sort();
  const text = `operations for ${listOf(silent)} succeeded, although ${byCount(silent.length, "it", "they")} had no traffic`;
  return silent.length === 0 ? [] : [{ name: "instances", text }];
}

function silentOperations({ notes }: TestedRun): UncheckedHarm[] {
  const calls = callsIn(notes).filter(({ f, outcome }) => f !== undefined && outcome === "ok");
  return [...new Set(calls.map(({ f }) => f))].flatMap((f) => {
    const own = calls.filter((call) => call.f === f);
    const text = `none of the ${countOf(own.length, `\`${f}\` operation`)} sent data to a service`;
    return own.length >= MIN_CALLS && own.every(({ isSilent }) => isSilent) ? { name: "operations", text } : [];
  });
}

/**
 * A host name picks any instance, so a retry can pass without the instance that failed an assertion. One that asked
 * another service for its answer may be stateless, and is not suspected.
 */
function evadedInstances({ notes, traffic, services }: TestedRun): UncheckedHarm[] {
  const serviceOf = (node: string): ServiceConfig | undefined => services.find((one) => one.instances.includes(node));
  const attempts = notes.filter((note) => (note.type === "passed" || note.type === "failed") && note.stage === "check");
  if (attempts.length < 2 || attempts.at(-1)?.type !== "passed") return [];
  const segmentsOf = (at: number): Segment[] =>
    traffic.late.filter(({ atNs }) => atNs > (attempts[at - 1]?.atNs ?? 0) && atNs <= (attempts[at]?.atNs ?? 0));
  const reachedIn = (segments: readonly Segment[]): Set<string> =>
    new Set(segments.filter(({ from }) => serviceOf(from) === undefined).map(({ to }) => to));
  const passed = reachedIn(segmentsOf(attempts.length - 1));
  for (const [at, attempt] of attempts.entries()) {
    if (attempt.type !== "failed" || attempt.isOrdinary === true || (attempt.racing ?? 0) > 0) continue;
    const segments = segmentsOf(at);
    const reached = reachedIn(segments);
    for (const node of reached) {
      const other = serviceOf(node)?.instances.find((one) => passed.has(one) && !reached.has(one));
      const asksOthers = segments.some(
        ({ from, to }) => from === node && ![undefined, serviceOf(node)].includes(serviceOf(to)),
      );
      if (passed.has(node) || other === undefined || asksOthers) continue;
      return [{ name: "check", text: `\`check\` failed on ${node}, and passed only when a retry reached ${other}` }];
    }
  }
  return [];
}

export const untestedIn = (run: TestedRun): UncheckedHarm[] =>
  [evadedInstances, silentOperations, silentCommands, unreachedTargets, idleVictims].flatMap((find) => find(run));

/** A history in which a handler has dropped every result says nothing about the store. */
export function judgeMissingResults(notes: readonly TimedNote[], firstFaultNs: number): ExpectationResult | undefined {
  const reads = callsIn(notes).filter(({ f, outcome }) => f === "read" && outcome === "ok");
  const early = reads.filter(({ atNs }) => atNs < firstFaultNs);
  if (early.length < MIN_CALLS || !reads.every(({ hasNoResult }) => hasNoResult)) return undefined;
  const detail = `The test's \`read\` returned undefined in all ${countOf(reads.length, "call")}, so the history cannot be checked. It must return the value, or null if there is none.`;
  return { name: "operations", verdict: "unknown", detail };
}
