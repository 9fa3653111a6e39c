/** Small random protocols: the reductions, the plain search and the simulator must agree on what is reachable. */
import { expect, onTestFinished, test, vi } from "vitest";
import { Stream } from "../../sim/kernel/stream.ts";
import { explore, ms, run } from "../../sim/library.ts";
import { cases, isNightly, sampled } from "../cases.ts";

type Action = (state: any, ctx: any, from: string, hops: number) => void;

/** Nodes treat each other alike. A message or sync causes others only while it has hops left, so every search ends. */
function actionOf(random: Stream): Action {
  const [type, amount] = [["A", "B"][random.below(2)], 1 + random.below(2)];
  const actions: Action[] = [
    (state) => (state.seen = (state.seen + amount) % 3),
    (state) => (state.hidden = (state.hidden + amount) % 3),
    (state) => (state.seen = state.hidden),
    (state) => (state.seen = state.saved),
    (state, ctx) => ((state.saved = (state.saved + state.hidden + amount) % 3), ctx.persist()),
    (state, ctx) => (state.hidden = ctx.pick([0, amount])),
    (state, _, from) => ((state.hidden = Number(state.last === from)), (state.last = from)),
    (state, ctx) => ctx.disk.append("log", state.hidden),
    (_, ctx, __, hops) => hops > 0 && ctx.disk.sync(hops - 1),
    (_, ctx, from, hops) => hops > 0 && ctx.send(from, { type, hops: hops - 1 }),
    (_, ctx, __, hops) => hops > 0 && ctx.send(ctx.pick(ctx.peers), { type, hops: hops - 1 }),
    (_, ctx, __, hops) => hops > 1 && ctx.peers.forEach((peer: string) => ctx.send(peer, { type, hops: hops - 1 })),
  ];
  const [action, unless] = [actions[random.below(actions.length)]!, random.below(8)];
  return (state, ...rest) => state.hidden !== unless && action(state, ...rest);
}

/** Its invariant collects every view of the cluster in `views`, and is violated by the view `bad`. */
function protocolOf(seed: number, views: Set<string>, bad?: string): any {
  const random = new Stream(`protocol ${seed}`);
  const handler = (): Action => {
    const actions = [actionOf(random), actionOf(random), actionOf(random)];
    return (...args) => actions.forEach((action) => action(...args));
  };
  const [onA, onB, onTick, onSynced] = [handler(), handler(), handler(), handler()];
  const onChange = (_: null, node: string, view: any) => {
    const text = view.nodes
      .map((one: string) => `${view.incarnation(one)}:${view.shown(one)?.seen}`)
      .sort()
      .join(" ");
    views.add(text);
    return text === bad ? { message: text, nodes: [node] } : undefined;
  };
  return {
    name: "generated",
    boot: (ctx: any) => ({ seen: 0, hidden: ctx.disk.read("log").length % 3, saved: 0, last: null }),
    durable: ["saved"],
    inspect: ({ seen }: any) => ({ seen }),
    onStart: (_: any, ctx: any) => ctx.setTimer("tick", [ms(1), ms(20)]),
    onTimer: {
      tick(state: any, ctx: any) {
        onTick(state, ctx, ctx.self, 2);
        ctx.send(ctx.pick(ctx.peers), { type: "A", hops: 1 });
      },
    },
    onMessage: {
      A: (state: any, { hops }: any, from: string, ctx: any) => onA(state, ctx, from, hops),
      B: (state: any, { hops }: any, from: string, ctx: any) => onB(state, ctx, from, hops),
    },
    onSynced: (state: any, hops: number, ctx: any) => onSynced(state, ctx, ctx.self, hops),
    onRequest: {},
    invariants: [{ name: "view", summary: "", begin: () => null, onChange }],
    explore: { symmetric: true },
  };
}

const seeds = (count: number): number[] => Array.from({ length: cases(count) }, (_, at) => at + 2);
const states = sampled(5_000, 50_000);

test.for(seeds(2))("the reductions reach what the plain search reaches, in protocol %i", (seed, { skip }) => {
  const fifo = seed % 2 === 1;
  const fault = [{ crashes: 1 }, { drops: 1 }, { duplicates: 1 }][seed % 3];
  const scenario = { nodes: 3, network: { fifo }, explore: { timeouts: 1 + (seed % 5 === 4 ? 1 : 0), ...fault } };
  const [plain, reduced] = [new Set<string>(), new Set<string>()];
  const settings = { symmetry: false, partialOrder: false, states };
  if (explore({ ...scenario, protocol: protocolOf(seed, plain) }, settings).verdict === "unknown")
    skip("too many states");
  expect(explore({ ...scenario, protocol: protocolOf(seed, reduced) }).verdict).toBe("pass");
  expect([...reduced].sort()).toEqual([...plain].sort());

  // The view that was reached last is one of the furthest. The simulator confirms the way to it.
  const bad = [...plain].at(-1);
  expect(explore({ ...scenario, protocol: protocolOf(seed, new Set(), bad) }).counterexample?.failures).toHaveLength(1);
});

