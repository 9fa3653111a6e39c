// @module-tag extended
import { describe, expect, expectTypeOf, test } from "vitest";
import { watchRules } from "../../../sim/campaign/audit/rules.ts";
import { combine, defineInvariant, defineProtocol, explore, extend, ms } from "../../../sim/index.ts";
import { protocols, run, withMutant, type AnyProtocol, type MessageOf, type StateOf } from "../../../sim/index.ts";
import { withInheritance } from "../../../sim/protocol/variants/inheritance.ts";
import { promisesUnder } from "../../../sim/scenario/contract/guarantees.ts";
import type { BundledTypes } from "../../../protocols/types.ts";
import { slow } from "../../cases.ts";

const runOf = (protocol: AnyProtocol, more: object = {}) =>
  run({ version: 2, protocol, duration: "2s", workload: { clients: 2, rate: "20/s" }, ...more });
const remarksOf = (protocol: AnyProtocol, kind: string, more?: object) =>
  (runOf(protocol, more).remarks ?? []).filter((remark) => remark.kind === kind).map(({ text }) => text);

const counting = extend("raft", { name: "counting", state: () => ({ won: 0 }), durable: ["won"] }, (base) => ({
  rules: {
    beginTerm(state, ctx) {
      state.won += 1;
      base.rules.beginTerm(state, ctx);
    },
  },
}));

const neverCommits = extend("raft", { name: "never-commits" }, (base) => ({
  rules: { mayCommit: (state, index, ctx) => base.rules.mayCommit(state, index, ctx) && ctx.now < 0 },
}));

const wrapped = (table: object = {}) =>
  Object.fromEntries(Object.entries(table).map(([name, code]) => [name, (...given: unknown[]) => code(...given)]));

test.each(Object.keys(protocols))("wrapping every handler and send of %s keeps its digest", slow, (name) => {
  const original = protocols[name]!;
  const passOn = (_: unknown, message: unknown, to: string, ctx: any) => ctx.send(to, message);
  const same = extend(
    original as any,
    { name: original.name, state: () => ({ unusedField: 0 }) },
    (base: any): any => ({
      onMessage: wrapped(base.onMessage),
      onTimer: wrapped(base.onTimer),
      onSend: Object.fromEntries(Object.keys(base.onMessage).map((type) => [type, passOn])),
    }),
  );
  const digestOf = (protocol: AnyProtocol) =>
    run({ version: 2, protocol, duration: "1s", workload: { from: "300ms" } }).digest;
  expect(digestOf(same)).toBe(digestOf(original));
});

describe("types", () => {
  test("a base has its types by name and by value, also a preset and a CRDT", () => {
    const byValue = extend(protocols.raft, { name: "x" }, () => ({}));
    expectTypeOf<StateOf<typeof byValue>["currentTerm"]>().toEqualTypeOf<number>();
    const crdt = extend("crdt-or-set", { name: "x", state: () => ({ mine: "" }) }, () => ({}));
    expectTypeOf<StateOf<typeof crdt>["mine"]>().toEqualTypeOf<string>();
    const preset = extend(
      "etcd",
      { name: "x", state: (ctx) => ({ timeout: ctx.options["election-timeout"] }) },
      () => ({}),
    );
    expectTypeOf<StateOf<typeof preset>["timeout"]>().toEqualTypeOf<number>();
    expect([byValue, crdt, preset].map(({ name }) => name)).toEqual(["x", "x", "x"]);
  });

  test("every CRDT has a typed name", () => {
    const typed: Extract<keyof BundledTypes, `crdt-${string}`>[] = [
      ...(["crdt-g-counter", "crdt-pn-counter", "crdt-bounded-counter", "crdt-g-set", "crdt-2p-set"] as const),
      ...(["crdt-or-set", "crdt-lww-element-set", "crdt-lww-register", "crdt-mv-register", "crdt-ew-flag"] as const),
      ...(["crdt-dw-flag", "crdt-orswot", "crdt-lww-cart", "crdt-map", "crdt-rga", "crdt-fugue", "crdt-tree"] as const),
    ];
    expect(typed.toSorted()).toEqual(
      Object.keys(protocols)
        .filter((name) => name.startsWith("crdt-"))
        .toSorted(),
    );
  });

  test("a message with a union of types reaches each handler with its fields", () => {
    const protocol = defineProtocol<{ sum: number }, { type: "A" | "B"; n: number }>({
      name: "union",
      boot: () => ({ sum: 0 }),
      onRequest: {},
      onMessage: {
        A: (state, { n }) => void (state.sum += n),
        B: (_, message) => void expectTypeOf(message.type).toEqualTypeOf<"B">(),
      },
    });
    const state = { sum: 0 };
    protocol.onMessage.A(state, { type: "A", n: 2 }, "n1", undefined!);
    expect(state.sum).toBe(2);
  });
});

