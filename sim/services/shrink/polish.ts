/**
 * Makes a small scenario of services easier to read: default settings, fewer clients, shorter pauses and round times.
 * It tries all changes in one run. If that no longer fails the same way, it tries each half of them, recursively.
 *
 * `search.data` is the smallest failing scenario so far, and `search.accepts` replaces it by a candidate that fails the
 * same way. `fitted` sets a candidate's duration.
 */
import { faultsOf, timeOf, timeText, without, withFaults, withScript } from "../../campaign/shrink/data.ts";
import type { Fields, ScenarioData } from "../../campaign/shrink/data.ts";
import { hasPins } from "./focus.ts";
import { kindOf } from "../../campaign/shrink/kinds.ts";
import type { Bench } from "../../campaign/shrink/pass.ts";
import { latestOf, MS, roundUp, startOf, STEP_NS, windowOf, callsOf } from "./service-times.ts";

type Change = (data: ScenarioData) => ScenarioData;

/** What remains of a pause in which no call starts and no fault is active. */
const MAX_PAUSE_NS = 1_000 * MS;

const eachCall =
  (change: (call: Fields) => Fields): Change =>
  (data) =>
    withScript(data, callsOf(data).map(change));
const eachFault =
  (change: (fault: Fields) => Fields): Change =>
  (data) =>
    withFaults(data, faultsOf(data).map(change));

/** A killed process is easier to reason about than a lost machine or a graceful stop. */
export function asKill(fault: Fields): Fields {
  const kind = kindOf(fault);
  if (kind !== "crash" && kind !== "stop") return fault;
  return { ...without(fault, kind, "lose", "amid", "applied", "grace"), kill: fault[kind] };
}

/** Maps the times of all calls and faults, and ends the workload after the last call. */
function retimed(data: ScenarioData, to: (ns: number) => number): ScenarioData {
  const moved = (time: unknown): string => timeText(to(timeOf(time) ?? 0));
  const item = (fields: Fields): Fields => ({
    ...fields,
    ...(timeOf(fields["at"]) !== undefined && { at: moved(fields["at"]) }),
    ...(fields["between"] !== undefined && { between: windowOf(fields).map(moved) }),
  });
  const changed = eachFault(item)(eachCall(item)(data));
  const lastNs = Math.max(0, ...callsOf(changed).map(({ at }) => timeOf(at) ?? 0));
  return { ...changed, workload: { ...changed.workload, until: timeText(roundUp(lastNs)) } };
}

/** Shortens each pause to `MAX_PAUSE_NS`, by moving all that follows it. */
const shorterPauses: Change = (data) => {
  const spans = [...callsOf(data), ...faultsOf(data)]
    .map((item) => [startOf(item), timeOf(windowOf(item)[1]) ?? startOf(item) + latestOf(item["for"])] as const)
    .sort(([a], [b]) => a - b);

  // Starting here makes the time before the first call or fault at most `STEP_NS` (100 ms).
  let busyUntilNs = STEP_NS - MAX_PAUSE_NS;
  const cuts = spans.map(([fromNs, untilNs]) => {
    const byNs = Math.max(0, fromNs - busyUntilNs - MAX_PAUSE_NS);
    busyUntilNs = Math.max(busyUntilNs, untilNs);
    return { fromNs, byNs };
  });

  return retimed(data, (ns) => cuts.reduce((left, { fromNs, byNs }) => (fromNs <= ns ? left - byNs : left), ns));
};

/** Rounds all times, and the lengths of faults that are longer than the unit. */
const rounder =
  (unitNs: number): Change =>
  (data) => {
    const round = (ns: number): number => Math.round(ns / unitNs) * unitNs;
    const withRoundLength = (fault: Fields): Fields => {
      const lengthNs = timeOf(fault["for"]);
      return lengthNs === undefined || lengthNs <= unitNs ? fault : { ...fault, for: timeText(round(lengthNs)) };
    };
    return eachFault(withRoundLength)(retimed(data, round));
  };

/**
 * Renumbers the clients in use from `c1`, and drops the others. It does nothing if the scenario names a client
 * elsewhere, or if calls pin an `iteration`, because two clients' iterations can be equal.
 */
const fewerClients: Change = (data) => {
  const isNamed = /"c\d+"/.test(JSON.stringify([faultsOf(data), data.workload?.["at"], data["network"]]));
  if (isNamed || hasPins(data) || typeof data.workload?.["clients"] === "object") return data;
  const used = [...new Set(callsOf(data).map(({ client }) => String(client)))];
  const call = (fields: Fields): Fields => ({ ...fields, client: `c${used.indexOf(String(fields["client"])) + 1}` });
  return eachCall(call)({ ...data, workload: { ...data.workload, clients: Math.max(1, used.length) } });
};

const changes: readonly Change[] = [
  (data) => without(data, "network", "clocks", "cpu", "disk"),
  eachCall((call) => without(call, "random")),
  eachCall((call) => without(call, "iteration")),
  fewerClients,
  eachFault(asKill),
  shorterPauses,
  rounder(STEP_NS),
  // With at most two faults, those that wait for an event lose their windows.
  (data) =>
    faultsOf(data).length > 2 ? data : eachFault((fault) => (fault["when"] ? without(fault, "between") : fault))(data),
];

export async function polish({ search }: Bench, fitted: Change, maxAttempts = Infinity): Promise<void> {
  const lastAttempt = search.attempts + maxAttempts;
  const applying = (group: readonly Change[]): ScenarioData => {
    const changed = group.reduce((data, change) => change(data), search.data);
    return JSON.stringify(changed) === JSON.stringify(search.data) ? search.data : fitted(changed);
  };

  // `next` is the group that follows, whose run can start meanwhile.
  const tries = async (group: readonly Change[], next: readonly Change[]): Promise<void> => {
    if (search.attempts >= lastAttempt) return;
    search.prefetch(() => [group, next].map(applying));
    if (group.length === 0) return;
    const isAccepted = await search.accepts(applying(group));
    if (isAccepted || group.length === 1) return;

    // `applying` returns `search.data` itself for a change that has no effect.
    const effective = group.filter((change) => applying([change]) !== search.data || change === fewerClients);
    const middle = Math.floor(effective.length / 2);
    const halves = [effective.slice(0, middle), effective.slice(middle)] as const;
    await tries(halves[0], halves[1]);
    await tries(halves[1], []);
  };
  await tries(changes, []);
  await search.accepts(applying([rounder(MS)]));
}
