import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseDocument } from "yaml";
import { InputError } from "../../sim/scenario/reading/diagnostics.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import type { DrawnFault } from "../../sim/scenario/random/schedule.ts";
import { run } from "../runs.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";
import { dated, sampled, slow } from "../cases.ts";
import { bundledContext } from "./bundled.ts";
import { parse, SECOND, spanOf } from "./drawn.ts";
import { mistakes } from "./support.ts";

/** Scenarios with a random schedule, as JSON: protocols, sizes, windows, settings. */
const scenarios: fc.Arbitrary<{ readonly faults: readonly object[]; readonly [key: string]: unknown }> = fc.record({
  version: fc.constant(1),
  protocol: fc.constantFrom("raft", "lww-register"),
  nodes: fc.integer({ min: 3, max: 6 }),
  duration: fc.constant("4s"),
  workload: fc.record({ clients: fc.integer({ min: 1, max: 3 }), rate: fc.constant("60/s") }),
  faults: fc
    .tuple(
      fc.record({
        random: fc.record(
          {
            kinds: fc.constantFrom(["crash", "pause"], ["partition", "isolate", "slow"], ["crash", "flaky", "duplicate", "skew"]),
            intensity: fc.constantFrom("20%", "50%", "100%"),
            phases: fc.boolean(),
            heal: fc.constantFrom("all", "quorum"),
            moments: fc.boolean(),
            gambits: fc.boolean(),
          },
          { requiredKeys: ["heal"] },
        ),
      }),
      fc.constantFrom({}, { between: ["500ms", "2500ms"] }, { at: "1s", for: "1s..2s" }, { name: "storm" }),
      fc.constantFrom([], [{ at: "1s", for: "500ms", isolate: "leader" }], [{ every: "400ms", between: ["100ms", "3s"], for: "100ms", crash: "random" }]),
    )
    .map(([random, more, written]): object[] => [...written, { ...random, ...more }]),
  expect: fc.constantFrom({ invariants: "off" }, { invariants: "off", progress: { within: "500ms" } }),
});

const digestOf = (scenario: Scenario): string => run(scenario).result.digest;

