import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { loadText } from "../../../sim/app/load/loaded.ts";
import { slow } from "../../cases.ts";
import { run } from "../../runs.ts";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { answerLive } from "../../../viz/live/worker/answer.ts";
import { trialOf } from "../../../viz/worker/configuration.ts";
import { parse } from "../../determinism/scenarios.ts";
import { headerOf } from "../../../sim/run/header.ts";
import { useLabelsOf, withIds, withLabel } from "../../../viz/labels.ts";
import { LiveSession } from "../../../viz/live/worker/session.ts";
import type { Action, Exported, Setup } from "../../../viz/live/wire.ts";

const presets = Object.keys(protocols).filter((name) => protocols[name]!.preset !== undefined);

test.each(presets)("%s has a bundled scenario, which passes", slow, (name) => {
  const { result } = run(parse(bundledScenarios[`presets/${name}`]!));
  expect([result.protocol, result.expectations.filter(({ verdict }) => verdict !== "pass")]).toEqual([name, []]);
});

test.each([
  ["patroni", "patroni.yml", "scope: shop\netcd3:\n  protocol: https\nbootstrap:\n  dcs:\n    ttl: 45\n", "ttl"],
  [
    "redis-sentinel",
    "sentinel.conf",
    "sentinel monitor m 10.0.0.1 6379 2\nsentinel down-after-milliseconds m 4000\n",
    "down-after-milliseconds",
  ],
  [
    "mongodb",
    "rs.json",
    '{ "_id": "rs0", "members": [{ "host": "a" }, { "host": "b" }, { "host": "c" }], "settings": { "electionTimeoutMillis": 4000 } }',
    "electionTimeoutMillis",
  ],
  ["etcd", "etcd: #1.yml", "election-timeout: 2000\nheartbeat-interval: 200\n", "election-timeout"],
  ["cassandra", "cassandra.yaml", "num_tokens: 16\nhinted_handoff_enabled: false\n", "hinted_handoff_enabled"],
  [
    "kafka",
    "server.properties",
    "min.insync.replicas=2\nunclean.leader.election.enable=true\n",
    "unclean.leader.election.enable",
  ],
])("a dropped file of %s opens that system with its settings", (system, file, text, setting) => {
  const scenario = loadText({ text: trialOf(file, text)!, file, protocols, files: () => text });
  expect(scenario.protocolName).toBe(system);
  expect(scenario.configuration?.settings.find(({ name }) => name === setting)).toMatchObject({
    file,
    isDefault: false,
  });
});

test("a scenario with a system's settings, and a file of no system, are not configurations", () => {
  expect(trialOf("s.yaml", bundledScenarios["presets/patroni"]!)).toBeUndefined();
  expect(trialOf("notes.yaml", "title: notes\n")).toBeUndefined();
});

test("a live session says whether it has a preset, which sets its speed", () => {
  const hasPreset = (protocol: string) =>
    answerLive({ do: "open", recording: { setups: [{ protocol }], actions: [] }, modules: [] }).hasPreset;
  expect([hasPreset("patroni"), hasPreset("raft")]).toEqual([true, false]);
});

const isolate = (slot: number): Action => ({
  type: "partition",
  groups: Array.from({ length: 6 }, (_, at) => Number(at === slot)),
});
const call = (f: string, slot: number): Action => ({ type: "call", slot, f, key: "k1" });

/** A number is a wait in seconds. */
function play(session: LiveSession, ...moves: readonly (Action | number)[]) {
  for (const move of moves) {
    if (typeof move === "number") session.advance(move * 1e9);
    else session.act(move);
  }
  return session.frame().steps.findLast(({ outcomes }) => outcomes)?.outcomes![0];
}
const sessionOf = (setup: Setup): LiveSession => new LiveSession({ setups: [setup], actions: [] }, () => protocols);

test("Cassandra serves both sides of a partition at LOCAL_ONE, and the exported scenario repeats the session", () => {
  const session = sessionOf({ protocol: "cassandra", nodes: 3 });
  play(session, isolate(2));
  for (const slot of [0, 2, 1, 2]) expect(play(session, call("write", slot), 0.3)?.state).toBe("ok");
  const [{ source, digest }] = session.export() as [Exported];
  expect(run(parse(source)).result.digest).toBe(digest);
});

test.each([
  [{ protocol: "patroni" }, 42],
  [{ protocol: "redis-sentinel", options: { "down-after-milliseconds": 2000 } }, 6],
])("after a failover of %j, the new primary's client reads there", (setup, seconds) => {
  const session = sessionOf(setup);
  play(session, call("write", 0), 1, isolate(0), seconds);
  const promoted = session.frame().sides[0]!.nodes.findLastIndex(({ role }) => role === "primary");
  expect(promoted).toBeGreaterThan(0);
  expect(play(session, call("read", promoted), 0.5)).toMatchObject({ state: "ok", text: "read 1" });
});

test.each([
  [{ protocol: "patroni" }, 0, 1, "database-1, is partitioned from c2"],
  [{ protocol: "redis-sentinel" }, 0, 1, "The master, database-1, is partitioned from c2"],
  [{ protocol: "patroni", options: { synchronous_mode: true } }, 0, 0, "database-1 cannot reach database-2"],
  [{ protocol: "cassandra", nodes: 3, options: { consistency: "QUORUM" } }, 2, 2, "n3 reaches 1 of them"],
  [{ protocol: "etcd", nodes: 3 }, 2, 2, "n3 knows no leader"],
  [{ protocol: "mongodb", nodes: 3 }, 2, 2, "n1, is partitioned from c3"],
])("a write that %j does not serve has a reason", (setup, isolated, slot, reason) => {
  const outcome = play(sessionOf(setup), isolate(isolated), call("write", slot), 6)!;
  expect(outcome.state).not.toBe("ok");
  expect(outcome.why).toContain(reason);
});

const sentinel = (rest: string) => headerOf(parse(`version: 2\nprotocol: redis-sentinel\nduration: 5s\n${rest}`));

test("an id gets its label, a sentence never does, and a query may use either", () => {
  useLabelsOf([sentinel("")]);
  expect(withIds("node:sentinel-1 key:sentinel-1")).toBe("node:controller-1 key:sentinel-1");
  expect(["Held", "Held orders"].map(withLabel)).toEqual(["Held (ReplconfAck)", "Held orders"]);
  useLabelsOf([sentinel(""), { nodes: ["controller-1"], drawn: protocols["patroni"]!.drawn! }]);
  expect(withLabel("controller-1")).toBe("controller-1");
});

test("a label in a scenario's fault gets an error that names the id", () => {
  expect(() => sentinel("faults: [{ at: 1s, crash: sentinel-3 }]")).toThrow(/sentinel-3.*`controller-3`/);
});
