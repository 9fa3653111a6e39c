/**
 * Requests that keep failing while the test's calls succeed, behind a retry, a fallback or an ignored error. It
 * reports an endpoint that never worked or has stopped working, and an instance that fails what the others serve.
 * Most conditions here rule out errors that a sound system also has: those that the test provokes, a follower's
 * refusals, and flakiness.
 *
 * An endpoint is one statement from one service to another, such as `POST /charges` from `api` to `payments`. A finding
 * (`UncheckedHarm`) is reported beside a pass. `serviceOf` is undefined for a machine of the test, and `isCalmAt` is
 * true at a time when no fault is active, and none has just ended.
 */
import { countOf, formatInstant } from "../../explain/index.ts";
import type { RequestRecord } from "../../runtime/process.ts";
import type { UncheckedHarm } from "../../result/result.ts";
import { summaryOf } from "./error-summary.ts";
import type { ServicesFacts } from "./facts.ts";
import { MIN_FAILURES } from "./test-calls.ts";
import { WAIT } from "./waits.ts";

const DENIED = /^(NOAUTH|NOPERM|WRONGPASS|UNAUTHENTICATED|PERMISSION_DENIED)\b|(permission|command) denied/i;
/** The errors of Redis, gRPC and SQL that no data explains, unlike a duplicate key or a failed serialization. */
const UNUSABLE = [
  DENIED,
  /^(NOGROUP|NOSCRIPT|WRONGTYPE|READONLY|MISCONF|OOM|ERR wrong number|UNIMPLEMENTED)\b/,
  /does(n't| not) exist|unknown column|syntax|read-only|transaction is aborted/i,
];

const isLookupOrDelete = ({ statements }: RequestRecord): boolean =>
  /^(GET|HEAD|OPTIONS|DELETE) /.test(statements[0] ?? "");
const isServerError = ({ status = 0, error }: RequestRecord): boolean =>
  status >= 500 || (error !== undefined && UNUSABLE.some((pattern) => pattern.test(error)));
/** Whether a 4xx status means that the request itself is wrong. A 409, a 429, or a 404 for a lookup, is ordinary. */
function isRejected(request: RequestRecord): boolean {
  if (request.status === 404) return !isLookupOrDelete(request);
  return [400, 401, 403, 405, 415, 422].includes(request.status ?? 0);
}

const errorOf = ({ status, error = "" }: RequestRecord) => status ?? `\`${summaryOf({ message: error, stack: "" })}\``;

/**
 * Groups the requests by sending service, receiving service and statement. It does not group by instance, because a
 * former leader may rightly refuse what it once served.
 */
function byEndpoint({ requests, serviceOf }: ServicesFacts): RequestRecord[][] {
  const groups = new Map<string, RequestRecord[]>();
  for (const request of requests.filter(({ isReplyRead }) => isReplyRead)) {
    const key = `${serviceOf(request.from)?.name} ${serviceOf(request.to)?.name} ${request.statements[0]}`;
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)?.push(request);
  }
  return [...groups.values()];
}

/**
 * Whether the error may be normal. There are three such cases:
 *
 * - It is a 503 from what may be a follower. A load balancer finds the leader that way.
 * - It is between instances of one service.
 * - The test got an error too, in the same call, or with the same status within 2 s. The test may have provoked it.
 */
function mayBeIntended(request: RequestRecord, run: ServicesFacts): boolean {
  const { status, operation, sentNs, from, to } = request;
  const isPassedOn = (other: RequestRecord): boolean => {
    const isErrorForTest = (other.status ?? 0) >= 400 && run.serviceOf(other.from) === undefined;
    if (!isErrorForTest) return false;
    if (operation >= 0 && other.operation === operation) return true;
    return other.status === status && Math.abs(other.sentNs - sentNs) < WAIT.hangNs;
  };

  const isLeaderProbe = status === 503 && isLookupOrDelete(request) && mayFollow(to, run);
  const isBetweenPeers = run.serviceOf(from) === run.serviceOf(to);
  return isLeaderProbe || isBetweenPeers || run.requests.some(isPassedOn);
}

