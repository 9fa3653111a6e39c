/**
 * Applies a test's `operations` and `leader` to a scenario, in two steps. Before the scenario is read,
 * `withTestInterface` gives the protocol the test's operations and model. Afterwards, `withOperations` finds the
 * cluster that they address, the client's policy, and the time of the final reads.
 *
 * Services run in the simulator as one protocol, and only that protocol has a loader (`loaderOf`). A *test interface*
 * is what the test exports: its operations, its model and whether it has a `leader`. A test is a JavaScript module, a
 * map of commands, or a map of *request templates* such as `GET http://{node}/kv/{key}`.
 */
import { isMap, isScalar, type YAMLMap } from "yaml";
import { models, transactionModels, type Model } from "../../check/index.ts";
import { getOrAdd } from "../../data/maps.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { programOf } from "../../runtime/program.ts";
import { COMMAND_CALL } from "../../trace/service-names.ts";
import { TXN } from "../../world/clients/steps.ts";
import type { ScenarioFile } from "../file.ts";
import { lastEnd } from "../outcome/settling.ts";
import { didYouMean } from "../reading/diagnostics.ts";
import type { ScenarioDocument } from "../reading/document.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";
import { supportsFinalReads, finalDrains } from "../workload/final.ts";
import { clientsOf, convergedWithin, READING } from "../workload/workload.ts";
import { CALL, interfaceOf, loaderOf, TEST_INTERFACE, type Cluster, type TestInterface } from "./config.ts";
import type { ClientPolicy, ServiceConfig } from "./config.ts";
import { instancesOf, meantBy, requirePorts, withPeers } from "./members.ts";
import { withRecoveryLimit } from "./recovers.ts";
import { hasPrimary } from "./replication.ts";
import { placeholdersIn } from "./request-template.ts";
import { LEADER, NOTHING_TO_COMPARE } from "./requests.ts";
import { checksRaft, RAFT, readsRole } from "./state.ts";

/** A hunt parses its scenario again for each run, so the adapted protocols are cached. */
const adaptedCache = new WeakMap<AnyProtocol, Map<TestInterface, AnyProtocol>>();

function textAt(document: ScenarioDocument, key: string): string | undefined {
  const node = isMap(document.root) ? document.resolve(document.root.get(key, true)) : null;
  return isScalar(node) && typeof node.value === "string" ? node.value : undefined;
}

/** Whether the scenario needs the test's `operations` or `leader`: for example, a fault targets the leader. */
function needsCluster(document: ScenarioDocument): boolean {
  const { root } = document;
  if (!isMap(root)) return false;
  // The text of a YAML map or list is its JSON.
  const textOf = (key: string): string => String(document.resolve(root.get(key, true)) ?? "");
  const usesRoles = ["faults", "expect", "workload"].some((key) =>
    /\b(leader|followers?|elections?)\b/.test(textOf(key)),
  );
  return usesRoles || root.has("model") || /"(service|operations|keys)":/.test(textOf("workload"));
}

/** Adapts the protocol that runs services, so that its clients invoke the operations that the test exports. */
export function withTestInterface(given: AnyProtocol, document: ScenarioDocument): AnyProtocol {
  const protocol = checksRaft(document) ? withDrawnLog(given) : given;
  const fields = isMap(document.root) ? document.resolve(document.root.get("test", true)) : null;
  if (isMap(fields) && !fields.has("operations")) return withRecordedOperations(protocol, textAt(document, "model"));

  const test = textAt(document, "test");
  const folder = textAt(document, "folder") ?? ".";
  const loader = loaderOf(protocol);
  let testInterface: TestInterface | undefined;
  if (isMap(fields)) testInterface = loader && interfaceOfTemplates(fields, document);
  else if (test !== undefined) testInterface = loader?.interfaceOf(folder, test, needsCluster(document));
  if (testInterface === undefined) return protocol;

  const adaptedByInterface = getOrAdd(adaptedCache, protocol, () => new Map<TestInterface, AnyProtocol>());
  if (!adaptedByInterface.has(testInterface)) {
    const hasCasTemplate = isMap(fields) && testInterface.operations?.includes("cas") === true;
    const parts = { ...operationParts(protocol, testInterface), ...(hasCasTemplate && { refusals: CAS_REFUSALS }) };
    adaptedByInterface.set(testInterface, { ...protocol, ...parts, [TEST_INTERFACE]: testInterface } as AnyProtocol);
  }
  return adaptedByInterface.get(testInterface) as AnyProtocol;
}

/** A refusal is a failure that does not count as an outage, because the store did respond. */
const CAS_REFUSALS = { [NOTHING_TO_COMPARE]: "A request template cannot compare a key with no value." };

