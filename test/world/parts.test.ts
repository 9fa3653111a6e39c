// @module-tag extended
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { counter } from "../../protocols/counter/index.ts";
import { raft } from "../../protocols/raft/index.ts";
import { defineSystem, run, scenarios, type AnyProtocol, type Request, type SystemCtx } from "../../sim/index.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { World } from "../../sim/world/world.ts";
import { Recording } from "./build.ts";

type State = { asked: number };
/** Hands on to the part what clients ask, and gives them its answer. */
const handOn = (state: State, { f, key, value, ...request }: Request, ctx: SystemCtx): void => {
  state.asked += 1;
  ctx.ask("config", { f, key, value }, { f, key, value, ...request });
};
const askSums = (state: State, { f, key, value, ...request }: Request, ctx: SystemCtx): void => {
  state.asked += 1;
  ctx.ask("sums", { f, key, value }, { f, key, value, ...request });
};
const desk = defineSystem<State>({
  name: "desk",
  model: "kv",
  parts: { config: raft },
  boot: () => ({ asked: 0 }),
  onMessage: {},
  onRequest: { read: handOn, write: handOn },
  onAnswer: (_, { about, reply }, ctx) => ctx.reply(about, reply),
});
const offices = defineSystem<State>({
  ...desk,
  name: "offices",
  parts: { config: raft },
  roles: { controller: { atLeast: 3, parts: ["config"] }, broker: { atLeast: 2, serves: true } },
});

/** Two attempts of one operation would reach the part as two. */
const workload = { clients: 2, rate: "30/s", retry: false, from: "1s", until: "4s" };
const scenario = (protocol: unknown, more: object) => ({
  version: 1,
  protocol: protocol as AnyProtocol,
  duration: "5s",
  workload,
  expect: { linearizable: true },
  ...more,
});
const worldOf = (protocol: AnyProtocol, more: object): { readonly world: World; readonly seen: Recording } => {
  const { world: config } = parseScenario(JSON.stringify({ ...scenario(protocol, more), protocol: protocol.name }), {
    file: "-",
    protocols: () => protocol,
    protocolNames: [protocol.name],
  });
  const seen = new Recording();
  return { world: new World(config, protocol, { sinks: [seen] }), seen };
};
const toEnd = (world: World): void => {
  while (world.step());
  world.finish("duration");
};

describe("a protocol that is made of others", () => {
  it("asks its part, whose leader may fail, and is answered in order", () => {
    const faults = [
      { at: "2s", for: "500ms", crash: "leader(config)" },
      { at: "3s", for: "300ms", partition: [["leader(config)"], "rest"] },
    ];
    const result = run(scenario(desk, { faults, options: { config: { preVote: true } } }));
    expect([result.verdict, result.violations, result.faults.map(({ nodes }) => nodes.length)]).toEqual([
      "pass",
      [],
      [1, 1],
    ]);
    expect(result.metrics["availability"]).toBeGreaterThan(0.7);
  });

  it("has the part's names with a prefix", () => {
    const { world, seen } = worldOf(desk as AnyProtocol, {
      faults: [
        { when: "config/election.won", pause: "follower(config)", for: "20ms" },
        { at: "2s", "config/transfer": "follower(config)" },
      ],
    });
    toEnd(world);
    const names = (kind: "send" | "timer" | "emit"): Set<string> => new Set(seen.of(kind).map(({ name }) => name));
    expect([...names("timer")].every((name) => name.startsWith("config/"))).toBe(true);
    expect(names("emit")).toContain("config/election.won");
    expect(names("send")).toContain("config/AppendEntries");
    expect(seen.of("fault").map(({ name }) => name)).toEqual(["pause", "config/transfer"]);
    expect(Object.keys(world.node(0).show())).toEqual(expect.arrayContaining(["asked", "config/role", "config/term"]));
  });

  it("goes on the same from a copy at any time", () => {
    const { world, seen } = worldOf(desk as AnyProtocol, {
      duration: "1500ms",
      workload: { ...workload, from: "500ms", until: "1400ms" },
      faults: [{ at: "800ms", for: "200ms", crash: "n2" }],
    });
    const forks: [copy: World, heard: Recording, from: number][] = [];
    for (let step = 0; world.step(); step += 1) {
      if (step % 40 !== 0) continue;
      const heard = new Recording();
      forks.push([world.copy({ sinks: [heard] }), heard, seen.lines.length]);
    }
    expect(forks.length).toBeGreaterThan(5);
    for (const [copy, heard, from] of forks) {
      while (copy.step());
      expect(heard.lines).toEqual(seen.lines.slice(from));
    }
  });

  it("is upgraded with its parts, which read what their earlier versions have saved", () => {
    const ledger = defineSystem<State>({
      ...desk,
      name: "ledger",
      model: "counter",
      parts: { sums: counter },
      onRequest: {
        increment: (state, request, ctx) => askSums(state, request, ctx),
        read: (state, request, ctx) => askSums(state, request, ctx),
      },
    });
    const { world, seen } = worldOf(ledger as AnyProtocol, { faults: [{ at: "2s", upgrade: "all", to: 2 }] });
    toEnd(world);
    const since = (name: string): boolean[] => [
      ...new Set(
        seen
          .of("send")
          .filter((event) => event.name === name)
          .map(({ time }) => time >= 2e9),
      ),
    ];
    expect([since("sums/Counts"), since("sums/ByClient")]).toEqual([[false], [true]]);
    const result = run(scenario(ledger, { faults: [{ at: "2s", upgrade: "all", to: 2 }] }));
    expect([result.verdict, result.violations]).toEqual(["pass", []]);
    expect(() => run(scenario(defineSystem<State>({ ...desk, name: "nested", parts: { desk } }), {}))).toThrow(
      "the part `desk` has parts of its own",
    );
  });

  it("may ask for what only a later version of its part serves", () => {
    const later = {
      ...counter,
      versions: {
        2: {
          onRequest: {
            peek: (_: unknown, request: Request, ctx: SystemCtx) => ctx.reply(request, { type: "ok", value: 0 }),
          },
        },
      },
    };
    const peeking = defineSystem<State>({
      ...desk,
      name: "peeking",
      model: "counter",
      parts: { sums: later as AnyProtocol },
      onRequest: { read: (_, request, ctx) => ctx.ask("sums", { f: "peek" }, request) },
    });
    const result = run(scenario(peeking, { faults: [{ at: "2s", upgrade: "n1", to: 2 }] }));
    expect([result.verdict, result.violations]).toEqual(["pass", []]);
  });

  it("shows the part's mistakes: a mutant of it is caught by its invariants", () => {
    const faults = [{ every: "400ms", crash: "leader(config)", for: "100ms" }];
    const of = (mutant: string | undefined) =>
      [1, 2].flatMap((seed) =>
        run(scenario(desk, { seed, faults, options: { mutant } })).violations.map(({ invariant }) => invariant),
      );
    expect(of(undefined)).toEqual([]);
    expect(of("config/double-vote")).toContain("config/one vote a term");
  });
});