describe("a scenario with a random schedule", () => {
  it("is the scenario that has the drawn list in its place: the same faults in all particulars, and the same digest", () => {
    fc.assert(
      fc.property(scenarios, fc.nat(), (scenario, seed) => {
        const random = parse(JSON.stringify(scenario), seed);
        const explicit = { ...scenario, seed, faults: random.random?.schedule };
        const written = parse(JSON.stringify(explicit));
        expect(written.world).toEqual(random.world);
        expect(written.random).toBeUndefined();
        expect(digestOf(written)).toBe(digestOf(random));
      }),
      { numRuns: sampled(8, 1250), seed: dated(4) },
    );
  });

  it("leaves a source and a schedule from which its run can be had again", slow, () => {
    fc.assert(
      fc.property(scenarios, fc.nat(), (scenario, seed) => {
        const first = run(parse(JSON.stringify(scenario), seed)).result;
        const again = parse(parse(JSON.stringify(scenario), seed).source);
        expect(run(again).result.digest).toBe(first.digest);
        expect(first.schedule?.length).toBe(again.world.faults.length);
        expect(run(again).result.schedule).toBeUndefined();
      }),
      { numRuns: sampled(5, 750), seed: dated(5) },
    );
  });

  it("draws the same whatever else goes wrong, however the file is written, and whatever the item is called", () => {
    const settled = "version: 1\nprotocol: raft\nduration: 20s\nseed: 9\n";
    const listOf = (text: string): readonly object[] => (parse(settled + text).random?.schedule ?? []).filter((fault) => !Object.hasOwn(fault, "heal"));
    const plain = listOf("faults: [{ random: { kinds: [crash, slow], intensity: 40% } }]");
    expect(plain.length).toBeGreaterThan(3);
    expect(listOf("faults:\n  - { at: 15s, heal: all }\n  # more\n  - random:\n      intensity: 40%\n      kinds: [crash, slow]\n").length).toBe(plain.length);
    expect(listOf("faults:\n  - random: { kinds: [ 'crash', \"slow\" ], intensity: 40% } # a storm\n  - { at: 1s, heal: all }\n")).toEqual(plain);
    expect(listOf("faults: [{ name: storm, random: { kinds: [crash, slow], intensity: 40% } }]")).toEqual(plain.map((fault) => ({ name: "storm", ...fault })));
  });

  it("draws another list for another seed, and for a second item that is the same", () => {
    const text = "version: 1\nprotocol: raft\nduration: 20s\nfaults: [{ random: {} }, { random: {} }]";
    const lists = [1, 2].map((seed) => JSON.stringify(parse(text, seed).random?.schedule));
    expect(lists[0]).not.toBe(lists[1]);
    const [first, second] = [parse(text.replace(", { random: {} }", ""), 1), parse(text, 1)].map((scenario) => scenario.random?.schedule ?? []);
    expect(second?.slice(0, first?.length)).toEqual(first);
    expect(second?.slice(first?.length)).not.toEqual(first);
  });

  it("keeps the file's comments, anchors that others use, and its overrides", () => {
    const text = [
      "version: 1 # of the format",
      "protocol: raft",
      "duration: 20s",
      "network: { loss: 0% }",
      "faults:",
      "  # a storm",
      "  - random: { intensity: &much 40%, kinds: [flaky] }",
      "  # and then",
      "  - { at: 19s, flaky: { nodes: n1, loss: *much } } # the end",
    ].join("\n");
    const { source, world } = parseScenario(text, { ...bundledContext, seed: 3, overrides: [{ path: "nodes", value: "5" }] });
    for (const part of ["# of the format", "# a storm", "# and then", "# the end", "loss: 40%", "seed: 3", "nodes: 5"]) expect(source).toContain(part);
    expect(source).toMatch(/\n {2}# a storm\n {2}# \d+ faults? generated from \{"random":\{"intensity":"40%","kinds":\["flaky"\]\}\}\n {2}- \{ at: /);
    expect(source).not.toContain("random:");
    expect(world.faults.at(-1)?.params.value).toMatchObject({ loss: 0.4 });
    expect(parseDocument(source).errors).toEqual([]);
  });

  it("counts what was drawn by kind, the most first", () => {
    const { random } = parse("version: 1\nprotocol: raft\nduration: 20s\nfaults: [{ at: 1s, crash: n1 }, { random: {} }]", 7);
    const counts = random?.kinds.map(({ count }) => count) ?? [];
    expect(counts).toEqual(counts.slice().sort((a, b) => b - a));
    expect(counts.reduce((sum, count) => sum + count, 0)).toBe((random?.schedule.length ?? 0) - 1);
  });
});

/** The last moment at which a random schedule changes anything, in seconds of a run of the longest sort. */
const lastOf = (text: string): number => {
  const spans = (parse(`version: 1\nprotocol: raft\nseed: 2\n${text}`).random?.schedule as DrawnFault[]).map(spanOf);
  return Math.max(...spans.map(([, until]) => until)) / SECOND;
};

describe("the last phase", () => {
  it("is as long as `progress` asks for", () => {
    expect(lastOf("duration: 20s\nfaults: [{ random: {} }]\nexpect: { progress: { within: 7s } }")).toBe(13);
  });

  it("is a fifth of the workload's time where nothing is said: from 2s to 12s it begins at 10s", () => {
    expect(lastOf("duration: 20s\nworkload: { from: 2s, until: 12s }\nfaults: [{ random: {} }]")).toBe(10);
  });

  it("leaves `converged` its time", () => {
    expect(lastOf("duration: 20s\nfaults: [{ random: {} }]\nexpect: { progress: { within: 7s }, converged: { within: 2s } }")).toBe(11);
  });

  it("begins where the item's own window ends", () => {
    expect(lastOf("duration: 20s\nfaults: [{ between: [3s, 8s], random: {} }]")).toBe(8);
    expect(lastOf("duration: 20s\nfaults: [{ at: 3s, for: 4s, random: {} }]")).toBe(7);
  });
});

/** What the clients saw and when the faults that did something ended, held against the metric: an independent way to the same figure. */
it("recovery.time is the time from the last end or lasting beginning of a fault to the last first answer, by the history", () => {
  for (let seed = 1; seed <= sampled(4, 12); seed += 1) {
    const heal = seed % 2 === 0 ? "quorum" : "all";
    const text = `version: 1\nprotocol: raft\nnodes: 5\nduration: 8s\nworkload: { rate: 60/s }\nfaults: [{ random: { heal: ${heal}, intensity: 50% } }]\nexpect: { progress: { within: 2s } }`;
    const { result, history } = run(parse(text, seed));
    const since = Math.max(...result.faults.filter(({ did }) => did).map(({ fromNs, untilNs }) => untilNs ?? fromNs));
    const open = new Map<number, number>();
    const answered = new Map<string, number>();
    for (const { type, process, client, time, error } of history) {
      if (type === "invoke") open.set(process, time);
      else if ((type === "ok" || error === "mismatch") && (open.get(process) as number) > since && !answered.has(client)) answered.set(client, time);
    }
    expect(answered.size).toBe(3);
    expect([seed, result.metrics["recovery.timeNs"]]).toEqual([seed, Math.max(...answered.values()) - since]);
    const verdicts = Object.fromEntries(result.expectations.map(({ name, verdict }) => [name, verdict]));
    expect(verdicts).toMatchObject({ invariants: "pass", progress: "pass", linearizable: "pass" });
    expect(result.verdict).toBe("pass");
  }
});

describe("what contradicts itself", () => {
  it.each([
    ["an unknown kind", "faults: [{ random: { kinds: [crsh] } }]", expect.stringMatching(/^3:30 expected partition, .*, crash or \d+ more .*, found `crsh`, did you mean `crash`\?$/)],
    ["what ends the others", "faults: [{ random: { kinds: [heal] } }]", expect.stringMatching(/^3:30 expected .*, found `heal`/)],
    ["an unknown key", "faults: [{ random: { kind: [crash] } }]", "3:22 unknown key `kind`, did you mean `kinds`?"],
    ["a kind twice", "faults: [{ random: { kinds: [crash, crash] } }]", "3:37 `crash` is listed twice"],
    ["no kinds", "faults: [{ random: { kinds: [] } }]", "3:29 `kinds` must list at least one kind of fault"],
    ["kinds that are no list", "faults: [{ random: { kinds: crash } }]", "3:29 expected a list, found `crash`"],
    ["an intensity of nothing", "faults: [{ random: { intensity: 0% } }]", "3:33 an intensity of 0% generates no faults"],
    ["an intensity without a percent sign", "faults: [{ random: { intensity: 0.3 } }]", "3:33 a percentage needs a percent sign: 1%, 0.5%"],
    ["phases that are neither", "faults: [{ random: { phases: some } }]", "3:30 expected true or false, found `some`"],
    ["a misspelt healing", "faults: [{ random: { heal: quorm } }]", "3:28 expected all or quorum, found `quorm`, did you mean `quorum`?"],
    ["nothing at all", "faults: [{ random: }]", "3:12 expected a map of keys and values, found nothing"],
    ["a kind that nothing here can suffer", "faults: [{ random: { kinds: [slowCpu] } }]", "3:30 `slowCpu` needs a service time, such as `cpu: { perMessage: 1ms }`"],
    ["a ring of two", "nodes: 2\nfaults: [{ random: { kinds: [ring] } }]", "4:30 `ring` needs at least three nodes"],
    ["a series", "faults: [{ every: 1s, random: {} }]", "3:12 the key `every` is not allowed here: `random` chooses its own timing"],
    ["an event to wait for", "faults: [{ when: election.won, random: {} }]", "3:12 the key `when` is not allowed here: `random` chooses its own timing"],
    ["two windows", "faults: [{ at: 1s, between: [1s, 2s], random: {} }]", "3:12 `between` and `at` cannot be used together"],
    ["a window beyond the run", "faults: [{ between: [5s, 12s], random: {} }]", "3:21 this window ends at 12s, but the run ends at 10s"],
    ["a beginning beyond the run", "faults: [{ at: 10s, random: {} }]", "3:16 this fault would start at 10s, but the run ends at 10s"],
    ["an end beyond it", "faults: [{ at: 9s, for: 2s, random: {} }]", "3:25 these random faults would end at 11s, but the run ends at 10s"],
    ["a window of a moment", "faults: [{ between: [5s, 5010ms], random: {} }]", "3:21 these random faults have only 10ms: from 5s to 5.01s"],
    [
      "no time before the calm",
      "duration: 5s\nfaults: [{ random: {} }]\nexpect: { progress: true }\nworkload: { from: 0s }",
      "4:10 these random faults have no time: from 0s to 0s",
    ],
    [
      "no time for the calm itself",
      "duration: 4s\nfaults: [{ random: {} }]\nexpect: { progress: true }",
      "5:21 `progress` needs 5s of client activity after the start of the workload at 1s, but the workload ends at 4s",
    ],
    [
      "a window that leaves progress no time",
      "faults: [{ between: [1s, 8s], random: {} }]\nexpect: { progress: true }",
      "4:21 `progress` needs 5s of client activity after the end of the random faults at 8s, but the workload ends at 10s",
    ],
    [
      "a window that leaves convergence no time",
      "workload: { until: 9s }\nfaults: [{ between: [1s, 9.5s], random: {} }]\nexpect: { converged: true }",
      "5:22 `converged` needs 1s after the end of the random faults at 9.5s, but the run ends at 10s",
    ],
    ["a majority of two", "nodes: 2\nfaults: [{ random: { heal: quorum } }]", "4:28 `heal: quorum` needs at least three nodes, but the cluster has 2"],
    ["a quorum by kinds that take nobody out", "faults: [{ random: { kinds: [slow], heal: quorum } }]", "3:43 `heal: quorum` needs a kind of fault that can disable a node permanently"],
    [
      "two quorums",
      "faults: [{ random: { heal: quorum } }, { random: { heal: quorum } }]",
      "3:58 only one random schedule can use `heal: quorum`, because two could leave different majorities healthy",
    ],
    [
      "agreement of what stays broken",
      "faults: [{ random: { heal: quorum } }]\nexpect: { converged: true }",
      "4:22 `converged` requires all running nodes to agree, but `heal: quorum` leaves some nodes faulty",
    ],
  ])("%s", (_what, text, ...expected) => expect(mistakes(text)).toEqual(expected));

  it("a duration that would suffice does", () => {
    const text = "faults: [{ random: {} }]\nexpect: { progress: true }";
    try {
      parse(`version: 1\nprotocol: raft\nduration: 5s\n${text}`);
      expect.unreachable();
    } catch (error) {
      const [first] = (error as InputError).diagnostics;
      const cure = /set `(duration: .*)` or longer/.exec(first?.hint ?? "")?.[1];
      expect(cure).toBe("duration: 5.1s");
      expect(parse(`version: 1\nprotocol: raft\n${cure}\n${text}`).random?.schedule.length).toBeGreaterThan(0);
    }
  });
});
