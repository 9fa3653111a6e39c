import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { faultsOf, readData, type ScenarioData, withFaults, writeData } from "../../sim/campaign/shrink/data.ts";
import { fewest } from "../../sim/campaign/shrink/fewest.ts";
import { isSameFailure, shrink } from "../../sim/campaign/shrink/shrink.ts";
import { cases, isNightly, slow } from "../cases.ts";
import { attempt, failing, GENERATED, registry, shrunk, storm } from "./shrink-support.ts";

describe("taking items out", () => {
  const items = Array.from({ length: 40 }, (_, index) => index);

  it("finds exactly those that the failure needs, wherever they stand", async () => {
    await fc.assert(
      fc.asyncProperty(fc.uniqueArray(fc.constantFrom(...items), { maxLength: 5 }), async (needed) => {
        const left = await fewest(items, async (rest) => needed.every((one) => rest.includes(one)));
        expect(left).toEqual(needed.slice().sort((a, b) => a - b));
      }),
      { numRuns: cases(50) },
    );
  });

  it("tries a long list in parts alone where it is told so", async () => {
    let tests = 0;
    const left = await fewest(Array.from({ length: 1000 }, (_, index) => index), async (rest) => {
      tests += 1;
      return rest.includes(617);
    }, 10);
    expect(left).toContain(617);
    expect(left.length).toBeLessThanOrEqual(125);
    expect(tests).toBeLessThan(40);
  });

  it("leaves nothing that could be taken out by itself, whatever the test is", async () => {
    await fc.assert(
      fc.asyncProperty(fc.func(fc.boolean()), async (chance) => {
        const test = async (rest: readonly number[]): Promise<boolean> => rest.length === items.length || chance(rest.join());
        const left = await fewest(items, test);
        for (const one of left) expect(await test(left.filter((other) => other !== one))).toBe(false);
      }),
      { numRuns: cases(30) },
    );
  });
});

describe("a scenario's text", () => {
  it("is the same for the same data, a fault and an operation a line", () => {
    const data = readData("faults: [{at: 1s, crash: n1}, { at: 2s, for: 1s, partition: [[n1, n2], rest] }]\nnodes: 3 # three\nversion: 1\nprotocol: raft\nworkload: { script: [{ at: 1s, client: c1, read: k1 }], clients: 1 }\n");
    const text = `version: 1
protocol: raft
nodes: 3
workload:
  script:
    - { at: 1s, client: c1, read: k1 }
  clients: 1
faults:
  - { at: 1s, crash: n1 }
  - { at: 2s, for: 1s, partition: [ [ n1, n2 ], rest ] }
`;
    expect(writeData(data)).toBe(text);
    expect(writeData(readData(text))).toBe(text);
  });
});

