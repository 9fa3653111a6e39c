/** What a run says about a script's steps and its options, and what the loader says about commands and sweeps. */
import { expect, test } from "vitest";
import { run } from "../../../sim/index.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folderWith } from "../../cli/hunting.ts";

const scripted = (protocol: string, steps: string[], rest = "", workload = ""): string =>
  `version: 2\nprotocol: ${protocol}\n${rest}\nworkload: { ${workload} script: [${steps.map((one) => `{ ${one} }`)}] }`;

const notesOf = (text: string, wanted: string): string[] =>
  (run(text).remarks ?? []).flatMap(({ kind, text: note }) => (kind === wanted ? note : []));

test("a default check that a script gives nothing to examine is skipped, and a written one is unknown", () => {
  const steps = ["at: 2s, client: c1, to: leader, write: x, value: 1", "at: 9s, client: c1, read: x, returns: 1"];
  const rest =
    "duration: 12s\noptions: { w: majority, wtimeout: 500 }\nfaults: [{ at: 2s, for: 2s, pause: followers }]";
  const { verdict, notAsked } = run(scripted("mongodb", steps, rest));
  expect([verdict, notAsked?.map(({ name }) => name)]).toEqual(["pass", ["writes.lost"]]);
  expect(run(scripted("mongodb", steps, `${rest}\nexpect: { writes.lost: "== 0" }`)).verdict).toBe("unknown");
});

test("a step that was retried at another node says so, but not one that was redirected or stayed", () => {
  const step = ["at: 2s, client: c1, to: n2, write: x, value: 1"];
  const down = "nodes: 2\nduration: 4s\nfaults: [{ at: 1s, crash: n2 }]";
  expect(notesOf(scripted("lww-register", step, down), "script.retried")).toEqual([
    expect.stringMatching(/from n2, and was retried at n1.*`retry: false`/),
  ]);
  expect(run(scripted("lww-register", step, down)).warnings).toBeUndefined();
  expect(notesOf(scripted("lww-register", step, down, "retry: false,"), "script.retried")).toEqual([]);
  const follower = "duration: 4s\noptions: { preferredLeader: n1 }";
  expect(notesOf(scripted("raft", step, follower), "script.retried")).toEqual([]);
});

test.each([
  [["write: k, value: a", "write: k, value: b"], "", 1],
  [["write: k, value: a", "read: k", "write: k, value: b"], "", 0],
  [["write: k, value: a", "write: j, value: b"], "", 0],
  [["write: k, value: a", "write: k, value: b"], "options: { replaces: all }", 0],
])("the steps %j on a multi-value register with {%s} get %i notes", (steps, options, count) => {
  const timed = steps.map((step, at) => `at: ${at + 1}00ms, client: c1, to: n1, ${step}`);
  const text = scripted("crdt-mv-register", timed, `duration: 1s\n${options}`);
  expect(notesOf(text, "meaning.unreadWrite")).toEqual(Array(count).fill(expect.stringContaining("`replaces: all`")));
});

test.each([
  ["gossip-swim", "period: 80ms", "period: 81ms"],
  ["gossip-swim", "lifeguard: all, suspicion: 0", "lifeguard: probe, suspicion: 0"],
  ["gossip-rumours", "rumours: off, antiEntropy: off", "rumours: off"],
  ["gossip-plumtree", "walk: 2", "walk: 3"],
  ["raft", "heartbeat: 150ms", "heartbeat: 149ms"],
  ["raft", "snapshotTrailing: 5", "snapshotTrailing: 5, snapshotEvery: 5"],
  ["crdt-pn-counter", "deduplicate: false", "deduplicate: false, by: operation"],
])("%s notes that `%s` disables a mechanism, and `%s` does not", (protocol, disabling, working) => {
  const text = (options: string) => `version: 2\nprotocol: ${protocol}\nduration: 300ms\noptions: { ${options} }`;
  const [note, ...others] = notesOf(text(disabling), "model.caveat");
  expect([note, others]).toEqual([expect.any(String), []]);
  expect(run(text(disabling)).notes).toContain(note);
  expect(notesOf(text(working), "model.caveat")).toEqual([]);
});

test.each(["addVoter: n4", "reconfigure: { add: [n4] }"])("`%s` of an unknown node names `join`", (command) => {
  expect(() => run(`version: 2\nprotocol: raft\nnodes: 3\nfaults: [{ at: 1s, ${command} }]`)).toThrow("join: n4");
});

// etcd requires an election timeout of at least five heartbeats.
test.each([
  ["[100, 300, 5000]", ["50 100", "100 100", "100 300", "500 100", "500 300"]],
  ["[5000, 300]", ["100 300", "500 300"]],
])("a sweep over the election timeouts %s names every invalid cell", async (timeouts, cells) => {
  const vary = `{ options.heartbeat-interval: [50, 100, 500], options.election-timeout: ${timeouts} }`;
  const cwd = folderWith({ "s.yaml": `version: 2\nprotocol: etcd\nexperiment: { vary: ${vary} }` });
  const { code, stderr } = await splitbrain(["sweep", "s.yaml"], { cwd });
  const named = [...stderr.matchAll(/interval=(\d+) options.election-timeout=(\d+)/g)];
  expect([code, named.map(([, heartbeat, timeout]) => `${heartbeat} ${timeout}`)]).toEqual([2, cells]);
});
