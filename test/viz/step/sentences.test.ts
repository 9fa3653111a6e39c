// @module-tag extended
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { handledOf, ownSentence, sentenceOf } from "../../../sim/diagnose/calls/wording.ts";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import type { Scenario } from "../../../sim/scenario/scenario.ts";
import { isNightly, sampled, slow } from "../../cases.ts";
import { falseClaims } from "./claims.ts";
import { lockstep, scenarioOf } from "./lockstep.ts";
import { testedProtocols } from "../../registry.ts";

/** These need roles or a workload of their own, so their introductions check them. */
const SYSTEMS = ["kafka", "gossip-swim", "causal-store", "work-queue", "workflow", "sharded-transactions"];
const WORDED = testedProtocols.filter((name) => protocols[name]!.sentences && !SYSTEMS.includes(name));

const faulty = (protocol: string, seed: number, options: object): Scenario =>
  scenarioOf({
    version: 1,
    protocol,
    seed,
    options,
    nodes: 4 + (seed % 2),
    duration: "3s",
    network: { latency: "2ms..40ms", loss: "5%", duplicate: "3%" },
    clocks: { offset: "0ms..200ms" },
    workload: { clients: 3, rate: "15/s", keys: { count: 2 } },
    faults: [
      { at: "600ms", for: "900ms", partition: [["n1"], ["n2", "n3", "n4", "n5"].slice(0, 3 + (seed % 2))] },
      { at: "1200ms", for: "500ms", isolate: "n3" },
      { at: "1900ms", for: "400ms", crash: "n2" },
    ],
    expect: { invariants: true },
  });

/** Returns the sentences. A sentence that throws fails here, whereas the viewer would fall back on the plain one. */
function check(scenario: Scenario): string[] {
  const { protocol, mutant } = scenario;
  const { steps, digests } = lockstep(scenario, 8000);
  const wrong: string[] = [];
  // The facts are those of a node's own state, and not of its parts.
  const own = steps.filter(({ call }) => call.part === undefined && !call.isClient);
  const sentences = own.map(({ call, facts }) => {
    ownSentence(protocol.sentences!, handledOf(call), call);
    protocol.sentences!.consequences?.(handledOf(call));
    const sentence = sentenceOf(call, protocol);
    wrong.push(...falseClaims(sentence, facts).map((claim) => `“${claim}” in: ${sentence}`));
    return sentence;
  });
  expect.soft(wrong.slice(0, 3), `seed ${scenario.world.seed}, mutant ${mutant}`).toEqual([]);
  expect(digests[0]).toBe(digests[1]);
  expect(steps.length).toBeGreaterThan(0);
  return sentences;
}

test.each<[string, object]>([
  ...WORDED.map((name): [string, object] => [name, {}]),
  ["raft", { preVote: true, checkQuorum: true, snapshotEvery: 5 }],
  ["quorum-store", { quorum: "sloppy", readRepair: "blocking" }],
  ["crdt-or-set", { by: "delta" }],
  ["crdt-or-set", { by: "operation" }],
])("the sentences of %s %j are true under faults", (name, options) => {
  for (let seed = 1; seed <= sampled(1, 3); seed += 1) {
    const sentences = check(faulty(name, seed, options));
    const plain = sentences.filter((one) => /It changes|Its state does not change/.test(one));
    expect(plain.length).toBeLessThan(sentences.length / 3);
  }
});

const mutated = WORDED.filter((name) => protocols[name]!.mutants && (isNightly || !["raft", "epaxos"].includes(name)));

test.each(mutated)("the sentences are true of mutants of %s", slow, (name) => {
  for (const [at, [mutant, { needs }]] of Object.entries<{ needs?: object }>(protocols[name]!.mutants!).entries())
    if (isNightly || at % 5 === 0) check(faulty(name, at + 1, { ...needs, mutant }));
});

test.each([
  ["kafka", /truncates orders-0 from offset \d+ to \d+/],
  ["gossip-swim", /now lists n1 as dead/],
  ["causal-store", /k2 = .* becomes visible/],
  ["work-queue", /leases job \S+ to c\d with token 1/],
  ["workflow", /records ActivityTaskStarted|records .*WorkflowExecutionCompleted/],
  ["sharded-transactions", /enters the phase prepare, and waits for shard-1 and shard-2/],
])("the introduction of %s is explained", (name, lesson) => {
  expect(check(scenarioOf(bundledScenarios[`intro/${name}`]!)).filter((one) => lesson.test(one))).not.toEqual([]);
});

test.each([
  ["epaxos/single-ballot", /by recovery/],
  ["hotstuff/skipped-views", /does not vote/],
  ["viewstamped/state-transfer", /has fallen behind/],
  ["lww-register/clog", /because that has a later timestamp/],
  ["raft/figure-8", /from an earlier term, and is not committed yet \(§5.4.2\)/],
])("%s is explained with and without its bug", (name, lesson) => {
  const source = bundledScenarios[name]!;
  const correct = check(scenarioOf(source));
  expect(correct.filter((one) => lesson.test(one))).not.toEqual([]);
  expect(check(scenarioOf(source, /--mutant\s+([\w-]+)/.exec(source)![1]))).not.toEqual(correct);
});

test("the check rejects a wrong outcome, a wrong reason, and a reason that it does not know", () => {
  const state = { votedFor: "n1", currentTerm: 2 };
  const sends = [{ to: "n2", name: "RequestVoteReply", data: { voteGranted: false } }];
  const facts = { self: "n3", from: "n2", m: { term: 2 }, before: state, after: state, sends, emits: [] };
  expect(falseClaims("n3 refuses n2 its vote, because it voted for n1 in term 2.", facts)).toEqual([]);
  expect(falseClaims("n3 refuses n2 its vote, because it voted for n4 in term 2.", facts)).toHaveLength(1);
  expect(falseClaims("n3 refuses n2 its vote, because it is busy.", facts)).toHaveLength(1);
  expect(falseClaims("n3 votes for n2 in term 2.", facts)).toHaveLength(1);
});