describe("extend", () => {
  test("invariants add to the base's, and see the new state", () => {
    const checked = extend(counting, { name: "checked" }, () => ({
      invariants: [defineInvariant("never wins", (node) => node.won === 0)],
    }));
    expect(checked.invariants).toHaveLength(protocols.raft.invariants!.length + 1);
    expect(runOf(checked).verdict).toBe("fail");
    expect(runOf(counting).verdict).toBe("pass");
    expect(explore({ version: 2, protocol: checked, nodes: 2, explore: { operations: 0, timeouts: 1 } }).verdict).toBe(
      "fail",
    );
  });

  test("a mutant of the base runs below the extension's rule", () => {
    const { rules } = withMutant(neverCommits, "commit-old-term");
    const state = { log: { at: () => ({ term: 1 }) }, currentTerm: 2 };
    expect([-1, 1].map((now) => rules.mayCommit(state, 1, { now }))).toEqual([true, false]);
  });

  test.each([
    ["raftt", { name: "x" }, {}, /no bundled protocol `raftt`, did you mean `raft`/],
    ["raft", {}, {}, /needs a name/],
    ["raft", { name: "x", timer: [] }, {}, /no option `timer`/],
    ["raft", { name: "x", rules: { majority: () => 1 } }, {}, /already has the rule `majority`/],
    ["raft", { name: "x", timers: ["heartbeat"] }, {}, /already has the timer `heartbeat`/],
    ["raft", { name: "x", timers: ["mine"] }, {}, /timers.mine has no handler/],
    ["raft", { name: "x", messageFields: { Append: () => ({}) } }, {}, /Append is no message of raft/],
    ["abd", { name: "x", entryFields: () => ({}) }, {}, /needs the rule `appendEntry`/],
    ["raft", { name: "x", clientState: () => ({}) }, {}, /needs a client program/],
    ["abd", { name: "x", clientState: {} }, {}, /`clientState` must be a function/],
    ["raft", { name: "x" }, { onMessage: { Ping() {} } }, /declare it in `messages`/],
    ["raft", { name: "x" }, { options: {} }, /move `options` to the second argument/],
    ["raft", { name: "x" }, { inherited: { matching: false } }, /is no invariant of raft, which has: election safety/],
    ["raft", { name: "x" }, { invariants: [{ name: "log matching" }] }, /already has the invariant/],
  ])("a wrong extension is refused (%#)", (base, additions, behaviour, error) => {
    expect(() => (extend as any)(base, additions, () => behaviour)).toThrow(error);
  });

  test.each([
    ["round", /state field `round`/],
    ["term", /shown field `term`/],
  ])("a new field may not hide the base's %s", (field, error) => {
    const clash = extend("raft", { name: "x", state: () => ({ [field]: 0 }) }, () => ({}));
    expect(() => clash.inspect!(clash.boot({ options: {} } as never))).toThrow(error);
  });

  test("a client gets typed fields beside those of the base's client", () => {
    const counted = extend("abd", { name: "counted", clientState: () => ({ reads: 0 }) }, () => ({
      client: {
        onOperation: {
          read(state, operation, ctx) {
            expectTypeOf(state).toEqualTypeOf<{ reads: number }>();
            state.reads += 1;
            ctx.complete(operation, { type: "ok", value: state.reads });
          },
        },
      },
    }));
    const script = [
      { at: "0s", client: "c1", write: "k1", value: 2 },
      { at: "500ms", client: "c1", read: "k1", returns: 1 },
      { at: "600ms", client: "c1", read: "k1", returns: 2 },
    ];
    const { expectations, metric } = runOf(counted, { workload: { script } });
    expect(expectations.find(({ name }) => name === "returns")?.verdict).toBe("pass");
    expect(metric("operations.ok")).toBe(3);
  });

  test("a client's handlers call the base's without a cast", () => {
    const additions = { name: "observed", clientState: () => ({ responses: 0 }) };
    const observed = extend("abd", additions, (base) => ({
      client: {
        onOperation: { read: (state, operation, ctx) => base.client.onOperation["read"]!(state, operation, ctx) },
        onMessage: {
          Held(state, message, from, ctx) {
            state.responses += 1;
            if (state.responses === 1) ctx.emit("first.response");
            base.client.onMessage.Held(state, message, from, ctx);
          },
        },
      },
      metrics: { responded: { kind: "count", event: "first.response", summary: "Clients that got a response." } },
    }));
    const { verdict, metric } = runOf(observed);
    expect(verdict).toBe("pass");
    expect(metric("responded.count")).toBe(2);
    expect(metric("operations.ok")).toBe(runOf(protocols.abd).metric("operations.ok"));
  });

  test("a new message contains an inherited one", () => {
    type Accept = MessageOf<"multi-paxos", "Accept">;
    expectTypeOf<Accept["slot"]>().toEqualTypeOf<number>();
    expectTypeOf<MessageOf<typeof counting, "TimeoutNow">["term"]>().toEqualTypeOf<number>();
    const messages = { Envelope: ({ accept }: { accept: Accept }) => `Envelope for slot ${accept.slot}` };
    const enveloped = extend("multi-paxos", { name: "enveloped", messages }, (base) => ({
      onSend: { Accept: (_, accept, to, ctx) => ctx.send(to, { type: "Envelope", accept }) },
      onMessage: {
        Envelope: (state, { accept }, from, ctx) => base.onMessage.Accept(state, accept, from, ctx),
        Accept() {
          throw new Error("An Accept was sent without its envelope.");
        },
      },
    }));
    const { verdict, metric } = runOf(enveloped);
    expect(verdict).toBe("pass");
    expect(metric("operations.ok")).toBe(runOf(protocols["multi-paxos"]).metric("operations.ok"));
  });

  test("a custom protocol gets a message and a timer", () => {
    const idle = defineProtocol<{ boots: number }>({
      name: "idle",
      boot: () => ({ boots: 1 }),
      onMessage: {},
      onRequest: {},
    });
    const messages = { Ping: ({ count }: { count: number }) => `Ping ${count}` };
    const pinging = extend(idle, { name: "ping", state: () => ({ heard: 0 }), messages, timers: ["ping"] }, () => ({
      onStart: (_, ctx) => ctx.setTimer("ping", ms(10)),
      onTimer: { ping: (state, ctx) => ctx.send(ctx.pick(ctx.peers), { type: "Ping", count: state.boots }) },
      onMessage: { Ping: (state, { count }) => void (state.heard += count) },
      invariants: [defineInvariant("hears nothing", (node) => node.heard === 0)],
    }));
    expect(runOf(pinging, { workload: { clients: 0 } }).violations[0]?.message).toMatch(/heard/);
  });

  test("a new timer of a preset can call the model's rules", () => {
    const padding = extend("etcd", { name: "padding", timers: ["pad"] }, (base) => ({
      onStart(state, ctx) {
        base.onStart?.(state, ctx);
        ctx.setTimer("pad", ms(500));
      },
      onTimer: {
        pad(state, ctx) {
          if (state.role !== "leader") return;
          ctx.rules.appendEntry(state, { term: state.currentTerm, command: null }, ctx);
          ctx.rules.replicate(state, ctx);
        },
      },
      invariants: [defineInvariant("commits only the no-op", (node) => node.commitIndex < 2)],
    }));
    expect(runOf(padding, { workload: { clients: 0 } }).violations[0]?.message).toMatch(/commitIndex\D+2/);
  });

  test("two extensions combine", () => {
    const both = combine(counting, neverCommits);
    expect(both.durable).toContain("won");
    expect(runOf(both).history.some(({ type }) => type === "ok")).toBe(false);
    expect(() => combine(counting, protocols.chain)).toThrow(/on the same protocol/);
  });

  test.each([
    [true, true, ["base", "first", "second"]],
    [true, false, ["second", "base", "first"]],
    [false, true, ["first", "base", "second"]],
    [false, false, ["second", "first", "base"]],
  ])("each `onStart` of a combination runs once, if they call the base's: %s, %s", (firstCalls, secondCalls, order) => {
    const started: string[] = [];
    const starting = (protocol: AnyProtocol, name: string, callsBase: boolean) =>
      extend(protocol, { name }, (base) => ({
        onStart(state, ctx) {
          if (callsBase) base.onStart?.(state, ctx);
          started.push(name);
        },
      }));
    const root = starting(protocols.raft, "base", true);
    const both = combine(starting(root, "first", firstCalls), starting(root, "second", secondCalls));

    runOf(both, { nodes: 1, duration: "100ms", workload: { clients: 0 } });
    expect(started).toEqual([...order, ...order]); // `run` runs a scenario twice.
  });

  test("the second replacement of a handler reaches the first", () => {
    const calls: string[] = [];
    const noting = (name: string) =>
      extend("raft", { name }, (base) => ({
        onMessage: {
          RequestVote(state, message, from, ctx) {
            calls.push(name);
            base.onMessage.RequestVote(state, message, from, ctx);
          },
        },
      }));
    expect(runOf(combine(noting("first"), noting("second"))).verdict).toBe("pass");
    expect(calls.slice(0, 2)).toEqual(["second", "first"]);
  });

  test("a combination refuses two different options of one name", () => {
    const having = (name: string, value: number) =>
      extend("raft", { name, options: { batch: { type: "integer", default: value } } }, () => ({}));
    expect(() => combine(having("first", 1), having("second", 2))).toThrow(/option `batch`.*second/);
    expect(combine(having("first", 1), having("second", 1)).options).toHaveProperty("batch");
  });

  test("a rule or an event that does not exist is an error", () => {
    const wrong = (behaviour: object) => () => runOf(extend("raft", { name: "wrong" }, () => behaviour));
    const rules = { isQourum: () => true };
    expect(wrong({ rules })).toThrow("rules.isQourum is not in raft");
    expect(wrong({ mutants: { lax: { summary: "", rules: { whatever: () => true } } } })).toThrow("`whatever`");
    expect(() => runOf({ ...protocols.raft, rules: { ...protocols.raft.rules, ...rules } })).toThrow(
      /`isQourum` is not a rule of raft.*`isQuorum`/,
    );

    const invariants = [{ name: "mine", summary: "", onEvent: { "election.wno": () => undefined } }];
    expect(wrong({ invariants })).toThrow(/`election.wno`, which is not an event.*`election.won`/);
    expect(wrong({ invariants, events: { "election.wno": "Mine." } })).not.toThrow();
  });

  test("a dropped invariant stays dropped, and is named, in a further variant", () => {
    const lax = extend("raft", { name: "lax" }, () => ({ inherited: { "log matching": false } }));
    for (const variant of [lax, combine(counting, lax), { ...lax, invariants: [] }]) {
      expect(remarksOf(variant, "checks.replaced")).toEqual(["the variant does not check raft's “log matching”"]);
    }
  });
});