test.for(seeds(1))("the search reaches what simulated runs reach, in protocol %i", (seed, { skip }) => {
  const network = { fifo: seed % 2 === 1, latency: "1ms..20ms" };
  const [searched, simulated] = [new Set<string>(), new Set<string>()];
  // Each node's timer fires once per boot.
  const explored = {
    version: 1,
    protocol: protocolOf(seed, searched),
    nodes: 2,
    network,
    explore: { timeouts: 3, crashes: 1, drops: 3 },
  };
  if (explore(explored, { states }).verdict === "unknown") skip("too many states");
  for (let at = 1; at <= 12; at += isNightly ? 1 : 3) {
    const faults = [{ at: `${3 * at}ms`, for: "100us", crash: "random", lose: "torn" }];
    const scenario = { nodes: 2, duration: "200ms", disk: { sync: "1ms..10ms" }, network, faults };
    run({ ...scenario, protocol: protocolOf(seed, simulated) }, { seed: at });
  }
  expect([...simulated].filter((view) => !searched.has(view))).toEqual([]);
});

/** Ways to remember the records that arrived. Each returns how many it has seen, and is created once per protocol. */
type Tally = (own: any, record: object) => number;
const NOBODY = Object.freeze({ voter: null });
const tallies: { readonly [name: string]: () => Tally } = {
  includes: () => (own, record) => (own.list = own.list.includes(record) ? own.list : [...own.list, record]).length,
  "a Set of objects": () => (own, record) => new Set((own.list = [...own.list, record])).size,
  "!==": () => (own, record) => ((own.count += Number(own.list[0] !== record)), (own.list = [record]), own.count),
  "a constant": () => (own) => ((own.count += 2 * Number(own.list[0] === NOBODY)), (own.list = [NOBODY]), own.count),
  "a constant that is not frozen": () => {
    const none = { voter: null };
    return (own) => ((own.count += 2 * Number(own.last === none)), (own.last = none), own.count);
  },
  "two references": () => (own) => ((own.first.count += 1), own.second.count),
  "a counter outside": () => {
    let count = 0;
    return () => (count += 1);
  },
  "a Map outside": () => {
    const seen = new Map<number, object>();
    return (own, record) => seen.set((own.count += 1), record).size;
  },
  "a flag outside": () => {
    let wasCalled = false;
    return (own) => {
      const count = wasCalled ? 2 : 1;
      wasCalled = (own.count += 1) === 1;
      return count;
    };
  },
};

/** n2 repeats one vote on a timer, and n1 or an invariant tallies them. Counting `limit` votes is a violation. */
function tallyingProtocol(tally: Tally, place: string, limit: number): any {
  const begin = () => {
    const first = { count: 0 };
    return { list: [], last: null, count: 0, tally: 0, first, second: first };
  };
  const breach = (count: number) => (count >= limit ? { message: "too many", nodes: ["n1"] } : undefined);
  const hooks =
    place === "an invariant"
      ? { onEvent: { voted: (memory: any, _: string, { vote }: any) => breach(tally(memory, vote)) } }
      : { onChange: (_: any, node: string, view: any) => breach(view.shown(node).tally) };
  return {
    name: "tally",
    boot: begin,
    onStart: (_: any, ctx: any) => ctx.self === "n2" && ctx.setTimer("vote", ms(1)),
    onTimer: {
      vote: (_: any, ctx: any) => (
        ctx.send("n1", { type: "Vote", vote: { voter: "n2" } }),
        ctx.setTimer("vote", ms(1))
      ),
    },
    onMessage: {
      Vote(state: any, { vote }: any, _: string, ctx: any) {
        if (place === "an invariant") ctx.emit("voted", { vote });
        else state.tally = tally(state, vote);
      },
    },
    onRequest: {},
    invariants: [{ name: "tally", summary: "", begin, ...hooks }],
  };
}

const hazards = Object.keys(tallies).flatMap((name) =>
  ["a handler", "an invariant"].map((place) => [name, place] as const),
);

test.for(hazards)("the search does not pass what a run breaks through %s in %s", ([name, place]) => {
  const vote = [
    { timer: "vote", node: "n2" },
    { deliver: "Vote", from: "n2", to: "n1" },
  ];
  const scenario = (limit: number) => ({ protocol: tallyingProtocol(tallies[name]!(), place, limit), nodes: 2 });
  vi.spyOn(console, "warn").mockImplementation(() => {});
  onTestFinished(() => void vi.restoreAllMocks());
  expect(run({ ...scenario(2), duration: "5ms", schedule: [...vote, ...vote] }).verdict).toBe("fail");
  const verdictOf = (limit: number): string => {
    try {
      return explore({ ...scenario(limit), explore: { timeouts: 2 } }).verdict;
    } catch (error) {
      return (error as Error).message;
    }
  };
  expect(verdictOf(2)).toMatch(name.endsWith("outside") ? /^fail$|outside its state/ : /^fail$/);
  // Without a violation to find, only what the search models exactly may pass.
  if (name === "two references") expect(verdictOf(1_000)).toBe("pass");
  else if (place === "a handler") expect(verdictOf(1_000)).toMatch(/^unknown$|outside its state/);
});
