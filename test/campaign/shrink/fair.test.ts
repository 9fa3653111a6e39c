/** A failure that is made smaller keeps its cause: without the mistake the small scenario does not fail. */
import { expect, it } from "vitest";
import { readData, without, type Fields } from "../../../sim/campaign/shrink/data.ts";
import { attempter, shrink } from "../../../sim/campaign/shrink/shrink.ts";
import { defineProtocol, ms, type AnyProtocol, type Ctx, type Request } from "../../../sim/index.ts";
import { planOf, registry } from "../shrink-support.ts";
import { slow, slowCases } from "../../cases.ts";

type State = { count: number; toldAt: number; isStuck: boolean };
type Message = { type: "Count"; count: number };
type Context = Ctx<Message, "tell">;

function tell(state: State, ctx: Context): void {
  for (const peer of ctx.peers) ctx.send(peer, { type: "Count", count: state.count });
  ctx.setTimer("tell", ms(100));
}

/** Nodes tell each other the highest count. With the mistake, one that has answered twice at the same time of its clock tells no more. */
const teller = defineProtocol<State, Message, "tell">({
  name: "teller",
  boot: () => ({ count: 0, toldAt: -1, isStuck: false }),
  onStart: tell,
  onMessage: { Count: (state, { count }) => void (state.count = Math.max(state.count, count)) },
  onTimer: { tell },
  onRequest: {
    write(state: State, request: Request, ctx: Context) {
      Object.assign(state, {
        count: Math.max(state.count, request.operation + 1),
        isStuck: state.isStuck || state.toldAt === ctx.now,
        toldAt: ctx.now,
      });
      ctx.reply(request, { type: "ok" });
    },
  },
  replicated: ({ count }) => count,
  mutants: {
    stuck: {
      summary: "It tells no more.",
      onTimer: { tell: (state: State, ctx: Context) => (state.isStuck ? undefined : tell(state, ctx)) },
    },
  },
});

const greedy = {
  summary: "All but one have to answer.",
  rules: { quorum: (nodes: number) => Math.max(nodes - 1, Math.floor(nodes / 2) + 1) },
};
const protocols = {
  ...registry,
  teller: teller as AnyProtocol,
  abd: { ...(registry["abd"] as AnyProtocol), mutants: { greedy } },
};
const attempt = attempter(planOf(""), { protocols });

/** The scenario made small, and what fails in that without the mutant. */
async function small(scenario: object): Promise<{ readonly data: Fields; readonly failures: readonly string[] }> {
  const source = JSON.stringify({ version: 1, seed: 1, ...scenario });
  const data = readData(
    (await shrink(source, { attempt, protocols, target: attempt(source).failures[0]!, mostAttempts: 300 })).text,
  );
  return {
    data,
    failures: attempt(
      JSON.stringify({ ...data, options: without((data["options"] ?? {}) as Fields, "mutant") }),
    ).failures.map(({ name }) => name),
  };
}

const stopped = { skew: { nodes: "all", stopped: true } };

it.each([
  ["after their time", [{ at: "100ms", for: "1s", ...stopped }]],
  ...slowCases([
    "when they are healed",
    [
      { at: "100ms", ...stopped },
      { at: "1100ms", heal: "all" },
    ],
  ]),
])("clocks that go on %s do not stop for good where nodes are to converge", slow, async (_, faults) => {
  const workload = { clients: 1, rate: "20/s", operations: { write: 1 }, until: "1s" };
  const { failures } = await small({
    version: 1,
    protocol: "teller",
    options: { mutant: "stuck" },
    nodes: 3,
    duration: "3s",
    workload,
    faults,
    expect: { converged: { within: "1s" } },
  });
  expect(failures).toEqual([]);
});

it.each(["crash", "leave"])(
  "a minority that is gone by `%s` does not become half of the nodes where clients are to get on",
  slow,
  async (kind) => {
    const scenario = {
      version: 1,
      protocol: "abd",
      nodes: 5,
      duration: "2s",
      network: { latency: "20ms" },
      workload: { clients: 1, rate: "20/s" },
      faults: [{ at: "0s", [kind]: ["n1", "n2"] }],
    };
    const { data, failures } = await small({
      ...scenario,
      options: { mutant: "greedy" },
      expect: { progress: { within: "1s" } },
    });
    expect([data["nodes"], failures]).toEqual([5, []]);
  },
);

it("keeps the option by which the protocol promises what has failed", async () => {
  const options = { mutant: "session-ignored", readYourWrites: true };
  const workload = { clients: 2, rate: "50/s", keys: { count: 2 }, target: "any" };
  const { data, failures } = await small({
    version: 1,
    protocol: "crdt-lww-register",
    options,
    nodes: 3,
    duration: "2s",
    workload,
    expect: { readYourWrites: true },
  });
  expect([data["options"], failures]).toEqual([options, []]);
});
