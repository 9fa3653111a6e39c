/**
 * Checks that a Raft cluster settles after the faults, from the state that its instances report. It has not settled if
 * it keeps electing, ends without a leader, or an instance keeps installing snapshots.
 *
 * A loop is a series of elections or installs in the fault-free period, such as five new leaders. It is certain if a
 * correct cluster could not show it, and only then fails the run. Other loops are warnings.
 *
 * A `Report` is one update of an instance's state, such as its role, term or commit index.
 */
import { countOf, formatDuration, formatInstant } from "../../explain/index.ts";
import { seconds } from "../../kernel/time.ts";
import type { ExpectationResult, UncheckedHarm } from "../../result/result.ts";
import type { ServiceConfig } from "../../scenario/services/config.ts";
import { SETTLES } from "../../scenario/services/state.ts";
import type { ServicesFacts } from "../verdict/facts.ts";
import { electionsIn, installsIn, reportsOf, rises, type Report } from "./reports.ts";

/** Loops are counted from this long after the last fault, action or restart. */
const GRACE_NS = seconds(2);
/** A cluster has settled if the run ends with this long under one leader. */
const STABLE_NS = seconds(1);
/** The fewest repeats that make a loop. */
const REPEATS = 5;
/** The failed elections that make a loop certain. Five split votes in a row are rare, but a hunt has many runs. */
const FAILED_ELECTIONS = 10;
/** This long without a leader fails the run: ten of etcd's election timeouts. Half as long is a warning. */
const LEADERLESS_NS = seconds(10);
/** The last repeat must come after this share of the fault-free period. */
const LATE_SHARE = 0.75;
/** A test that changes leaders on purpose sets its own limit on one of these. */
const ELECTION_METRICS = ["leader.changes", "elections.started"];

interface Loop {
  readonly name: "elections" | "snapshots";
  /** For the message: "kv kept electing", and what is counted, such as "new leader". */
  readonly claim: string;
  readonly noun: string;
  readonly repeats: readonly Report[];
  /** False if a correct cluster could do the same. */
  readonly isCertain: boolean;
  /** No fault can explain the loop. It then counts even if it ends long before the run does. */
  readonly isUnprovoked?: boolean;
}

/**
 * When connections should have recovered from all faults. TCP and most clients double their retry delays, so a
 * connection can stay silent after a fault for as long as the fault lasted.
 */
function reconnectedNs({ faults }: ServicesFacts): number {
  // The end of a fault, plus its duration.
  const endsNs = faults.map(({ did: tookEffect, fromNs, untilNs }) =>
    tookEffect ? 2 * (untilNs ?? fromNs) - fromNs : 0,
  );
  return Math.max(0, ...endsNs);
}

const upSinceNs = ({ lifetimes, scenario }: ServicesFacts, node: string): number =>
  lifetimes.upSinceNs(scenario.world.nodes.indexOf(node));

/** The last role that each instance reported in its current boot, or undefined. */
function lastRoles(run: ServicesFacts, instances: readonly string[]): unknown[] {
  const reports = reportsOf(run, instances);
  return instances.map(
    (node) => reports.findLast((report) => report.node === node && report.atNs >= upSinceNs(run, node))?.state["role"],
  );
}

/** Whether the scenario has its own expectation on elections, which replaces this check of them. */
const limitsElections = ({ scenario }: ServicesFacts): boolean =>
  scenario.expect.some((expectation) => expectation.type === "metric" && ELECTION_METRICS.includes(expectation.metric));

/**
 * The series of won elections since `fromNs`, and that of failed ones if the cluster ends without a leader. A removed
 * member may campaign forever, which counts only if it deposes leaders or there is no leader.
 */
function electionLoops(run: ServicesFacts, { name, instances }: ServiceConfig, fromNs: number): Loop[] {
  if (limitsElections(run)) return [];
  const reports = reportsOf(run, instances);
  const electionLoop = (noun: string, repeats: readonly Report[], hasEnoughRepeats: boolean): Loop => {
    const isCertain = hasEnoughRepeats && (repeats.at(-1)?.atNs ?? 0) > reconnectedNs(run);
    return { name: "elections", claim: `${name} kept electing`, noun, repeats, isCertain };
  };

  const won = electionsIn(reports).filter(({ atNs }) => atNs >= fromNs);
  // Each new term after the last won election is a failed one.
  const failed = rises(reports, "term").filter(({ atNs }) => atNs > (won.at(-1)?.atNs ?? fromNs));
  // An instance without a role is down, which may leave no quorum, or does not report whether it leads.
  const isLeaderless = lastRoles(run, instances).every((role) => role !== undefined && role !== "leader");
  // The last `REPEATS` leaders were all elected after the connections should have recovered.
  const isUnprovoked = (won.at(-REPEATS)?.atNs ?? 0) > reconnectedNs(run);
  const loops: Loop[] = [{ ...electionLoop("new leader", won, true), isUnprovoked }];
  if (isLeaderless) loops.push(electionLoop("failed election", failed, failed.length >= FAILED_ELECTIONS));
  return loops;
}

/**
 * Under load, a slow follower may need one snapshot after another. So a loop is certain only if `REPEATS` consecutive
 * installs happen with no commit between them, or with no call if commits are not reported.
 */