/**
 * Whether a shell script of the test got an error that it cannot have meant. This matters because `redis-cli` and
 * `psql -f` exit with 0 after an error. "Permission denied" may be meant, if the same server served another request.
 */
function isUnwantedByScript(request: RequestRecord, { requests }: ServicesFacts): boolean {
  const { status, error, from, to } = request;
  if (error === undefined) return status === 500;
  if (!isServerError(request)) return false;

  const isServed = (other: RequestRecord) =>
    other.from === from && other.to === to && other.isReplyRead && !other.error;
  const mayTestAccess = DENIED.test(error) && requests.some(isServed);
  return !mayTestAccess;
}

/** Whether all requests to an endpoint failed, enough of them while no fault was active. */
function hasNeverWorked(requests: readonly RequestRecord[], run: ServicesFacts): boolean {
  const isOfTest = run.serviceOf(requests[0]?.from ?? "") === undefined;
  const isError = (request: RequestRecord): boolean =>
    isOfTest ? isUnwantedByScript(request, run) : isServerError(request) || isRejected(request);
  if (!requests.every(isError)) return false;

  // A test with assertions or a runner may expect the error. A script's exit code often just ignores it.
  const commands = run.notesOf("commandEnded");
  const mayExpectError = commands.length === 0 || commands.some((command) => command.tests || command.hasSummary);
  if (isOfTest && mayExpectError) return false;
  return requests.filter(({ sentNs }) => run.calls.isCalmAt(sentNs)).length >= MIN_FAILURES;
}

/**
 * The unbroken series of errors that ends an endpoint's requests, if the endpoint worked before. Empty if it is flaky,
 * if the series is too short, or if no call of the test succeeded meanwhile.
 */
function lastingErrors(requests: readonly RequestRecord[], run: ServicesFacts): RequestRecord[] {
  const { calls, scenario } = run;
  // A service that has lost its session is refused from then on.
  const hasFailed = (request: RequestRecord): boolean => isServerError(request) || request.status === 401;
  const errors = requests.slice(requests.findLastIndex((request) => !hasFailed(request)) + 1);
  const [first] = errors;
  const lastNs = errors.at(-1)?.sentNs ?? 0;
  if (first === undefined || errors.length === requests.length) return [];

  // A request from just before the first fault may have met it.
  const isBeforeFaults = ({ sentNs }: RequestRecord): boolean => sentNs < calls.firstFaultNs - WAIT.hangNs;
  const isFlaky = requests.slice(0, -errors.length).some((request) => isBeforeFaults(request) && hasFailed(request));
  // Without a fault, the test's own errors are for the test to judge.
  if (isFlaky || (isBeforeFaults(first) && run.serviceOf(first.from) === undefined)) return [];

  // A circuit breaker may rightly stay open for a while.
  const allowedNs = Math.min(scenario.deployment?.recoversWithinNs ?? 0, WAIT.hopelessNs);
  const limitNs = isBeforeFaults(first) ? first.sentNs + WAIT.hangNs : calls.lastFaultEndNs + allowedNs;
  const counted = errors.filter((request) => isBeforeFaults(request) || request.sentNs >= calls.lastFaultEndNs);
  if (counted.length < MIN_FAILURES || lastNs < limitNs) return [];

  const firstNs = counted[0]?.sentNs ?? 0;
  const didCallsSucceed = calls.all.some(
    ({ outcome, fromNs }) => outcome === "ok" && firstNs <= fromNs && fromNs < lastNs,
  );
  return didCallsSucceed && calls.isCalmAt(lastNs) ? errors : [];
}

