/** A fault or a step hits the node that its author meant, or the report says that it did not. */
import { expect, test } from "vitest";
import { summaryOfFacts } from "../../../sim/explain/facts/summary.ts";
import { describeFault, describeFaultEnd } from "../../../sim/explain/fault.ts";
import { faultLook } from "../../../sim/explain/figure/fault-look.ts";
import { faultNoun } from "../../../sim/explain/links.ts";
import { run } from "../../../sim/index.ts";

const notesOf = (text: string, wanted: string, seed = 1): string[] =>
  (run(`version: 2\nduration: 2s\n${text}`, { seed }).remarks ?? []).flatMap((one) =>
    one.kind === wanted ? one.text : [],
  );

test("a link that loses every message is called cut", () => {
  const data = { link: true, groups: [["n1"], ["n2"]], nodes: ["n1", "n2"], loss: 1 };
  expect(describeFault("flaky", data)).toBe("the link between n1 and n2 is cut");
  expect(describeFaultEnd("flaky", data)).toBe("the link between n1 and n2 is restored");
  expect(faultLook("flaky", data, []).words).toBe("link cut");
  expect(describeFault("flaky", { ...data, loss: 0.5 })).toBe("50% of messages between n1 and n2 are dropped");
});

test("opposite blocks get a note only if they chose different nodes", () => {
  const blocks = (nodes: number) => `protocol: raft\nnodes: ${nodes}\nworkload: { rate: 5/s }\nfaults:
    - { at: 1s, for: 100ms, block: { from: leader, to: follower } }
    - { at: 1s, for: 100ms, block: { from: follower, to: leader } }`;
  expect(notesOf(blocks(2), "meaning.twoLinks")).toEqual([]);
  const notes = [1, 2, 3].flatMap((seed) => notesOf(blocks(7), "meaning.twoLinks", seed));
  expect(notes[0]).toMatch(/\((n\d) to (n\d), but (?!\2)n\d to \1\).*link: \[\1, \2\], loss: 100%/);
});

test.each([
  ["raft", "followerReads: true"],
  ["primary-backup-kv", "readFrom: any"],
])("a redirected read on %s names `%s`, which keeps it at its node", (protocol, option) => {
  const text = `protocol: ${protocol}\nworkload: { script: [{ at: 1500ms, client: c1, to: follower, read: x }] }`;
  expect(notesOf(text, "script.redirected")).toEqual([expect.stringContaining(option)]);
  expect(notesOf(`${text}\noptions: { ${option} }`, "script.redirected")).toEqual([]);
});

test.each(["n1", "n2", "n3"])("the manual's recipe makes %s the first leader", (node) => {
  const faults = `[{ at: 1ms, fireTimer: { nodes: ${node}, timer: election } }, { at: 1s, pause: leader }]`;
  expect(run(`version: 2\nprotocol: raft\nnodes: 3\nduration: 2s\nfaults: ${faults}`).faults[1]?.nodes).toEqual([node]);
});

test("a related protocol's operation is not taken for a misspelling", () => {
  const step = (f: string) => () =>
    run(`version: 2\nprotocol: crdt-g-counter\nworkload: { script: [{ at: 1s, client: c1, ${f}: x }] }`);
  expect(step("decrement")).toThrow(/for `decrement`, use .*`protocol: crdt-pn-counter`/);
  expect(step("incremnt")).toThrow("did you mean `increment`?");
});

test("a result and its headline call a cut link so", () => {
  const cut = (loss: string) =>
    run(`version: 2\nprotocol: raft\nnodes: 2\nduration: 9s\nworkload: { rate: 20/s }\nfaults:
      - { every: 2s, for: 1s, flaky: { link: [n1, n2], loss: ${loss} } }`);
  const result = cut("100%");
  expect(result.faults[0]).toMatchObject({ fault: "flaky", isCutLink: true });
  expect(JSON.stringify(summaryOfFacts(result))).toMatch(/while the link between n1( .leader.)? and n2 was cut/);
  expect(faultNoun("flaky", result.faults[0]!.isCutLink)).toBe("cut link");
  expect(cut("99%").faults[0]).not.toHaveProperty("isCutLink");
});

test.each([
  ["redis-sentinel", "faults: [{ at: 1s, crash: sentinel2 }]", "did you mean `controller-2`"],
  ["patroni", "faults: [{ at: 1s, crash: etcd-3 }]", "did you mean `controller-3`"],
  ["gossip-swim", 'expect: { suspicion.false: "== 0" }', "did you mean `suspicion.falseAlarms`"],
  [
    "kafka",
    "workload: { clients: { producer: 1, consumer: 2 } }\nschedule: [{ join: c4 }]",
    "producer-2 or consumer-3",
  ],
  [
    "kafka",
    "workload: { clients: { producer: 1, consumer: 2 } }\nschedule: [{ join: app }]",
    "producer-2 or consumer-3",
  ],
  ["crdt-or-set", "workload: { script: [{ at: 1s, client: c1, read: true }] }", "the name of the set"],
])("%s refuses `%s` with the fix", (protocol, line, fix) => {
  expect(() => run(`version: 2\nprotocol: ${protocol}\n${line}`)).toThrow(fix);
});
