/** Which volume `assess` finds, and which faults erase it. The outcomes are from Docker's and Kubernetes's manuals. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { clusterOf } from "../../sim/app/assess/cluster.ts";
import { withCompose } from "../../sim/app/assess/compose.node.ts";
import { planFor } from "../../sim/app/assess/plan.ts";
import { storageOfScenario } from "../../sim/app/assess/source.node.ts";
import { scenarioText } from "../../sim/campaign/assess/plan.ts";
import { assess, protocols, run } from "../../sim/index.ts";
import { load } from "../../sim/scenario/load.ts";
import { slow } from "../cases.ts";
import { folderWith } from "../cli/hunting.ts";
import { compose, strimzi } from "../protocols/presets/configurations.ts";
import { loadPreset } from "../protocols/presets/support.ts";
import { described } from "./described.ts";

const etcd = (more: string) => compose(`a: { image: etcd, scale: 3, command: etcd --data-dir=/db/a, ${more} }`);
const pod = (volumes: string, mounts = "{ name: v, mountPath: /data/db }") =>
  "apiVersion: apps/v1\nkind: StatefulSet\nspec: { replicas: 3, template: { spec: " +
  `{ volumes: [${volumes}], containers: [{ name: m, image: mongo, volumeMounts: [${mounts}] }] } } }`;
const pool = (roles: string, storage: string) =>
  strimzi("KafkaNodePool", `{ replicas: 3, roles: [${roles}], storage: ${storage} }`);
const dockerRun = (flag: string) => `docker run ${flag} etcd etcd --data-dir /tmp/db --election-timeout 900`;
const POD =
  "apiVersion: v1\nkind: Pod\nspec: { volumes: [{ name: v, emptyDir: {} }], containers: [{ image: etcd, " +
  "args: [--data-dir=/db, --election-timeout=900], volumeMounts: [{ name: v, mountPath: /db }] }] }";
const HELM = "helm install r bitnami/redis --set sentinel.enabled=true";
const REDIS = "architecture: replication\nsentinel: { enabled: true, quorum: 2 }\n";
const KAFKA = "image: { repository: bitnami/kafka }\ncontroller: { replicaCount: 3, persistence: { enabled: true } }\n";

const VOLUMES: [title: string, text: string, volume: string | undefined, isVoid: boolean][] = [
  ["tmpfs with options", etcd("tmpfs: '/db:size=1g'"), "tmpfs", true],
  ["tmpfs in the long form", etcd("volumes: [{ type: tmpfs, target: /db/ }]"), "tmpfs", true],
  ["a named tmpfs", `${etcd("volumes: ['v:/db']")}\nvolumes: { v: { driver_opts: { type: tmpfs } } }`, "tmpfs", true],
  ["a volume inside a tmpfs", etcd("tmpfs: [/db], volumes: ['v:/db/a']"), "persistent", false],
  ["tmpfs for other files", etcd("tmpfs: [/tmp, /d]"), undefined, false],
  ["tmpfs and an unknown directory", compose("a: { image: etcd, tmpfs: [/store] }"), undefined, true],
  ["an emptyDir", pod("{ name: v, emptyDir: {} }"), "emptyDir", true],
  ["an emptyDir in memory", pod("{ name: v, emptyDir: { medium: Memory } }"), "memory", true],
  ["a pod without a volume", pod("{ name: v, configMap: { name: c } }"), "none", true],
  [
    "a claim beside an emptyDir",
    pod("{ name: t, emptyDir: {} }", "{ name: t, mountPath: /data }, { name: v, mountPath: /data/db }"),
    "persistent",
    false,
  ],
  ["Strimzi's JBOD", pool("broker, controller", "{ type: jbod, volumes: [{ type: ephemeral }] }"), "emptyDir", true],
  [
    "ephemeral controllers",
    pool("broker", "{ type: persistent-claim }") + pool("controller", "{ type: ephemeral }"),
    "persistent",
    true,
  ],
  ["a chart without persistence", `${REDIS}replica: { persistence: { enabled: false } }`, "emptyDir", true],
  ["a Sentinel without persistence", REDIS.replace("2", "2, persistence: { enabled: false }"), undefined, false],
  ["a single pod", POD, "emptyDir", true],
  ["a directory in shared memory", "data-dir: /dev/shm/a\nelection-timeout: 900", undefined, true],
  ["Docker's flag", dockerRun("--tmpfs /tmp/db:size=1g"), undefined, true],
  ["Docker's long flag", dockerRun("--mount type=tmpfs,dst=/tmp"), undefined, true],
  ["Docker's flag for other files", dockerRun("--tmpfs /run"), undefined, false],
  ["Helm's flag", `${HELM} --set a=1,replica.persistence.enabled=false`, undefined, true],
  ["Helm's flag for a Sentinel", `${HELM} --set sentinel.persistence.enabled=false`, undefined, false],
  ["a pool without brokers", `${KAFKA}broker: { persistence: { enabled: false } }`, "persistent", false],
];

test.each(VOLUMES)("%s is read, also from Windows, and the saved scenario keeps it", (_, text, volume, isVoid) => {
  const windows = `\uFEFF${text.replaceAll("\n", "\r\n")}`;
  const onDisk = withCompose({ [join(folderWith({ "c.yaml": windows }), "c.yaml")]: windows });
  for (const given of [{ texts: { file: text } }, onDisk]) {
    const { scenario, cluster, caveats, saved } = described(given);
    expect(scenario.world.disk.volume).toBe(volume);
    expect(cluster.facts!.find(({ name }) => name === "storage")!.readAt !== undefined).toBe(volume !== undefined);
    expect(caveats.some(({ kind }) => kind === "volatile" || kind === "weakening")).toBe(isVoid);
    expect(load({ text: saved, file: "saved", protocols }).world.disk.volume).toBe(volume ?? "persistent");
  }
});

test.each([
  ["", etcd("tmpfs: [/db]"), ["add `disk: { volume: tmpfs }`"]],
  ["disk: { volume: tmpfs }", etcd("tmpfs: [/db]"), ["whenever its container stops"]],
  ["disk: { volume: persistent }", etcd("tmpfs: [/db]"), []],
  ["", etcd("volumes: ['./a:/db']"), []],
])("a scenario with %j that names %j", (disk, file, texts) => {
  const text = `version: 2\nprotocol: etcd\nnodes: 3\noptions: { properties: c.yaml }\n${disk}`;
  const source = { text, file: "s.yaml", folder: folderWith({ "c.yaml": file }), slug: "s" };
  const scenario = load({ text, file: "s.yaml", protocols, files: () => file });
  const { caveats } = clusterOf(scenario, undefined, storageOfScenario(source, [], scenario.protocol));
  const volatile = caveats!.filter(({ kind }) => kind === "volatile").map((one) => one.text);
  expect(volatile).toEqual(texts.map((one) => expect.stringContaining(one)));
});

test("a scenario guarantees nothing if its Compose file has a tmpfs", { timeout: 120_000 }, async () => {
  const text = "version: 2\nprotocol: etcd\nnodes: 1\noptions: { properties: c }\nworkload: { rate: 2/s }";
  const files = { c: compose("a: { image: etcd, command: etcd --data-dir=/db --pre-vote=true, tmpfs: [/db] }") };
  const { rows } = await assess(text, { files, runs: 1, remedies: false });
  expect(rows.find(({ kind }) => kind === "power-cut")!.lost!.isGuaranteed).toBe(false);
});

const planOf = (protocol: string, text: string) =>
  planFor(loadPreset(protocol, text), protocols, { file: "-", runs: 1, mostEvents: 1e6 });

test.each([
  ["persistent", []],
  ["emptyDir", ["stop", "crash", "rolling-restart"]],
  ["memory", ["stop", "crash", "power-cut", "rolling-restart"]],
  ["tmpfs", ["stop", "restart", "crash", "power-cut", "rolling-restart"]],
])("the faults that erase %s", slow, (volume, kinds) => {
  const { rows } = planOf("redis-sentinel", `disk: { volume: ${volume} }`);
  const erasing = rows.filter(({ mode }) => mode.faults(1e9).some(({ lose }) => lose === "disk"));
  expect(erasing.map(({ mode }) => mode.kind).filter((kind) => !/^(lost-disk|follower)/.test(kind))).toEqual(kinds);
});

test("a Kafka broker loses its disk, and the controller beside it does not", () => {
  const { rows } = planOf("kafka", "disk: { volume: emptyDir }\noptions: { colocated: true }");
  expect(rows.find(({ mode }) => mode.kind === "quorum")!.mode.faults(0)).toEqual([
    expect.objectContaining({ crash: ["broker-2", "broker-3"], lose: "disk" }),
    { at: "0s", for: expect.any(String), crash: ["controller-2", "controller-3"] },
  ]);
});

test("a Redis master that restarts before a failover loses its synced writes on tmpfs, and not on an emptyDir", () => {
  const lostOn = (volume: string) => {
    const options = "appendonly: true, appendfsync: always, down-after-milliseconds: 5000";
    const { plan, rows } = planOf("redis-sentinel", `disk: { volume: ${volume} }\noptions: { ${options} }`);
    const { cells } = rows.find(({ mode }) => mode.kind === "restart")!;
    return run(scenarioText(plan, cells[0]!, "restart")).metrics["writes.lost"];
  };
  expect(lostOn("emptyDir")).toBe(0);
  expect(lostOn("tmpfs")).toBeGreaterThan(0);
});