describe("a variant that is written with a spread", () => {
  const { raft } = protocols;
  const half = { ...raft, rules: { ...raft.rules, majority: (nodes: number) => Math.floor(nodes / 2) } };
  const split = { nodes: 4, faults: [{ at: "700ms", for: "1s", partition: [["n1", "n2"], "rest"] }] };
  const mine = defineInvariant("mine", (node) => node.commitIndex < 1);

  test("keeps the base's invariants, unless it omits and names them", slow, () => {
    const violated = (fields: object) =>
      runOf({ ...half, ...fields }, split).violations.map(({ invariant }) => invariant);
    const [first] = violated({});
    expect(violated({ invariants: [] })).toContain(first);
    expect(violated({ knownUntested: ["inherited"] })).toContain(first);
    expect(violated({ invariants: [], knownUntested: ["inherited"] })).not.toContain(first);
  });

  test("checks an invariant once, although it is listed twice", () => {
    expect(runOf({ ...raft, invariants: [mine, mine] }).violations).toHaveLength(1);
  });

  // A follower that is cut off goes on answering reads, which is not linearizable.
  const staleReads = {
    duration: "3s",
    options: { mutant: "follower-reads" },
    workload: { rate: "50/s", keys: 1, target: "any" },
    faults: [{ at: "1s", for: "1s", isolate: "follower" }],
  };
  const dropping = { promises: { linearizable: false } };

  test.each([{ promises: {} }, { promises: { converged: true } }, { promises: undefined }])(
    "keeps the base's guarantees: %j",
    (fields) => {
      const { expectations } = runOf({ ...raft, ...fields } as AnyProtocol, staleReads);
      expect(expectations).toContainEqual(expect.objectContaining({ name: "linearizable", verdict: "fail" }));
    },
  );

  test.each<[string, AnyProtocol]>([
    ["promises", { ...raft, ...dropping }],
    ["promisesWith", { ...raft, promisesWith: () => dropping.promises }],
    ["an extension", extend("raft", { name: "lax" }, () => dropping)],
    ["its base", { ...extend("raft", { name: "lax" }, () => dropping), promises: { converged: true } }],
  ])("drops a guarantee that is false in %s, and says so", (_, variant) => {
    const { expectations, remarks } = runOf(variant, staleReads);
    expect(expectations.map(({ name }) => name)).not.toContain("linearizable");
    expect(remarks?.map(({ text }) => text)).toContain("the variant does not guarantee raft's `linearizable`");
  });

  test("keeps or drops a guarantee that depends on the base's options", () => {
    const namesOf = (fields: object) =>
      Object.keys(
        promisesUnder(withInheritance({ ...protocols["quorum-store"], ...fields }), { readYourWrites: true }),
      );
    expect(namesOf({ promisesWith: () => ({}) })).toContain("readYourWrites");
    expect(namesOf({ promises: { readYourWrites: false } })).not.toContain("readYourWrites");
  });

  test("keeps the base's options", () => {
    const options = { mine: { type: "integer", default: 3 } } as const;
    expect(runOf({ ...raft, options }, { options: { preVote: true, mine: 4 } }).verdict).toBe("pass");
  });

  test("has a warning for a replaced rule that is never called", () => {
    const variant = {
      ...raft,
      rules: { ...raft.rules, compact: (log: unknown, at: number) => raft.rules.compact(log, at) },
    };
    expect(remarksOf(variant, "protocol.unusedRule")).toEqual([expect.stringContaining("replaced rule `compact`")]);
    expect(remarksOf(variant, "protocol.unusedRule", { options: { snapshotEvery: 5 } })).toEqual([]);
  });
});

