/**
 * Candidates for shrinking that have only the faults, or the faults and calls, that a failure's explanation (its story)
 * shows. A stuck job is one that the assertion names and that never finished. Its blocker is another unfinished job
 * that may keep it waiting. `asItStruck` writes a fault out as it occurred, with its nodes by name.
 */
import { faultsOf, timeText, without, withFaults, type Fields, type ScenarioData } from "../../campaign/shrink/data.ts";
import { asItStruck, kindOf } from "../../campaign/shrink/kinds.ts";
import type { Observation, ObservedFault } from "../../campaign/shrink/observe.ts";
import { triggerText } from "../../scenario/services/triggers.ts";
import type { Call, Evidence } from "./evidence.ts";
import { latestOf, MS, roundUp } from "./service-times.ts";

type Injection = ObservedFault & { readonly fault: Fields };

/** With fewer calls and faults, a worker may get to its job this much later. */
const SLACK_NS = 3_000 * MS;

const injectionsOf = (data: ScenarioData, { faults }: Observation, ids: readonly number[]): Injection[] =>
  faultsOf(data).flatMap((fault, position) =>
    (faults[position] ?? []).filter(({ id }) => ids.includes(id)).map((injection) => ({ ...injection, fault })),
  );

/** The whole workload, with the faults that affected the story's requests. Times in `seen` are the scenario's. */
export function withStoryFaults(data: ScenarioData, seen: Observation, { faults }: Evidence): ScenarioData {
  const timed = injectionsOf(data, seen, faults).map((injection) => asItStruck(injection.fault, injection, seen.nodes));
  return withFaults(data, timed);
}

/** In a shorter run another instance may take the job, so the fault hits all instances of that service. */
function onAllInstances(injection: Injection, { nodes }: Observation, { services }: Evidence): Fields {
  const timed = asItStruck(injection.fault, injection, nodes);
  const kind = kindOf(timed);
  const service = services[String(timed[kind])];
  const instances = Object.keys(services).filter((instance) => services[instance] === service);
  return instances.length > 1 ? { ...timed, [kind]: instances } : timed;
}

/** Ends the worker just before the statement that it never got to, whenever that is. */
function beforeStatement(injections: readonly Injection[], { stuck, requests }: Evidence): Fields[] {
  const { fault: id, statement = "", server } = stuck?.interruption ?? {};
  const injection = injections.find((candidate) => candidate.id === id);
  const request = requests.find(({ to, statements }) => to === server && statements.includes(statement));
  if (injection === undefined || request === undefined) return [];

  const rest = without(injection.fault, "at", "every", "when", "nth", "after", "between");
  const when = triggerText({ step: "sending", type: request.type, statement });
  const between = ["0s", timeText(roundUp(injection.fromNs + latestOf(rest["for"]) + SLACK_NS))];
  return [{ when, between, ...rest, [kindOf(rest)]: "emitter" }];
}

/** For a stuck job: its call and its blocker's, with the faults that hit the worker. `duration` is left to the caller. */
export function stuckCandidates(
  data: ScenarioData,
  seen: Observation,
  evidence: Evidence,
  pinsOf: (call: Call) => Fields,
): ScenarioData[] {
  const { stuck } = evidence;
  if (stuck === undefined) return [];

  const calls = evidence.calls.filter(({ operation }) => stuck.calls.includes(operation));
  const script = calls.map((call) => ({ at: timeText(call.fromNs), client: call.client, ...pinsOf(call) }));
  const rest = without(data.workload ?? {}, "rate", "think", "bursts", "arrivals", "from");
  const until = timeText(roundUp(calls.at(-1)?.fromNs ?? 0));
  const cut = calls.length === 0 ? data : { ...data, workload: { ...rest, until, script } };

  const injections = injectionsOf(data, seen, stuck.faults);
  return [
    beforeStatement(injections, evidence),
    injections.map((injection) => onAllInstances(injection, seen, evidence)),
  ]
    .filter(({ length }) => length > 0)
    .map((faults) => withFaults(cut, faults));
}
