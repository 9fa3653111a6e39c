/**
 * Parts of a system that are out of service while the test's calls succeed: a service that refuses connections, one
 * that does not respond, an instance that no longer listens, or a program that keeps logging such errors. Each of
 * these is reported beside a pass, as an `UncheckedHarm`.
 *
 * A link is the traffic from one machine to another. `settledNs` is when everything should have recovered from the last
 * fault, and `isCalmAt` is true while no fault is active or has just ended. `WAIT.calls` is the number of failures that
 * shows that a service has stopped.
 */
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

/** An instance that keeps logging `MISCONFIGURED` lines until the end of the workload. */
export function loggedOutages(run: ServicesFacts): UncheckedHarm[] {
  const { complaints, calls, serviceOf, settledNs } = run;
  const lastCallNs = calls.all.at(-1)?.fromNs ?? run.lifetimes.nowNs;
  const mustLastUntilNs = Math.max(settledNs, lastCallNs - WAIT.hangNs);
  const calmLines = complaints.filter(({ node, atNs }) => serviceOf(node) && atNs >= settledNs && calls.isCalmAt(atNs));
  const last = calmLines.at(-1);
  if (last === undefined || last.atNs < mustLastUntilNs) return [];

  // The lines of one interval of `WAIT.longNs` count as one.
  const linesOfNode = calmLines.filter(({ node }) => node === last.node);
  const intervals = new Set(linesOfNode.map(({ atNs }) => Math.floor(atNs / WAIT.longNs)));
  if (intervals.size < WAIT.calls) return [];

  // Refusals are expected if a node that was contacted does not listen, such as a standby.
  const wasContacted = (node: string): boolean =>
    run.traffic.links.some((link) => link.to === node && link.openedNs !== Infinity);
  if (run.notesOf("notListening").some(({ node }) => wasContacted(node))) return [];

  const line = summaryOf({ message: last.text.trim(), stack: "" });
  return [{ name: "connections", text: `${last.node} kept logging \`${line}\` while no fault was active` }];
}

/**
 * A service that refuses every connection from another, as with a wrong port behind a fallback or an ignored error.
 * Peers of one service do not count, since they may probe ports that are rarely open.
 */
function unreachedServices(run: ServicesFacts): UncheckedHarm[] {
  const { serviceOf, calls } = run;
  const { links } = run.traffic;
  for (const { from, to, refusalsNs } of links) {
    const client = serviceOf(from);
    const server = serviceOf(to);
    if (client === undefined || server === undefined || client === server) continue;
    if (refusalsNs.filter((ns) => calls.isCalmAt(ns)).length < WAIT.calls) continue;

    const toServer = links.filter((link) => serviceOf(link.from) === client && serviceOf(link.to) === server);
    if (toServer.every(({ acceptedNs }) => acceptedNs === undefined)) {
      return [{ name: "connections", text: `${server.name} refused every connection from ${client.name}` }];
    }

    // The service did accept connections once. Report it only if it has shown no sign of life since the first refusal.
    const firstNs = refusalsNs[0] ?? 0;
    const lastNs = refusalsNs.at(-1) ?? 0;
    const isFromServer = (link: Link): boolean => serviceOf(link.from) === server && serviceOf(link.to) === client;
    const hasSentSince = links.some((link) => isFromServer(link) && link.lastNs > firstNs);
    const hasAcceptedSince = toServer.some(({ acceptedNs = 0 }) => acceptedNs > firstNs);
    if (hasSentSince || hasAcceptedSince) continue;

    // A closed port has its own report.
    const isClosed = run.notesOf("notListening").some(({ node }) => node === to);
    if (isClosed || run.isCluster || lastNs < run.settledNs) continue;

    const text = `${server.name} has refused every connection from ${client.name} since ${formatInstant(firstNs)}`;
    return [{ name: "connections", text }];
  }
  return [];
}

/**
 * A service that hangs, which its client's timeout hides from the test. Only kinds of request that it used to answer
 * count, because a notification or a long poll may never get a reply.
 */
