/** Makes a small scenario of services easier to read. It tries all changes in one run, and only then one at a time. */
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

function retimed(data: ScenarioData, to: (ns: number) => number): ScenarioData {
  const moved = (time: unknown): string => timeText(to(timeOf(time) ?? 0));
  const item = (one: Fields): Fields => ({
    ...one,
    ...(timeOf(one["at"]) !== undefined && { at: moved(one["at"]) }),
    ...(one["between"] !== undefined && { between: windowOf(one).map(moved) }),
  });
  const changed = eachFault(item)(eachCall(item)(data));
  const lastNs = Math.max(0, ...callsOf(changed).map(({ at }) => timeOf(at) ?? 0));
  return { ...changed, workload: { ...changed.workload, until: timeText(roundUp(lastNs)) } };
}

const shorterPauses: Change = (data) => {
  const spans = [...callsOf(data), ...faultsOf(data)]
    .map((one) => [startOf(one), timeOf(windowOf(one)[1]) ?? startOf(one) + latestOf(one["for"])] as const)
    .sort(([a], [b]) => a - b);
  let busyNs = STEP_NS - MAX_PAUSE_NS;
  const cuts = spans.map(([fromNs, untilNs]) => {
    const byNs = Math.max(0, fromNs - busyNs - MAX_PAUSE_NS);
    busyNs = Math.max(busyNs, untilNs);
    return { fromNs, byNs };
  });
  return retimed(data, (ns) => cuts.reduce((left, { fromNs, byNs }) => (fromNs <= ns ? left - byNs : left), ns));
};

const rounder =
  (unitNs: number): Change =>
  (data) => {
    const round = (ns: number): number => Math.round(ns / unitNs) * unitNs;
    const lasting = (fault: Fields, lengthNs = timeOf(fault["for"])): Fields =>
      lengthNs === undefined || lengthNs <= unitNs ? fault : { ...fault, for: timeText(round(lengthNs)) };
    return eachFault((fault) => lasting(fault))(retimed(data, round));
  };

/** Two clients' iterations can be equal, so calls that have one keep their clients. */
const fewerClients: Change = (data) => {
  const isNamed = /"c\d+"/.test(JSON.stringify([faultsOf(data), data.workload?.["at"], data["network"]]));
  if (isNamed || hasPins(data) || typeof data.workload?.["clients"] === "object") return data;
  const used = [...new Set(callsOf(data).map(({ client }) => String(client)))];
  const call = (one: Fields): Fields => ({ ...one, client: `c${used.indexOf(String(one["client"])) + 1}` });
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
  (data) =>
    faultsOf(data).length > 2 ? data : eachFault((one) => (one["when"] ? without(one, "between") : one))(data),
];

export async function polish({ search }: Bench, fitted: Change, maxAttempts = Infinity): Promise<void> {
  const lastAttempt = search.attempts + maxAttempts;
  const applying = (some: readonly Change[]): ScenarioData => {
    const changed = some.reduce((data, change) => change(data), search.data);
    return JSON.stringify(changed) === JSON.stringify(search.data) ? search.data : fitted(changed);
  };
  const tries = async (some: readonly Change[], next: readonly Change[]): Promise<void> => {
    if (search.attempts >= lastAttempt) return;
    search.prefetch(() => [some, next].map(applying));
    if (some.length === 0 || (await search.accepts(applying(some))) || some.length === 1) return;
    const useful = some.filter((change) => applying([change]) !== search.data || change === fewerClients);
    const halves = [useful.slice(0, useful.length >> 1), useful.slice(useful.length >> 1)] as const;
    await tries(halves[0], halves[1]);
    await tries(halves[1], []);
  };
  await tries(changes, []);
  await search.accepts(applying([rounder(MS)]));
}
