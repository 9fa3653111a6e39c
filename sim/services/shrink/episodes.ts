/**
 * Builds candidates for shrinking out of episodes. A run has many interrupted requests, but few kinds of them. An
 * episode repeats one kind alone: one call, one fault at one of its statements, and two calls that arrive meanwhile.
 * One attempt tries all episodes, one after another.
 *
 * If 40 replies to `UPDATE accounts …` were delayed, they give one episode: a call that sends this statement, and a
 * partition once the server has received it. The target `emitter` is the instance at which a fault's `when` occurs.
 */
import { hasEffect } from "../../faults/kinds.ts";
import type { RequestRecord } from "../../runtime/process.ts";
import { triggerText } from "../../scenario/services/triggers.ts";
import { faultsOf, timeText, without, withFaults, type Fields, type ScenarioData } from "../../campaign/shrink/data.ts";
import type { Call, Evidence } from "./evidence.ts";
import { kindOf } from "../../campaign/shrink/kinds.ts";
import type { Observation } from "../../campaign/shrink/observe.ts";
import { MS, roundUp, STEP_NS } from "./service-times.ts";

export interface Episode {
  readonly calls: readonly Call[];
  readonly fault: Fields;
  readonly lengthNs: number;
}

interface Interruption {
  readonly request: RequestRecord;
  readonly fault: Fields;
  readonly lengthNs: number;
}

const MAX_EPISODES = 16;
const DELAY_NS = { min: 300 * MS, max: 3_000 * MS };
const DOWNTIME_NS = 100 * MS;
/** For retransmissions and restarts, before the next episode. */
const RECOVERY_NS = 2_000 * MS;
/** When the other calls start, as a share of the fault's length. */
const MEANWHILE = [0.5, 0.75];

/**
 * The simplest faults that do to a request what the run's faults did. `isBefore` says that the request was lost or
 * delayed, and `isAfter` that its reply was.
 */
function interruptionsOf(request: RequestRecord, wasKilled: boolean, { services }: Evidence): Interruption[] {
  const { type, from, to, isBefore, isAfter, delayNs = 0 } = request;
  const triggerAt = (step: "sent" | "received"): string =>
    triggerText({ step, type, statement: request.statements[0] });
  const lengthNs = Math.min(DELAY_NS.max, Math.max(DELAY_NS.min, roundUp(delayNs) - 2 * STEP_NS));
  const block = (step: "sent" | "received", peer: string): Interruption => {
    const fault = { when: triggerAt(step), block: { from: "emitter", to: services[peer] ?? peer } };
    return { request, fault, lengthNs };
  };

  return [
    ...(wasKilled ? [{ request, fault: { when: triggerAt("sent"), kill: "emitter" }, lengthNs: DOWNTIME_NS }] : []),
    // `from in services`: the sender is a service's instance, and not the test.
    ...(isBefore === true && from in services ? [block("sent", to)] : []),
    ...(isAfter === true && !wasKilled ? [block("received", from)] : []),
  ];
}

/** For each process that a fault ended: the last request that it sent, and the last for each call then in progress. */
function lastBeforeKills(data: ScenarioData, { faults }: Observation, evidence: Evidence): Set<RequestRecord> {
  const kills = faultsOf(data).flatMap((fault, position) =>
    hasEffect(kindOf(fault), "shutdown") ? (faults[position] ?? []) : [],
  );
  const last = kills.flatMap(({ nodes, fromNs }) => {
    const active = evidence.calls.filter((call) => call.fromNs <= fromNs && fromNs <= call.untilNs);
    // A fault that started as the request was being sent kept it from leaving.
    const sent = evidence.requests.filter(({ from, sentNs, faults: started }) => {
      const wasWithheld = sentNs === fromNs && started?.some(({ step }) => step === "sending") === true;
      return nodes.includes(from) && sentNs <= fromNs && !wasWithheld;
    });
    return [sent.at(-1), ...active.map((call) => sent.findLast(({ operation }) => operation === call.operation))];
  });
  return new Set(last.filter((request) => request !== undefined));
}

/**
 * One episode for each kind of interruption. Those of the suspects (the calls that explain the failure) come first.
 * `seen` is the observed run of `data`.
 */
export function episodesOf(data: ScenarioData, seen: Observation, evidence: Evidence): Episode[] {
  const { calls, requests, suspects } = evidence;
  const killed = lastBeforeKills(data, seen, evidence);
  const rank = ({ request }: Interruption): number => Number(suspects.includes(request.operation));

  const interruptions = requests
    .flatMap((request) => interruptionsOf(request, killed.has(request), evidence))
    .sort((a, b) => rank(b) - rank(a) || b.lengthNs - a.lengthNs);
  const kindIn = ({ fault }: Interruption): string => `${String(fault["when"])} ${kindOf(fault)}`;
  const kinds = [...new Set(interruptions.map(kindIn))].slice(0, MAX_EPISODES);

  // Each call is used in at most one episode.
  const unused = new Set(calls);
  const take = (wanted: (call: Call) => boolean): Call[] => {
    const call = [...unused].find(wanted);
    if (call === undefined) return [];
    unused.delete(call);
    return [call];
  };

  return kinds.flatMap((kind) => {
    const { request, fault, lengthNs } = interruptions.find(
      (interruption) => kindIn(interruption) === kind,
    ) as Interruption;
    const senders = requests.filter(({ statements }) => statements[0] === request.statements[0]);
    const sends = (call: Call): boolean => senders.some(({ operation }) => operation === call.operation);
    // Any call may do for a request of background work.
    const next = (): Call[] => take(request.operation < 0 ? () => true : sends);
    const originalCall = take(({ operation }) => operation === request.operation);
    const first = originalCall.length > 0 ? originalCall : next();
    const others = "kill" in fault ? [] : MEANWHILE.flatMap(next);
    return first.length === 0 ? [] : [{ calls: [...first, ...others], fault, lengthNs }];
  });
}

/** The scenario with these episodes in sequence. Its `duration` is left to the caller. */
export function withEpisodes(
  data: ScenarioData,
  episodes: readonly Episode[],
  pinsOf: (call: Call) => Fields,
): ScenarioData {
  const script: Fields[] = [];
  const faults: Fields[] = [];
  let startNs = STEP_NS;
  let lastNs = 0;
  for (const { calls, fault, lengthNs } of episodes) {
    const endNs = startNs + lengthNs + RECOVERY_NS;
    for (const [nth, call] of calls.entries()) {
      lastNs = startNs + lengthNs * (MEANWHILE[nth - 1] ?? 0);
      script.push({ at: timeText(lastNs), client: call.client, ...pinsOf(call) });
    }
    const between = [timeText(startNs), timeText(endNs)];
    faults.push({ when: fault["when"], between, for: timeText(lengthNs), ...fault });
    startNs = endNs;
  }

  const rest = without(data.workload ?? {}, "rate", "think", "bursts", "arrivals", "from");
  return withFaults({ ...data, workload: { ...rest, until: timeText(roundUp(lastNs)), script } }, faults);
}