function snapshotLoops(run: ServicesFacts, { instances }: ServiceConfig, fromNs: number): Loop[] {
  const reports = reportsOf(run, instances);
  const commits = rises(reports, "commit").map(({ atNs }) => ({ fromNs: atNs, untilNs: atNs }));
  const load = commits.length > 0 ? commits : run.calls.all;
  const isIdle = (first: Report, last: Report): boolean =>
    !load.some((period) => period.fromNs <= last.atNs && first.atNs <= period.untilNs);

  const installs = installsIn(reports).filter(({ atNs }) => atNs >= fromNs);
  return instances.map((node) => {
    const repeats = installs.filter((install) => install.node === node);
    const isCertain = repeats.slice(REPEATS - 1).some((last, at) => isIdle(repeats[at] as Report, last));
    return { name: "snapshots", claim: `${node} kept installing snapshots`, noun: "time", repeats, isCertain };
  });
}

/** The start of the period in which loops count: after the last fault, boot and first report, plus a grace period. */
function faultFreeSinceNs(run: ServicesFacts, { instances }: ServiceConfig): number {
  const bootsNs = instances.map((node) => upSinceNs(run, node)).filter(Number.isFinite);
  return Math.max(run.calls.lastFaultEndNs, run.notesOf("state")[0]?.atNs ?? 0, ...bootsNs) + GRACE_NS;
}

/**
 * The services that end without a leader. With pre-vote, a failed election does not raise the term, so `electionLoops`
 * would miss them.
 */
function leaderlessEnds(run: ServicesFacts): { text: string; isCertain: boolean; last: Report }[] {
  if (limitsElections(run)) return [];
  return run.services.flatMap((service) => {
    const roles = lastRoles(run, service.instances);
    const reports = reportsOf(run, service.instances);
    const elects = electionsIn(reports).length > 0 || roles.some((role) => String(role).endsWith("candidate"));
    if (!elects || roles.some((role) => role === undefined || role === "leader")) return [];

    const { nowNs } = run.lifetimes;
    const steppedDown = reports.findLast(({ changes }) => changes.includes("steppedDown"));
    const fromNs = Math.max(faultFreeSinceNs(run, service), reconnectedNs(run), steppedDown?.atNs ?? 0);
    if (nowNs - fromNs < LEADERLESS_NS / 2) return [];

    const period = `from ${formatInstant(fromNs)} to the end of the run (${formatInstant(nowNs)})`;
    const text = `${service.name} had no leader ${period}, although every instance was up and no fault was active`;
    return [{ text, isCertain: nowNs - fromNs >= LEADERLESS_NS, last: reports.at(-1) as Report }];
  });
}

/** The loops that are unprovoked, or that repeat often enough and continue until late in the run. */
function loopsIn(run: ServicesFacts): Loop[] {
  if (run.notesOf("state").length === 0) return [];
  return run.services.flatMap((service) => {
    const fromNs = faultFreeSinceNs(run, service);
    const lateNs = fromNs + LATE_SHARE * (run.lifetimes.nowNs - fromNs);
    const isPersistent = ({ repeats }: Loop): boolean =>
      repeats.length >= REPEATS && (repeats.at(-1) as Report).atNs >= lateNs;
    const loops = [...electionLoops(run, service, fromNs), ...snapshotLoops(run, service, fromNs)];
    return loops.filter((loop) => loop.isUnprovoked || isPersistent(loop));
  });
}

function textOf({ claim, noun, repeats }: Loop): string {
  const [from, to] = [0, -1].map((at) => formatInstant((repeats.at(at) as Report).atNs));
  return `${claim} while no fault was active: ${countOf(repeats.length, noun)} from ${from} to ${to}`;
}

/** Passes if the run ends with a stable leader. A run that ends during a fault or an election gets no result. */
function judgeStableEnd(run: ServicesFacts): ExpectationResult[] {
  const groups = run.services.filter(({ instances }) => reportsOf(run, instances).length > 0);
  const reports = run.notesOf("state");
  const changesNs = [electionsIn(reports), installsIn(reports)].map((changes) => changes.at(-1)?.atNs ?? 0);
  const quietNs = run.lifetimes.nowNs - Math.max(run.calls.lastFaultEndNs, ...changesNs);
  const isLed = groups.length > 0 && groups.every(({ instances }) => lastRoles(run, instances).includes("leader"));
  if (!isLed || quietNs < STABLE_NS) return [];

  const detail = `The leader stayed the same, and no snapshot was installed, in the last ${formatDuration(quietNs)}.`;
  return [{ name: SETTLES, verdict: "pass", detail, examined: { count: reports.length, noun: "report" } }];
}

/** Fails for a certain loop or leaderless end, and passes for a stable end. Otherwise there is no result. */
export function judgeSettling(run: ServicesFacts): ExpectationResult[] {
  if (!run.isComplete) return [];
  const loops = loopsIn(run);
  const loop = loops.find(({ isCertain }) => isCertain);
  const leaderless = leaderlessEnds(run).find(({ isCertain }) => isCertain);

  if (loop === undefined && leaderless !== undefined) {
    const { event, atNs } = leaderless.last;
    return [{ name: SETTLES, verdict: "fail", detail: `${leaderless.text}.`, symptom: "elections", event, atNs }];
  }
  if (loop === undefined) return loops.length === 0 ? judgeStableEnd(run) : [];

  const { event, atNs } = loop.repeats[REPEATS - 1] as Report;
  return [{ name: SETTLES, verdict: "fail", detail: `${textOf(loop)}.`, symptom: loop.name, event, atNs }];
}

/** The loops and leaderless ends as warnings, certain or not. A loop of elections replaces the leaderless ends. */
export function unsettledClusters(run: ServicesFacts): UncheckedHarm[] {
  const loops = loopsIn(run).map((loop) => ({ name: loop.name, text: textOf(loop) }));
  if (loops.some(({ name }) => name === "elections")) return loops;
  return [...loops, ...leaderlessEnds(run).map(({ text }) => ({ name: "elections", text }))];
}
