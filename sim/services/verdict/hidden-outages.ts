/** Parts of a system that are out of service while the test's calls succeed. Each of these qualifies a pass. */
import { countOf, formatDuration, formatInstant, listOf } from "../../explain/index.ts";
import type { RequestRecord } from "../../runtime/process.ts";
import type { UncheckedHarm } from "../../scenario/outcome/result.ts";
import type { ServicesFacts } from "./facts.ts";
import type { Link } from "./traffic.ts";
import { hangsAfterNs, WAIT } from "./waits.ts";

/** Fewer errors can all belong to one slow recovery. */
const MIN_ERRORS = 3;

/** By service, not by instance: a former leader may rightly refuse what it once served. */
function byEndpoint(run: ServicesFacts): Map<string, RequestRecord[]> {
  const groups = new Map<string, RequestRecord[]>();
  for (const request of run.notesOf("requests")[0]?.requests ?? []) {
    if (request.status === undefined) continue;
    const key = `\`${request.statements[0]}\` on ${run.serviceOf(request.to)?.name}`;
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)?.push(request);
  }
  return groups;
}

/** One successful call is a recovery, so reads or a health check can hide that writes still fail. */
export function failingEndpoints(run: ServicesFacts): UncheckedHarm[] {
  const { calls } = run;
  if (run.hasOperations || calls.firstFaultNs === Infinity) return [];
  // A circuit breaker may rightly stay open for a while.
  const limitNs = calls.lastFaultEndNs + Math.min(run.scenario.deployment?.recoversWithinNs ?? 0, WAIT.hopelessNs);
  for (const [endpoint, requests] of byEndpoint(run)) {
    const isServed = ({ status = 0 }: RequestRecord): boolean => status < 500;
    const errors = requests.slice(requests.findLastIndex(isServed) + 1);
    const late = errors.filter(({ sentNs }) => sentNs >= calls.lastFaultEndNs);
    // A request from just before the first fault may have met it.
    const early = requests.filter(({ sentNs }) => sentNs < calls.firstFaultNs - WAIT.hangNs);
    if (late.length < MIN_ERRORS || errors.length === requests.length || !early.every(isServed)) continue;
    const [first, last] = [errors[0], errors.at(-1)] as [RequestRecord, RequestRecord];
    if (last.sentNs < limitNs || !calls.isCalmAt(last.sentNs)) continue;
    const isBetween = (ns: number): boolean => (late[0] as RequestRecord).sentNs <= ns && ns < last.sentNs;
    if (!calls.all.some(({ outcome, fromNs }) => outcome === "ok" && isBetween(fromNs))) continue;
    const count = `all ${countOf(errors.length, "request")} since ${formatInstant(first.sentNs)}`;
    return [{ name: "endpoints", text: `${endpoint} returned errors such as ${last.status} to ${count}` }];
  }
  return [];
}

/** A wrong port, behind a fallback or an ignored error. Peers of one service may probe ports that are rarely open. */
function unreachedServices({ traffic: { links }, serviceOf, calls }: ServicesFacts): UncheckedHarm[] {
  for (const { from, to, refusalsNs } of links) {
    const [client, server] = [serviceOf(from), serviceOf(to)];
    if (client === undefined || server === undefined || client === server) continue;
    if (refusalsNs.filter((ns) => calls.isCalmAt(ns)).length < WAIT.calls) continue;
    const isSame = (one: Link): boolean => serviceOf(one.from) === client && serviceOf(one.to) === server;
    if (!links.some((one) => isSame(one) && one.acceptedNs !== undefined))
      return [{ name: "connections", text: `${server.name} refused every connection from ${client.name}` }];
  }
  return [];
}

/** The instances that accepted connections before their last restart, and none after it. */
function unusedSinceRestart({ scenario, traffic: { links }, lifetimes }: ServicesFacts) {
  return scenario.world.nodes.flatMap((node, index) => {
    const bootNs = lifetimes.upSinceNs(index);
    const accepted = links.flatMap(({ to, acceptedNs }) => (to === node ? (acceptedNs ?? []) : []));
    return bootNs !== Infinity && accepted.length > 0 && accepted.every((ns) => ns < bootNs) ? { node, bootNs } : [];
  });
}

/** A standby may listen only once it leads, so one listening instance is enough. */
function stuckRestarts(run: ServicesFacts): UncheckedHarm[] {
  const closed = run.notesOf("notListening");
  const startupNs = run.notesOf("passed").find(({ stage }) => stage === "setup")?.atNs ?? 0;
  for (const { node, bootNs } of unusedSinceRestart(run)) {
    if (!run.serviceOf(node)?.instances.every((one) => closed.some((note) => note.node === one))) continue;
    const endNs = closed[0]?.atNs ?? 0;
    if (endNs - Math.max(bootNs, run.calls.lastFaultEndNs) <= hangsAfterNs(startupNs)) continue;
    const text = `${node} was still not listening ${formatDuration(endNs - bootNs)} after its restart`;
    return [{ name: "listening", text }];
  }
  return [];
}

export const hiddenOutages = (run: ServicesFacts): UncheckedHarm[] => [
  ...unreachedServices(run),
  ...stuckRestarts(run),
];

/** Clients keep their connections to the other instances. A sound instance looks the same, so this is only a note. */
export function untestedRestarts(run: ServicesFacts): string[] {
  const nodes = unusedSinceRestart(run)
    .map(({ node }) => node)
    .filter((node) => run.serviceOf(node)?.instances.length !== 1);
  const text = `nothing connected to ${listOf(nodes)} after the last restart, so that recovery was not tested`;
  return nodes.length === 0 || !run.waitsForRecovery ? [] : [text];
}
