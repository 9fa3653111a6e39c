/** Parts of a system that are out of service while the test's calls succeed. Each of these qualifies a pass. */
import { countOf, formatDuration, formatInstant, listOf } from "../../explain/index.ts";
import type { UncheckedHarm } from "../../result/result.ts";
import type { ServicesFacts } from "./facts.ts";
import type { Link } from "./traffic.ts";
import { hangsAfterNs, WAIT } from "./waits.ts";
import { mayFollow } from "./failing-requests.ts";
import { summaryOf } from "./error-summary.ts";
import { MIN_FAILURES } from "./test-calls.ts";

/** Failures that leave no request on the network, such as a connection to `localhost` in place of a service. */
export const MISCONFIGURED =
  /connection refused|ECONNREFUSED|authentication failed|no such (table|column)|(database|role) "\S+" does not exist|read-only file system|too many (open files|clients)/i;

/** Only if they go on to the end of the workload. */
export function loggedOutages(run: ServicesFacts): UncheckedHarm[] {
  const { complaints, calls, serviceOf, settledNs } = run;
  const lastNs = Math.max(settledNs, (calls.all.at(-1)?.fromNs ?? run.lifetimes.nowNs) - WAIT.hangNs);
  const own = complaints.filter(({ node, atNs }) => serviceOf(node) && atNs >= settledNs && calls.isCalmAt(atNs));
  const last = own.at(-1);
  const times = new Set(
    own.filter(({ node }) => node === last?.node).map(({ atNs }) => Math.floor(atNs / WAIT.longNs)),
  );
  // A standby, or an instance that may not restart, explains refusals.
  const isOtherDown = run
    .notesOf("notListening")
    .some(({ node }) => run.traffic.links.some((one) => one.to === node && one.openedNs !== Infinity));
  if (last === undefined || last.atNs < lastNs || times.size < WAIT.calls || isOtherDown) return [];
  const line = summaryOf({ message: last.text.trim(), stack: "" });
  return [{ name: "connections", text: `${last.node} kept logging \`${line}\` while no fault was active` }];
}

/** A wrong port, behind a fallback or an ignored error. Peers of one service may probe ports that are rarely open. */
function unreachedServices(run: ServicesFacts): UncheckedHarm[] {
  const [{ serviceOf, calls }, { links }] = [run, run.traffic];
  for (const { from, to, refusalsNs } of links) {
    const [client, server] = [serviceOf(from), serviceOf(to)];
    if (client === undefined || server === undefined || client === server) continue;
    if (refusalsNs.filter((ns) => calls.isCalmAt(ns)).length < WAIT.calls) continue;
    const isSame = (one: Link): boolean => serviceOf(one.from) === client && serviceOf(one.to) === server;
    if (!links.some((one) => isSame(one) && one.acceptedNs !== undefined))
      return [{ name: "connections", text: `${server.name} refused every connection from ${client.name}` }];
    const [firstNs = 0, lastNs = 0] = [refusalsNs[0], refusalsNs.at(-1)];
    const isBack = (one: Link): boolean => serviceOf(one.from) === server && serviceOf(one.to) === client;
    const hasReplied = links.some(
      (one) => (isBack(one) && one.lastNs > firstNs) || (isSame(one) && (one.acceptedNs ?? 0) > firstNs),
    );
    // A closed port has its own report.
    const isClosed = run.notesOf("notListening").some(({ node }) => node === to);
    if (hasReplied || isClosed || run.isCluster || lastNs < run.settledNs) continue;
    const text = `${server.name} has refused every connection from ${client.name} since ${formatInstant(firstNs)}`;
    return [{ name: "connections", text }];
  }
  return [];
}

/** A service that hangs, behind its client's timeout. A notification or a long poll may have no reply in any case. */
function silentServices(run: ServicesFacts): UncheckedHarm[] {
  const { requests, serviceOf, traffic, calls, lifetimes } = run;
  const open = requests.filter(
    (one) => !one.isAnswered && serviceOf(one.from) && one.sentNs < lifetimes.nowNs - WAIT.hangNs,
  );
  for (const node of new Set(open.map(({ to }) => to))) {
    const lastNs = Math.max(0, ...traffic.links.flatMap((one) => (one.from === node ? one.lastNs : [])));
    const served = new Set(requests.flatMap((one) => (one.to === node && one.isAnswered ? one.statements : [])));
    const own = open.filter(
      ({ to, sentNs, statements }) => to === node && sentNs > lastNs && served.has(statements[0] ?? ""),
    );
    const late = own.filter(({ sentNs }) => sentNs >= run.settledNs && calls.isCalmAt(sentNs));
    if (late.length < MIN_FAILURES || serviceOf(node)?.instances.length !== 1) continue;
    const text = `${node} has responded to none of its ${countOf(own.length, "request")} since ${formatInstant(own[0]?.sentNs ?? 0)}`;
    return [{ name: "connections", text }];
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

/** A standby may listen only once it leads, so then one listening instance is enough. */
function closedInstances(run: ServicesFacts): UncheckedHarm[] {
  const [{ traffic, lifetimes }, closed] = [run, run.notesOf("notListening")];
  const startupNs = run.notesOf("passed").find(({ stage }) => stage === "setup")?.atNs ?? 0;
  for (const { node, atNs, haveAllListened } of closed) {
    const [instances, bootNs] = [
      run.serviceOf(node)?.instances ?? [],
      lifetimes.upSinceNs(traffic.names.indexOf(node)),
    ];
    if (atNs - Math.max(bootNs, run.calls.lastFaultEndNs) <= hangsAfterNs(startupNs)) continue;
    const isStuck = instances.every((one) => closed.some((note) => note.node === one))
      ? unusedSinceRestart(run).some((one) => one.node === node)
      : !run.isCluster && !mayFollow(node, run);
    if (!isStuck && (run.isCluster || !haveAllListened)) continue;
    const text =
      bootNs > startupNs
        ? `${node} was still not listening ${formatDuration(atNs - bootNs)} after its restart`
        : `${node} was running but not listening when the run ended`;
    return [{ name: "listening", text }];
  }
  return [];
}

export const hiddenOutages = (run: ServicesFacts): UncheckedHarm[] => [
  ...unreachedServices(run),
  ...silentServices(run),
  ...closedInstances(run),
];

/** Clients keep their connections to the other instances. A sound instance looks the same, so this is only a note. */
export function untestedRestarts(run: ServicesFacts): string[] {
  const nodes = unusedSinceRestart(run)
    .map(({ node }) => node)
    .filter((node) => run.serviceOf(node)?.instances.length !== 1);
  const text = `nothing connected to ${listOf(nodes)} after the last restart, so that recovery was not tested`;
  return nodes.length === 0 || !run.waitsForRecovery ? [] : [text];
}
