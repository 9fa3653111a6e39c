/**
 * Decides which of two explanations a failed run of services gets. The usual one, a story, is a diagram of statements
 * and requests. That says little if the test talks directly to a cluster's replicas, or if the failure is about their
 * reported state. Such a run gets a `ClusterAccount` instead, which `explain/cluster` builds.
 */
import { accountOf, type ClusterAccount } from "../../../explain/cluster/account.ts";
import type { ClusterRecorder } from "../../../explain/cluster/recorder.ts";
import type { Verdicts } from "../../../observe/judge.ts";
import { isLevel } from "../../../scenario/format/index.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { reportsState } from "../../../scenario/services/config.ts";
import { ABOUT_STATE } from "../../../scenario/services/state.ts";
import { reportedCourse } from "../../state/story.ts";
import type { ServicesFacts } from "../../verdict/facts.ts";

/** The expectations about data, besides the consistency levels (`isLevel`). */
const ABOUT_DATA = ["client", "check", "always", "converged", "writes.lost"];

/** Whether a run of this scenario may need an account. A service of the kind `command` is a real program. */
export function mayHaveAccount({ deployment }: Scenario): boolean {
  if (reportsState(deployment)) return true;
  if (deployment?.test === undefined) return false;
  return deployment.cluster !== undefined || deployment.services.some(({ kind }) => kind === "command");
}

/**
 * Whether a diagram of the traffic would explain nothing. That is so if the test runs `operations` on a cluster. It is
 * also so if the test talks only to real programs, with no database protocol, and either the traffic is unreadable or
 * all those programs are members of the cluster.
 */
function isOpaque({ calls, protocols }: ClusterRecorder, { deployment }: Scenario): boolean {
  const { cluster, services = [] } = deployment ?? {};
  if (cluster?.hasOperations === true) return true;

  const programs = services.flatMap(({ kind, instances }) => (kind === "command" ? instances : []));
  const peers = [...calls.values()].flatMap((call) => call.peers);
  if (peers.length === 0 || protocols.has("database")) return false;
  if (!peers.every((peer) => programs.includes(peer))) return false;

  // With no application in front of a broker's replicas, the failure is their own.
  const isOnlyReplicas = services.length <= 1 && programs.length !== 1;
  const isReadable = protocols.has("http") || (protocols.has("decoded") && !isOnlyReplicas);
  return !isReadable || peers.every((peer) => cluster?.instances.includes(peer));
}

/** The account of the first failed expectation about data or state. Undefined if a story explains it better. */
export function clusterAccount(
  recorder: ClusterRecorder,
  run: ServicesFacts,
  { expectations, counterexample, endNs }: Verdicts,
): ClusterAccount | undefined {
  const { scenario, notes } = run;
  // `absent` means that an expected violation did not occur, which leaves nothing to explain.
  const failed = expectations.filter(({ verdict, symptom }) => verdict === "fail" && symptom !== "absent");
  const first = failed.find(({ name }) => isLevel(name) || [...ABOUT_DATA, ...ABOUT_STATE].includes(name));
  if (first === undefined) return undefined;

  const isOfState = ABOUT_STATE.includes(first.name);
  if (!isOfState && !isOpaque(recorder, scenario)) return undefined;

  const { name, atNs = endNs, event, key } = first;
  const calls = notes.filter((note) => note.type === "call");
  const thrown = notes.findLast((note) => note.type === "failed" && note.stage === name && note.atNs === atNs);
  const failedCall = name === "client" ? calls.find(({ outcome }) => outcome === "failed") : undefined;
  const operation = failedCall?.operation;
  const node = isOfState ? notes.find((note) => note.event === event)?.node : undefined;

  const failure =
    thrown?.type === "failed"
      ? { name, atNs, message: thrown.message, operation }
      : { name, atNs, event, key, node, isOfState, invocations: isLevel(name) ? counterexample(name) : [] };

  const facts = new Map(calls.map((call) => [call.operation ?? -1, call]));
  return accountOf(recorder, failure, scenario.world.nodes, facts, reportedCourse(run, atNs));
}