describe("roles", () => {
  it("leave a question that the part does not serve with the node that asks it", () => {
    const mistaken = defineSystem<State>({
      ...offices,
      onRequest: { read: handOn, write: (_, request, ctx) => ctx.ask("config", { f: "put" }, request) },
    });
    const { violations } = run(scenario(mistaken, {}));
    expect(violations[0]?.message).toContain("ctx.ask: the part config does not serve put; it serves read, write, cas");
    expect(violations.flatMap(({ nodes }) => nodes).filter((node) => !node.startsWith("broker-"))).toEqual([]);
  });

  it("say who runs a part and who serves clients; others ask for it from afar", () => {
    const { world, seen } = worldOf(offices as AnyProtocol, {
      roles: { broker: { eu: 1, us: 2 } },
      faults: [
        { at: "2s", for: "300ms", pause: "role(controller)" },
        { at: "3s", join: "broker-4" },
      ],
    });
    expect(world.config.nodes).toEqual([
      "controller-1",
      "controller-2",
      "controller-3",
      "broker-1",
      "broker-2",
      "broker-3",
      "broker-4",
    ]);
    toEnd(world);
    const asked = new Set(
      seen
        .of("deliver")
        .filter(({ peer }) => world.isClient(peer))
        .map(({ node }) => world.nameOf(node)),
    );
    expect([...asked].sort()).toEqual(["broker-1", "broker-2", "broker-3", "broker-4"]);
    expect(new Set(seen.of("timer").map(({ node }) => world.topology.roleOf(node)))).toEqual(new Set(["controller"]));
    expect(seen.of("fault")[0]?.data).toMatchObject({ nodes: ["controller-1", "controller-2", "controller-3"] });
    expect(seen.of("ok").length).toBeGreaterThan(50);
  });

  it("are warned of where a selector nearly names one, and so strikes nobody", () => {
    const faults = ["brokers", "broker", "candidate"].map((role) => ({
      at: "2s",
      for: "10ms",
      pause: `role(${role})`,
    }));
    expect(run(scenario(offices, { faults })).warnings).toEqual([
      "`role(brokers)` is not a declared role and may match no node, did you mean `broker`?",
    ]);
  });

  it("have a part's command drawn about the nodes that run it", () => {
    const namedIn = (faults: readonly object[] = []): string[] =>
      faults.flatMap((fault) => (fault as { "config/transfer"?: string })["config/transfer"] ?? []);
    const scheduled = (random: object): string[] =>
      [1, 2, 3, 4].flatMap((seed) => {
        const text = JSON.stringify({
          version: 1,
          protocol: "offices",
          seed,
          duration: "30s",
          faults: [{ random: { kinds: ["config/transfer"], ...random } }],
        });
        return namedIn(
          parseScenario(text, { file: "-", protocols: () => offices as AnyProtocol, protocolNames: ["offices"] }).random
            ?.schedule,
        );
      });
    const drawn = fc
      .sample(scenarios(offices, { nodes: [5], faults: ["config/transfer"] }), { numRuns: 50, seed: 7 })
      .flatMap(({ faults }) => namedIn(faults));
    const controllers = new Set(["controller-1", "controller-2", "controller-3"]);
    expect([scheduled({}), scheduled({ nodes: "role(broker)" }), drawn].map((names) => new Set(names))).toEqual([
      controllers,
      controllers,
      controllers,
    ]);
    expect(new Set(scheduled({ nodes: ["controller-2", "broker-1"] }))).toEqual(new Set(["controller-2"]));
  });

  it("have a part's command asked of its leader, and of nobody who does not run it", () => {
    const faults = [
      { at: "0s", "config/transfer": "controller-1" }, // Nobody leads yet, and the operator asks around.
      { at: "2s", "config/transfer": "follower(config)" },
      { at: "3s", "config/transfer": "follower(config)", to: "broker-1" },
    ];
    const result = run(scenario(offices, { roles: { broker: 9 }, faults }));
    expect(result.violations).toEqual([]);
    expect(result.faults.map(({ answer }) => answer?.type)).toEqual(["ok", "ok", undefined]);
    expect(result.faults.slice(1).map(({ nodes }) => nodes)).toEqual([["controller-1"], []]);
  });
});