const templateInterfaces = new Map<string, TestInterface>();

/** Equal interfaces are the same object, because `adaptedCache` is keyed by identity. */
function interfaceOfTemplates(test: YAMLMap, document: ScenarioDocument): TestInterface {
  const given = document.resolve(test.get("operations", true));
  const operations = ["read", "write", ...(isMap(given) && given.has("cas") ? ["cas"] : [])];
  const found = { operations, model: undefined, hasLeader: test.has(LEADER) };
  const key = JSON.stringify(found);
  if (!templateInterfaces.has(key)) templateInterfaces.set(key, found);
  return templateInterfaces.get(key) as TestInterface;
}

const withLogCache = new WeakMap<AnyProtocol, AnyProtocol>();

/** Makes the viewer render each instance's reported last and commit indexes as a log, as it does for the Raft model. */
function withDrawnLog(protocol: AnyProtocol): AnyProtocol {
  if (loaderOf(protocol) === undefined) return protocol;
  if (!withLogCache.has(protocol)) {
    withLogCache.set(protocol, { ...protocol, drawn: { log: { field: "last", safe: "commit" } } });
  }
  return withLogCache.get(protocol) as AnyProtocol;
}

const recordingCache = new WeakMap<AnyProtocol, Map<string, AnyProtocol>>();

/** For a test of commands, which choose and record their own operations. `name` is the scenario's `model`. */
function withRecordedOperations(protocol: AnyProtocol, name: string | undefined): AnyProtocol {
  if (loaderOf(protocol) === undefined) return protocol;

  const adaptedByModel = getOrAdd(recordingCache, protocol, () => new Map<string, AnyProtocol>());
  const key = isModel(name) ? (name as string) : "kv";

  // If the scenario has a custom model, it is already on the protocol.
  const model = (protocol.model as string | Model | undefined) ?? key;
  const invokes = typeof model === "string" ? operationsOfModel(model) : model.functions;
  const client = { ...programOf(protocol), invokes, generator: () => () => COMMAND_CALL };
  if (!adaptedByModel.has(key)) adaptedByModel.set(key, { ...protocol, client, model } as unknown as AnyProtocol);
  return adaptedByModel.get(key) as AnyProtocol;
}

/** The protocol's `client` and `model` for these operations, which all use the handler that calls the test. */
function operationParts(protocol: AnyProtocol, { operations, model }: TestInterface): object {
  if (operations === undefined) return {};

  const { generator: _, ...client } = programOf(protocol) ?? {
    onOperation: {} as { [f: string]: unknown },
    generator: undefined,
  };
  const onOperation = Object.fromEntries(operations.map((f) => [f, client.onOperation[CALL]]));
  const defaultModel = operations.join() === TXN ? "list-append" : "kv";
  // If the scenario has a custom model, it is already on the protocol.
  return { client: { ...client, onOperation }, model: protocol.model ?? (isModel(model) ? model : defaultModel) };
}

export const operationsOfModel = (name: string): readonly string[] =>
  Object.hasOwn(models, name) ? (models[name]?.functions ?? []) : [TXN];

const modelNames = (): string[] => Object.keys({ ...models, ...transactionModels });
const isModel = (name: string | undefined): boolean => modelNames().includes(name ?? "");

/** Adds the cluster, which is the instances that the operations address, and final reads if there is time for them. */
export function withOperations(given: ScenarioFile, protocol: AnyProtocol | undefined, reader: Reader): ScenarioFile {
  const file = withRecoveryLimit(given);
  const { deployment } = file;
  const serviceKey = reader.keyAt("workload.service");
  if (reader.keyAt("services") === undefined && serviceKey !== undefined) {
    reader.report(serviceKey, "`service` requires `services`");
  }
  if (deployment === undefined || protocol === undefined) return file;

  const { operations, model, isGuessed = false, ...found } = interfaceOf(protocol) ?? {};
  // `meantBy` lists the services that may form the cluster. A guessed `leader` is ignored unless there is exactly one.
  const exportsLeader = "hasLeader" in found && found.hasLeader;
  const hasLeader = exportsLeader && !(isGuessed && meantBy(file).length !== 1);
  if (model !== undefined && !isModel(model)) {
    const message = `the test's \`model\` is ${quote(model)}, which is not a model${didYouMean(model, modelNames())}`;
    reader.report(reader.spotOf("test"), message, `models: ${modelNames().join(", ")}`);
  }

  // If neither the test nor the workload names a cluster, it is the first service that has roles or a primary.
  const servers = [...reportingRoles(file), ...deployment.services.filter(hasPrimary)];
  const isImplied = operations === undefined && !hasLeader && serviceKey === undefined;
  if (isImplied && servers.length === 0) {
    return { ...file, deployment: { ...deployment, services: withPeers(file, [], reader) } };
  }
  const instances = isImplied ? (servers[0]?.instances ?? []) : instancesOf(file, reader);

  const cluster: Cluster = {
    instances,
    hasLeader,
    hasOperations: operations !== undefined,
    ...(hasLeader && isGuessed && { isGuessed }),
    ...(servers.some((server) => server.instances[0] === instances[0]) && { hasPrimary: true }),
  };

  const client = operations && clientPolicyOf(file, cluster, operations, reader);
  const services = withPeers(file, instances, reader);
  const clustered = {
    ...file,
    deployment: { ...deployment, services, cluster: { ...cluster, ...(client && { client }) } },
  };
  return cluster.hasOperations ? withFinalReads(withComparedKeys(clustered, reader), protocol, reader) : clustered;
}