describe("Raft's quorum rules", () => {
  const regions = {
    nodes: { eu: 1, us: 2 },
    network: { zones: { "eu-us": "40ms" } },
    options: { preferredLeader: "eu", electionTimeout: "500ms..1s" },
    workload: { clients: 1, at: { eu: 1 }, rate: "10/s", operations: { write: 1 } },
    duration: "4s",
    expect: { invariants: "off" },
  };

  test("a hunt, which wraps each rule until its first call, gets the same run", () => {
    const protocol = withMutant(protocols.raft, "quorum-off-by-one");
    expect(runOf(watchRules(protocol, () => {})).digest).toBe(runOf(protocol).digest);
  });

  test.each([
    extend("raft", { name: "by-sets" }, () => ({ rules: { commitQuorums: (_, leader) => [[leader]] } })),
    extend("raft", { name: "by-region" }, (base) => ({
      rules: {
        isQuorum: (state, nodes, purpose, ctx) =>
          purpose === "commit"
            ? nodes.some((node) => ctx.regionOf(node) === "eu")
            : base.rules.isQuorum(state, nodes, purpose, ctx),
      },
    })),
  ])("$name commits without the 80 ms round trip to another region", (protocol) => {
    expect(runOf(protocol, regions).metric("latency.p50")).toBeLessThan(20e6);
  });

  test("the invariant on quorums follows a variant's sets, and still catches its mutant", () => {
    const leaderAlone = { commitQuorums: (_: unknown, leader: string) => [[leader]] };
    const mutants = { alone: { summary: "Commits alone.", rules: leaderAlone } };
    const more = {
      network: { latency: "10ms" },
      faults: [{ at: "1s", removeMember: "n3" }],
      options: { preferredLeader: "n1" },
    };
    const violated = (protocol: AnyProtocol, mutant?: string) =>
      run({ version: 2, protocol, duration: "2s", ...more }, { mutant }).violations.map(({ invariant }) => invariant);

    expect(violated(extend("raft", { name: "alone" }, () => ({ rules: leaderAlone })))).toEqual([]);
    const strict = extend("raft", { name: "all" }, () => ({
      rules: { commitQuorums: ({ voters }) => [voters] },
      mutants,
    }));
    expect(violated(strict, "alone")).toContain("decisions have a quorum");
  });

  test("a removed node does not depose the leader through a follower that has not seen the removal", () => {
    const lag = [500, 700, 900, 1100].map((at) => ({ at: `${at}ms`, slow: { link: ["n1", "n4"], by: "80ms" } }));
    const removal = [
      { at: "1500ms", block: { from: ["n1", "n2", "n3"], to: "n5" } },
      { at: "1510ms", removeMember: "n5" },
    ];
    const more = { nodes: 5, duration: "3s", options: { preferredLeader: "n1" }, faults: [...lag, ...removal] };
    expect(runOf(protocols.raft, more).metric("leader.changes")).toBe(1);
    expect(runOf(withMutant(protocols.raft, "removed-node-disrupts"), more).metric("leader.changes")).toBeGreaterThan(
      1,
    );
  });
});