/** Reports the first failing endpoint. One successful call is a recovery, so reads can hide that writes still fail. */
export function failingEndpoints(run: ServicesFacts): UncheckedHarm[] {
  for (const requests of run.hasOperations ? [] : byEndpoint(run)) {
    const errors = hasNeverWorked(requests, run) ? requests : lastingErrors(requests, run);
    const [first] = errors;
    const last = errors.at(-1);
    if (first === undefined || last === undefined) continue;
    const client = run.serviceOf(last.from)?.name;
    if (client && errors.slice(-MIN_FAILURES).every((request) => mayBeIntended(request, run))) continue;

    const endpoint = `\`${last.statements[0]}\` on ${run.serviceOf(last.to)?.name}`;
    const count = `all ${countOf(errors.length, "request")}${client ? ` from ${client}` : ""}`;
    const text = `${endpoint} returned errors such as ${errorOf(last)} to ${count} since ${formatInstant(first.sentNs)}`;
    return [{ name: "endpoints", text }];
  }
  return [];
}

/**
 * Whether the node may be a follower, which rightly refuses requests. A follower must talk to another machine to learn
 * its role, so a node that never does is none.
 */
export function mayFollow(node: string, { traffic, requests, serviceOf, calls }: ServicesFacts): boolean {
  const early = requests.filter((request) => request.status && request.sentNs < calls.firstFaultNs);
  const toService = early.filter(({ to }) => serviceOf(to) === serviceOf(node));
  // If several instances served requests without errors before any fault, none is special.
  const areInterchangeable = new Set(toService.map(({ to }) => to)).size > 1 && !toService.some(isServerError);
  const talksToOthers = traffic.links.some(
    ({ from, to, openedNs }) => from === node && (openedNs !== Infinity || serviceOf(to) === serviceOf(node)),
  );
  return talksToOthers && !areInterchangeable;
}

/** An instance that fails the HTTP requests which the other instances of its service still serve. */
export function failingInstances(run: ServicesFacts): UncheckedHarm[] {
  const { requests, calls, lifetimes } = run;
  const isServed = ({ status = 500 }: RequestRecord): boolean => status < 500;
  const lastServedNs = (list: readonly RequestRecord[]) =>
    new Map(list.filter(isServed).map(({ statements, sentNs }) => [statements[0], sentNs]));

  for (const { instances } of run.services.filter((service) => service.instances.length > 1 && !run.isCluster)) {
    // The HTTP requests that got a response, and those that have waited too long for one.
    const isOverdue = ({ isAnswered, sentNs }: RequestRecord): boolean =>
      !isAnswered && sentNs < lifetimes.nowNs - WAIT.hangNs;
    const due = requests.filter((request) => request.status || isOverdue(request));

    for (const node of instances) {
      const toNode = due.filter(({ to }) => to === node);
      const toOthers = due.filter(({ to }) => to !== node && instances.includes(to));

      // Each endpoint is compared by itself, because the instance's health check may still pass.
      const nodeServedNs = lastServedNs(toNode);
      const othersServedNs = lastServedNs(toOthers);
      const failed = toNode.filter(({ statements: [statement], sentNs }) => {
        const isAfterLastSuccess = (nodeServedNs.get(statement) ?? 0) < sentNs;
        const failsAlone = isAfterLastSuccess && sentNs < (othersServedNs.get(statement) ?? 0);
        return failsAlone && sentNs >= calls.lastFaultEndNs && calls.isCalmAt(sentNs);
      });
      const last = failed.at(-1);
      // `settledNs` is when the faults had ended.
      if (!last || failed.length < MIN_FAILURES || last.sentNs < run.settledNs) continue;

      // An endpoint that fails now and then can do so three times in a row.
      const isFlaky = toOthers.some((request) => !isServed(request) && calls.isCalmAt(request.sentNs));
      if (isFlaky) continue;
      if (last.status === 503 && mayFollow(node, run)) continue;

      const what = last.status === undefined ? "did not respond" : `returned ${last.status}`;
      const text = `${node} ${what} to its last requests for \`${last.statements[0]}\`, unlike the other instances`;
      return [{ name: "instances", text }];
    }
  }
  return [];
}
