/**
 * Warnings and advice about the test of a replicated store: no first write succeeded, replies could not be parsed, only
 * one replica was compared, or no leader was known. `isServer` is true for a built-in server such as PostgreSQL. An
 * `UncheckedHarm` is a problem that no expectation covers, which is reported beside a pass.
 */
import { countOf, formatDuration, formatInstant, listOf } from "../../explain/index.ts";
import type { ExpectationResult, FaultResult, UncheckedHarm } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { isServer } from "../../scenario/services/kinds.ts";
import type { ServicesFacts } from "./facts.ts";

/** Names the user's services that the client did not try. The primary may be one of them, if it is another program. */
function adviceOnOthers({ scenario: { deployment }, services }: ServicesFacts): string {
  const members = deployment?.cluster?.instances ?? [];
  const others = services.filter(
    (service) => !service.isJob && !isServer(service) && !members.includes(service.instances[0]!),
  );
  if (others.length === 0) return "";
  return ` The client sent nothing to ${listOf(others.map(({ name }) => name))}; list all replicas under \`workload.service\`.`;
}

/** The verdict is unknown if the workload never started, because no first write succeeded or was read back. */
export function judgeFirstWrite(run: ServicesFacts): ExpectationResult | undefined {
  const [note] = run.notesOf("noFirstWrite");
  if (note === undefined) return undefined;
  const { f, value, waitedNs, replies } = note;

  const nodesWith = (reason: string): string[] =>
    replies.flatMap((reply) => (reply.reason === reason ? reply.node : []));
  const reasons = [...new Set(replies.map(({ reason }) => reason))];
  const what = f === "write" ? "No write succeeded" : `A write of ${value} was acknowledged, but no read returned it`;
  const seen = reasons.map((reason) => ` On ${listOf(nodesWith(reason).sort())}: ${reason}.`).join("");
  const detail = `${what} within ${formatDuration(Math.round(waitedNs / 1e9) * 1e9)}, so the workload never started.${seen}`;
  return { name: "startup", verdict: "unknown", detail: f === "write" ? detail + adviceOnOthers(run) : detail };
}

/** Reports the reads whose reply could not be parsed, because such a reply may mean that a value is gone. */
export function unreadReplies(run: ServicesFacts): UncheckedHarm[] {
  const unread = run.notesOf("call").filter(({ isUnreadable }) => isUnreadable);
  const text = `${countOf(unread.length, "read")} went unchecked; first, ${unread[0]?.error?.message}`;
  return unread.length === 0 ? [] : [{ name: "client", text }];
}

/** Reports a `converged` that had only one replica to compare, although other services may be replicas too. */
export function loneReplica({ scenario: { deployment, expect }, services }: ServicesFacts): UncheckedHarm[] {
  const { instances = [], hasOperations = false } = deployment?.cluster ?? {};
  const userServices = services.filter((service) => !service.isJob && !isServer(service));
  if (!hasOperations || instances.length > 1 || userServices.length < 2) return [];
  if (!expect.some(({ type }) => type === "converged")) return [];

  const text = `\`converged\` compared ${instances[0]} only with itself; list all replicas under \`workload.service\``;
  return [{ name: "client", text }];
}

/** Whether a fault's parameters, at any depth, select an instance by one of these roles. */
function namesRole(value: unknown, roles = ["leader", "follower"]): boolean {
  if (typeof value !== "object" || value === null) return false;
  return roles.includes(Reflect.get(value, "type")) || Object.values(value).some((inner) => namesRole(inner, roles));
}

/** For a fault on `leader` that matched no instance. The cluster may have a leader that is not yet known. */
export function whyMissed({ name, nodes, fromNs }: FaultResult, { deployment, world }: Scenario): string | undefined {
  const namesakes = world.faults.filter((config) => (config.name ?? config.kind) === name);
  const targetsLeader = namesakes.every(({ params }) => namesRole(params, ["leader"]));
  if (deployment?.cluster === undefined || !targetsLeader || nodes.length > 0) return undefined;

  const reason = `no leader was known at ${formatInstant(fromNs)}`;
  const lacksRequest = deployment.requests !== undefined && deployment.cluster.client?.leaderFrom === "write";
  return lacksRequest ? `${reason}. Without \`test.leader\`, only an accepted write shows the leader` : reason;
}

/** Advice for a fault that selects `leader` or `follower`, if nothing reveals which instance leads. */
export function unknownLeader({ scenario: { deployment, world }, faults, notes }: ServicesFacts): string[] {
  const { hasLeader, hasPrimary, client } = deployment?.cluster ?? {};
  // `did` is false for a fault that had no effect.
  const hasMissed = faults.some(({ did }) => !did) && world.faults.some(({ params }) => namesRole(params));
  const isLeaderKnown = hasLeader === true || hasPrimary === true || notes.some(({ type }) => type === "foundLeader");
  if (!hasMissed || isLeaderKnown) return [];

  const start = "a fault on `leader` or `follower` matches no instance, because";
  const reason = client?.probes === true ? "there is no single one that accepts writes" : "the leader is not known";
  const remedy =
    deployment?.requests === undefined
      ? "export `leader` from the test"
      : 'set `test.leader`, such as `{ request: "GET http://{node}:8080/status", ok: Leader }`';
  return [`${start} ${reason}. Name an instance, or ${remedy}`];
}