function silentServices(run: ServicesFacts): UncheckedHarm[] {
  const { requests, serviceOf, traffic, calls, lifetimes } = run;
  const isOverdue = (sentNs: number): boolean => sentNs < lifetimes.nowNs - WAIT.hangNs;
  const open = requests.filter(({ isAnswered, from, sentNs }) => !isAnswered && serviceOf(from) && isOverdue(sentNs));

  for (const node of new Set(open.map(({ to }) => to))) {
    const lastNs = Math.max(0, ...traffic.links.flatMap((link) => (link.from === node ? link.lastNs : [])));
    const served = new Set(
      requests.flatMap((request) => (request.to === node && request.isAnswered ? request.statements : [])),
    );
    // Requests since it last sent anything, of kinds that it used to answer.
    const unanswered = open.filter(
      ({ to, sentNs, statements }) => to === node && sentNs > lastNs && served.has(statements[0] ?? ""),
    );
    const late = unanswered.filter(({ sentNs }) => sentNs >= run.settledNs && calls.isCalmAt(sentNs));
    if (late.length < MIN_FAILURES || serviceOf(node)?.instances.length !== 1) continue;

    const text = `${node} has responded to none of its ${countOf(unanswered.length, "request")} since ${formatInstant(unanswered[0]?.sentNs ?? 0)}`;
    return [{ name: "connections", text }];
  }
  return [];
}

/** The instances that accepted connections before their last restart, and none after it. */
function unusedSinceRestart({ scenario, traffic: { links }, lifetimes }: ServicesFacts) {
  return scenario.world.nodes.flatMap((node, index) => {
    const bootNs = lifetimes.upSinceNs(index);
    const accepted = links.flatMap(({ to, acceptedNs }) => (to === node ? (acceptedNs ?? []) : []));
    const isUnused = accepted.length > 0 && accepted.every((ns) => ns < bootNs);
    return bootNs !== Infinity && isUnused ? { node, bootNs } : [];
  });
}

/**
 * An instance that runs but has no open port at the end, long after its boot and the last fault. It is reported if:
 *
 * - no instance of its service listens, and it accepted connections before its last restart;
 * - others listen, and it cannot be a standby or follower (`mayFollow`), which may listen only once it leads; or
 * - all instances of its service listened when the test began (`haveAllListened`).
 *
 * The last two do not apply to a cluster.
 */
function closedInstances(run: ServicesFacts): UncheckedHarm[] {
  const { traffic, lifetimes } = run;
  const closed = run.notesOf("notListening");
  const startupNs = run.notesOf("passed").find(({ stage }) => stage === "setup")?.atNs ?? 0;
  for (const { node, atNs, haveAllListened } of closed) {
    const instances = run.serviceOf(node)?.instances ?? [];
    const bootNs = lifetimes.upSinceNs(traffic.names.indexOf(node));
    if (atNs - Math.max(bootNs, run.calls.lastFaultEndNs) <= hangsAfterNs(startupNs)) continue;

    const areAllClosed = instances.every((instance) => closed.some((note) => note.node === instance));
    const isStuck = areAllClosed
      ? unusedSinceRestart(run).some((unused) => unused.node === node)
      : !run.isCluster && !mayFollow(node, run);
    const shouldListen = isStuck || (!run.isCluster && haveAllListened);
    if (!shouldListen) continue;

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

/**
 * A note on instances that got no connection after their restart. This is no finding, because a healthy instance looks
 * the same when clients keep their connections to the others.
 */
export function untestedRestarts(run: ServicesFacts): string[] {
  const nodes = unusedSinceRestart(run)
    .map(({ node }) => node)
    .filter((node) => run.serviceOf(node)?.instances.length !== 1);
  const text = `nothing connected to ${listOf(nodes)} after the last restart, so that recovery was not tested`;
  return nodes.length === 0 || !run.waitsForRecovery ? [] : [text];
}