describe("shrinking", () => {
  const mutants: [string, number][] = [["quorum-off-by-one", 3]];
  it.each(isNightly ? ([["double-vote", 3], ["local-reads", 2], ["no-up-to-date-check", 3], ...mutants] as [string, number][]) : mutants)("%s: the result fails the same way, always, with at most 4 faults and 20 operations", async (mutant, seed) => {
    // A failure that depends on timing keeps its warm-up, whose heartbeats alone are a tenth of the run's events.
    const found = failing(storm(mutant, { from: "0s" }), seed);
    const before = readData(found.source);
    const result = await shrunk(found.source, found.target);

    const again = attempt(result.text);
    expect(again.kind).toBe("fail");
    expect(again.failures.some((one) => isSameFailure(one, found.target))).toBe(true);
    expect(again.digest).toBe(result.outcome.digest);
    expect(result.faults).toBe(faultsOf(readData(result.text)).length);
    expect(result.faults).toBeLessThanOrEqual(Math.min(4, faultsOf(before).length));
    expect(result.operations).toBeLessThanOrEqual(20);
    expect(again.events).toBeLessThan(found.outcome.events / 10);
    expect(result.text).not.toContain("random");
  });

  it("shrinks a failure that depends on slow messages, and not on faults", slow, async () => {
    // A new-old inversion takes one write and two reads.
    const workload = { clients: 4, rate: "400/s", keys: { count: 1 }, operations: { read: 70, write: 30 } };
    const scenario = { version: 1, protocol: "abd", options: { mutant: "reads-store-nothing" }, nodes: 3, duration: "1s", network: { latency: "mix(70% 1ms 30% 20ms..60ms)" }, workload, expect: { linearizable: true } };
    const found = failing(JSON.stringify(scenario), 1);
    const { text, operations, pins } = await shrunk(found.source, found.target, 600);
    expect(operations).toBeLessThanOrEqual(6);
    expect(pins).toBeLessThanOrEqual(10);
    expect(attempt(text).failures.some((one) => isSameFailure(one, found.target))).toBe(true);
  });

  it("lists the operations of a workload that ends long before its run", slow, async () => {
    const workload = { rate: "50/s", until: "1500ms", keys: { count: 2 }, target: "any", final: { after: "1s" } };
    const scenario = { ...readData(storm("local-reads")), nodes: 3, duration: "3s", workload, faults: [{ at: "500ms", for: "1s", isolate: "leader" }], expect: { linearizable: true, converged: { within: "1s" } } };
    const found = failing(JSON.stringify(scenario), 1);
    expect((await shrunk(found.source, found.target, 80)).operations).toBeLessThanOrEqual(4);
  });

  it("makes no attempt after it is stopped, and returns a scenario that fails", async () => {
    const found = failing(storm("double-vote"), 3);
    let made = 0;
    const onProgress = (progress: { attempts: number }): void => void (made = progress.attempts);
    const result = await shrink(found.source, { attempt, protocols: registry, target: found.target, mostAttempts: 1000, onProgress, isStopped: () => made >= 4 });
    expect(result.attempts).toBe(4);
    expect(attempt(result.text).failures.some((one) => isSameFailure(one, found.target))).toBe(true);
  });

  it("leaves no fault that could be taken out", slow, async () => {
    const found = isNightly ? failing(storm("local-reads"), 2) : failing(storm("no-up-to-date-check"), 3);
    const data = readData((await shrunk(found.source, found.target, 1500)).text);
    for (const [position] of faultsOf(data).entries()) {
      const rest = attempt(writeData(withFaults(data, faultsOf(data).filter((_, at) => at !== position))));
      expect(rest.failures.some((one) => isSameFailure(one, found.target))).toBe(false);
    }
  });

  it("comes to the same twice, however long an attempt takes to come back", slow, async () => {
    const found = failing(storm("double-vote"), 3);
    const once = await shrunk(found.source, found.target, 60);
    const later = await shrink(found.source, { attempt: (text) => Promise.resolve().then(() => attempt(text)), protocols: registry, target: found.target, mostAttempts: 60, stated: GENERATED });
    expect(later).toEqual(once);
  });

  it("stops when the attempts are over, with what it has", async () => {
    const found = failing(storm("double-vote"), 3);
    const { attempts, text, stoppedBy } = await shrunk(found.source, found.target, 5);
    expect([attempts, stoppedBy]).toEqual([5, "attempts"]);
    expect(attempt(text).failures.some((one) => isSameFailure(one, found.target))).toBe(true);
  });

  it("finds of a series of faults the one time that matters", slow, async () => {
    const scenario = { ...readData(storm("term-not-persisted")), faults: [{ every: "1s", between: ["1s", "7s"], for: "100ms", crash: "leader" }] };
    const found = failing(JSON.stringify(scenario), 1);
    const [fault, ...others] = faultsOf(readData((await shrunk(found.source, found.target, 300)).text));
    expect(others).toEqual([]);
    expect(Object.keys(fault ?? {})).toEqual(expect.not.arrayContaining(["every", "between"]));
  });

  it("says of what waited for an event when it struck, and leaves out what waited in vain", slow, async () => {
    const faults = [{ when: "election.won", after: "30ms", between: ["500ms", "7s"], for: "300ms", crash: "leader" }, { when: "election.won", nth: 40, between: ["1s", "7s"], for: "1s", pause: "n1" }, { at: "1s", for: "1s", isolate: "leader" }];
    const found = failing(JSON.stringify({ ...readData(storm("term-not-persisted")), faults }), 1);
    const left = faultsOf(readData((await shrunk(found.source, found.target, 300)).text));
    expect(left.map(({ when }) => when)).toEqual(left.map(() => undefined));
    expect(left.filter((fault) => "pause" in fault)).toEqual([]);
  });

  it("comes to its end where one pass undoes what another has done, and then finds that one fault is enough", slow, async () => {
    const faults = [{ at: "3.703s", for: "1.797s", diskError: "all", pages: "dirty", rate: "13%" }, { at: "3.883s", for: "294ms", partition: [["n1"], "rest"] }];
    const scenario = { version: 1, protocol: "raft", options: { mutant: "reply-before-persist" }, nodes: 3, seed: 3, duration: "5.6s", network: { latency: "5ms" }, workload: { clients: 0 }, faults, expect: { invariants: true } };
    const found = failing(JSON.stringify(scenario), 3);
    const { attempts, text } = await shrunk(found.source, found.target, 1000);
    expect(attempts).toBeLessThan(700);
    expect(faultsOf(readData(text))).toHaveLength(1);
  });

  it("spends no more events than it may, but for the last attempt", async () => {
    const found = failing(storm("double-vote"), 3);
    let [spent, last] = [0, 0];
    const counting = (text: string | ScenarioData): ReturnType<typeof attempt> => {
      const outcome = attempt(text);
      spent += last = outcome.events;
      return outcome;
    };
    await shrink(found.source, { attempt: counting, protocols: registry, target: found.target, mostAttempts: 1000, mostEvents: 20_000 });
    expect(spent - last).toBeLessThan(20_000);
  });

  it.each([["list-append", "append"], ["rw-register", "w"]])("comes down to two transactions of one step each, of %s: one writes, and one misses it", slow, async (model, write) => {
    const text = JSON.stringify({
      version: 1, protocol: "raft", options: { mutant: "local-reads" }, nodes: 5, duration: "5s",
      workload: { clients: 4, rate: "60/s", keys: { count: 3 }, operations: { txn: 100 }, txn: { length: "1..3", reads: "80%", model } },
      faults: [{ at: "2s", for: "2s", isolate: "leader" }, { at: "1s", for: "1s", flaky: { nodes: "all", loss: "5%" } }], expect: { strictSerializable: true },
    });
    const { source, target } = failing(text, 1);
    const { text: small, operations } = await shrunk(source, target);
    expect(operations).toBe(2);
    const { script } = (readData(small).workload ?? {}) as { script: { txn: string[] }[] };
    expect(script.map(({ txn }) => txn)).toEqual([[`${write} k1`], ["r k1"]]);
    expect((await attempt(small)).failures.some((one) => isSameFailure(one, target))).toBe(true);
  });

  it("leaves out what is said of an outage, whose cure names what a smaller scenario lacks", async () => {
    const incident = { date: "2020-11-02", source: "https://example.org", cure: { "faults.1.for": "1ms" } };
    const faults = [{ at: "1s", for: "2s", isolate: "leader" }, { at: "1s", for: "1s", slow: { nodes: "all", by: "1ms" } }];
    const found = failing(JSON.stringify({ ...readData(storm("local-reads")), duration: "4s", workload: { rate: "30/s", keys: { count: 1 }, target: "any" }, faults, incident }), 1);
    const { text, faults: left } = await shrunk(found.source, found.target, 60);
    expect([readData(text)["incident"], left]).toEqual([undefined, 1]);
  });

  it("counts down the nodes of a role that stand in zones", slow, async () => {
    const scenario = { version: 1, protocol: "chain", options: { mutant: "head-answers" }, roles: { controller: 3, server: { eu: 3, us: 2 } }, duration: "2s", workload: { rate: "100/s", keys: { count: 1 } }, expect: { linearizable: true } };
    const found = failing(JSON.stringify(scenario), 1);
    const { roles } = readData((await shrunk(found.source, found.target, 150)).text);
    expect((roles as { server: unknown }).server).toBeLessThan(5);
  });

  it("ends an attempt soon after the violation that it looks for", () => {
    const { source, target, outcome } = failing(storm("double-vote"), 3);
    const { failures, events } = attempt(source, { invariant: target.name });
    expect(failures.some((one) => isSameFailure(one, target))).toBe(true);
    expect(events).toBeLessThan(Math.min(target.event + 500, outcome.events));
  });

  it("says so where there is nothing to shrink", async () => {
    const target = { name: "one vote a term", message: "", shape: "", event: -1 };
    await expect(shrunk(JSON.stringify({ version: 1, protocol: "raft", duration: "1s" }), target)).rejects.toThrow("cannot shrink: this scenario does not violate “one vote a term”");
  });

  it("keeps an expectation that fails because nothing breaks", async () => {
    const text = JSON.stringify({ version: 1, protocol: "raft", duration: "2s", workload: { rate: "20/s" }, expect: { linearizable: false }, faults: [{ at: "1s", for: "200ms", isolate: "leader" }] });
    const found = failing(text, 1);
    const result = await shrunk(found.source, found.target, 200);
    expect(readData(result.text)["expect"]).toEqual({ linearizable: false });
    // Of nobody's operations it could not be said that they are linearizable.
    expect([result.faults, result.operations]).toEqual([0, 1]);
  });
});
