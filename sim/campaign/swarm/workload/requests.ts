/**
 * Where the clients of a generated run send their requests, and how soon they send them again: the workload's `target`,
 * `timeout`, `retry` and `hedge`. Delays are in timescales, the time that the protocol takes to react to a fault.
 */
import { isProgram } from "../../../runtime/program.ts";
import type { Dice } from "../../../scenario/random/dice.ts";
import type { RunContext } from "../context.ts";
import { compact, time, type Fields } from "../data.ts";
import { factor, weighted, type Factor } from "../design.ts";
import { hasEpisodes } from "../episodes.ts";
import type { RunKind } from "../run-kinds.ts";
import { excludes } from "../../../scenario/contract/assumptions.ts";

const TARGET = factor("target", [undefined, "any", "any", "sticky"]);
const TARGET_WITH_LEADER = factor("target", [...TARGET.values, "leader"]);
/** A burst must reach several nodes. */
const TARGET_OF_BURSTS = factor("target", [undefined, "any", "any", "any"]);

interface RetryFactors {
  readonly policy: Factor<string>;
  readonly after: Factor<number>;
}

const RETRIES_WITH_LEADER: RetryFactors = {
  policy: factor("retry", ["never", "hedge", ...weighted([["retry", 5]])]),
  after: factor("retry after", [0.15, 0.3, 0.6]),
};
/** Without a leader, an early retry competes with the attempt before it. A cluster may then complete nothing, at great cost. */
const RETRIES_WITHOUT_LEADER: RetryFactors = {
  policy: factor("retry", ["never", "never", "hedge", ...weighted([["retry", 6]])]),
  after: factor("retry after", [0.15, 0.6, 0.6, 1, 1]),
};

const USUAL_TIMEOUT = 3;
/** With the long timeout, a client still retries after several changes of leader. */
const TIMEOUT_IN_CHURN = factor("patience", [3, 3, 10]);
const MIN_TIMEOUT_MS = 1_000;
const DEFAULT_RETRY_MS = 200;

export function requestFactors(kind: RunKind, hasLeader: boolean): Factor[] {
  const { policy, after } = retryFactors(hasLeader);
  return [targetFactor(kind, hasLeader), policy, after];
}

function targetFactor(kind: RunKind, hasLeader: boolean): Factor<string | undefined> {
  if (hasEpisodes(kind) || kind === "churn") return TARGET_OF_BURSTS;
  return hasLeader ? TARGET_WITH_LEADER : TARGET;
}

const retryFactors = (hasLeader: boolean): RetryFactors => (hasLeader ? RETRIES_WITH_LEADER : RETRIES_WITHOUT_LEADER);

export function generateRequestSettings(context: RunContext, dice: Dice): Fields {
  const { protocol, profile, stated, kind, timescaleMs, allows, choose } = context;
  const timeoutInTimescales = kind === "churn" ? choose(TIMEOUT_IN_CHURN) : USUAL_TIMEOUT;
  const timeout = time(Math.max(MIN_TIMEOUT_MS, timeoutInTimescales * timescaleMs));
  if (isProgram(protocol.client)) return { timeout, network: networkOfPrograms(context, dice) };

  const target = choose(targetFactor(kind, profile.hasLeader));
  // Without retries, a request that is redirected does not complete.
  if (!hasRetries(context)) {
    return { target: profile.hasLeader ? "leader" : target, timeout, retry: false, hedge: undefined };
  }

  const { policy, after } = retryFactors(profile.hasLeader);
  // Early retries on top of a heavy load can congest a protocol so much that nothing completes.
  const isBusy = kind === "tiny" || kind === "long";
  // A stated network may be so slow that the generated delays would repeat every request.
  const leastMs = "network" in stated ? DEFAULT_RETRY_MS : 0;
  const afterMs = Math.max(leastMs, timescaleMs * (isBusy ? 1 : choose(after)));
  const retry = { after: time(afterMs), backoff: time(timescaleMs / 30), max: time(timescaleMs / 2) };

  const hedges = allows("hedging") && !isBusy && choose(policy) === "hedge";
  const hedge = hedges ? { after: time(afterMs * dice.pick([0.02, 0.1, 0.5])) } : undefined;
  return { target, timeout, retry, hedge };
}

function hasRetries({ protocol, profile, stated, liveness, allows, choose }: RunContext): boolean {
  if (excludes(protocol, "retries")) return false;
  if ("progress" in (stated.expect ?? {})) return true;
  if (!allows("retries")) return false;

  // A client that does not retry follows no redirects, and may never find a primary that is not a `leader`.
  const needsRedirects = (protocol.client?.target ?? "any") !== "any" && !profile.hasLeader;
  return needsRedirects || liveness !== undefined || choose(retryFactors(profile.hasLeader).policy) !== "never";
}

/** The scenario's `network` does not apply to clients, and a client program's messages may be all that the protocol sends. */
function networkOfPrograms({ allows }: RunContext, dice: Dice): Fields {
  const duplicates = dice.chance(0.25) && allows("duplicate") && allows("datagrams");
  const duplicate = duplicates ? dice.pick(["5%", "30%"]) : undefined;
  const loss = dice.chance(0.15) && allows("flaky") ? "2%" : undefined;
  return compact({ duplicate, loss });
}