/** With only a few keys, the writes after a fault would overwrite every key that a replica missed, and hide that. */
const COMPARED_KEYS = 30;

/** Raises the default number of keys if a test of request templates expects the replicas to converge. */
function withComparedKeys(file: ScenarioFile, reader: Reader): ScenarioFile {
  const { deployment, workload } = file;
  if (deployment?.requests === undefined || convergedWithin(file) === undefined) return file;
  if (reader.keyAt("workload.keys") !== undefined || reader.keyAt("workload.script") !== undefined) return file;
  return { ...file, workload: { ...workload, keys: { ...workload?.keys, count: COMPARED_KEYS } } };
}

/** The services whose instances report their roles, through `state` or for `invariants: raft`. */
function reportingRoles(file: ScenarioFile): readonly ServiceConfig[] {
  const { services = [], invariants } = file.deployment ?? {};
  const reporters = services.filter(({ state }) => state?.some(readsRole));
  return reporters.length === 0 && invariants?.includes(RAFT) ? meantBy(file) : reporters;
}

/** How the client finds the leader and retries. Undefined without request templates or `retry: true`. */
function clientPolicyOf(file: ScenarioFile, cluster: Cluster, operations: readonly string[], reader: Reader) {
  const { requests, services = [] } = file.deployment ?? {};
  const retry = reader.keyAt("workload.retry") === undefined ? undefined : file.workload?.retry;
  if (typeof retry === "object") {
    reader.report(reader.spotOf("workload.retry"), "with `services`, `retry` is `true` or `false`");
  }
  if (requests === undefined && retry !== true) return undefined;

  const usesPort = Object.values(requests?.templates ?? {}).some(({ request }) =>
    placeholdersIn(request).includes("port"),
  );
  if (usesPort) requirePorts(cluster.instances, services, "test.operations", reader);

  // Without a reported leader, the client can infer one from the writes.
  const probes = operations.includes("read") && operations.includes("write");
  const reportsLeader = cluster.hasLeader || cluster.hasPrimary;
  const infersLeader = probes && !reportsLeader && cluster.instances.length > 1;
  const inferredFrom = infersLeader ? "write" : undefined;
  return {
    retries: retry !== false,
    comparesReplicas: convergedWithin(file) !== undefined,
    probes,
    leaderFrom: requests?.templates[LEADER] ? LEADER : inferredFrom,
  } satisfies ClientPolicy;
}

/** Sets `workload.final`. Real systems take seconds to recover, so the reads start halfway through the time left. */
function withFinalReads(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): ScenarioFile {
  // The deadline of `expect.converged`, or undefined if the scenario has no such check.
  const within = convergedWithin(file);
  const canCompare = supportsFinalReads(protocol) || programOf(protocol)?.onOperation[TXN] !== undefined;
  if (within !== undefined && (!canCompare || finalDrains(file, protocol))) {
    const message = "`converged` compares what each instance returns, so the test's `operations` need a `read`";
    reader.report(reader.spotOf("expect.converged"), message);
    return file;
  }

  if (reader.keyAt("workload.final") !== undefined || !canCompare || clientsOf(file, protocol, reader) === 0) {
    return file;
  }

  // The time left after the workload and the last fault. `READING` is the time allowed for the final reads.
  const leftNs = (file.duration ?? 0) - lastEnd(file, protocol, reader).at;
  if (within === undefined && leftNs < 2 * READING) return file;

  const statesDeadline = typeof file.expect?.["converged"] === "object";
  const halfNs = Math.floor(leftNs / 2 / NS_PER_MS) * NS_PER_MS;
  const after = statesDeadline ? (within as number) : Math.max(within ?? 0, halfNs);
  return { ...file, workload: { ...file.workload, final: { after } } };
}
