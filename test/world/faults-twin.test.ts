import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { toleratesTwins } from "../../sim/campaign/shrink/fair.ts";
import { swarmPlan, swarmScenario } from "../../sim/campaign/swarm/plan.ts";
import { setupOf } from "../../sim/explore/setup.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { slow } from "../cases.ts";
import { startRun } from "../runs.ts";

/** A node broadcasts each value that a client writes to it, and records the broadcasts that it receives. */
const broadcast: AnyProtocol = {
  name: "broadcast",
  boot: (ctx) => ({ self: ctx.self, nodes: ctx.nodes.join(), heard: [] }),
  onRequest: {
    write(_, request, ctx) {
      for (const node of ctx.nodes) ctx.send(node, { type: "Value", value: request.value });
      ctx.reply(request, { type: "ok" });
    },
  },
  onMessage: { Value: (state, m: any, from) => void state.heard.push(`${from}:${m.value}`) },
  replicated: (state) => state.heard.toSorted(),
};

const twin = { at: "0s", twin: "n1" };
const ownClients = [
  { at: "0s", block: { from: "c1", to: "n1-twin" } },
  { at: "0s", block: { from: "c2", to: "n1" } },
];
const script = [1, 2].map((nth) => ({ at: `${nth}0ms`, client: `c${nth}`, write: "k1", to: "n1" }));

function parse(settings: object, protocol = broadcast) {
  const usual = { nodes: 3, duration: "3s", network: { latency: "1ms" }, workload: { clients: 2, script } };
  const text = JSON.stringify({ version: 1, protocol: "p", ...usual, ...settings });
  return parseScenario(text, { file: "-", protocols: () => protocol, protocolNames: [] });
}

function play(settings: object, protocol = broadcast) {
  const running = startRun(parse(settings, protocol));
  while (running.advance(Infinity));
  return { ...running.finish().result, states: running.world.nodes.map((node) => node.show()) };
}

test("both instances have one identity, and a message to oneself stays local", () => {
  expect(play({ faults: [twin, ...ownClients] }).states).toEqual([
    { self: "n1", nodes: "n1,n2,n3", heard: ["n1:1"] },
    { self: "n2", nodes: "n1,n2,n3", heard: ["n1:1", "n1:2"] },
    { self: "n3", nodes: "n1,n2,n3", heard: ["n1:1", "n1:2"] },
    { self: "n1", nodes: "n1,n2,n3", heard: ["n1:2"] },
  ]);
});

test("a twin receives its node's messages from its start on", () => {
  const { states } = play({ faults: [{ at: "15ms", twin: "n2" }] });
  expect([states[1]!["heard"], states[3]!["heard"]]).toEqual([["n1:1", "n1:2"], ["n1:2"]]);
});

test("invariants and convergence leave out both instances, but not the other nodes", () => {
  const invariant = {
    name: "silence",
    summary: "",
    begin: () => null,
    onChange: (_: null, node: string, view: any) => ({ message: view.nodes.join(), nodes: [node] }),
  };
  const settings = { faults: [twin, ...ownClients], expect: { converged: { within: "1s" } } };
  const { violations, expectations } = play(settings, { ...broadcast, invariants: [invariant] });
  expect(violations.map(({ nodes, message }) => `${nodes.join()} of ${message}`)).toEqual([
    "n2 of n2,n3",
    "n3 of n2,n3",
  ]);
  expect(expectations.find(({ name }) => name === "converged")?.verdict).toBe("pass");
});

test("an invariant that throws names the instances that it does not see", () => {
  const invariant = { name: "origins", summary: "", begin: () => null, onChange: (memory: any) => memory.n1 };
  const { violations } = play({ faults: [twin] }, { ...broadcast, invariants: [invariant] });
  expect(violations[0]?.message).toContain("it may rely on seeing n1 and n1-twin");
});

const reordered = (m: any) => ({ value: m.value === 1 ? { a: 1, b: 2 } : { b: 2, a: 1 } });
const bySubject = (m: any) => ({ [m.value]: true });
test.each([
  ["the same inputs", [], undefined, 0, /no twin equivocated/],
  ["different inputs", ownClients, undefined, 1, /is an estimate/],
  ["an isolated twin", [...ownClients, { at: "0s", isolate: "n1-twin" }], undefined, 0, /no twin equivocated/],
  ["claims about one subject", ownClients, (m: any) => ({ value: m.value }), 1, /^$/],
  ["claims about different subjects", ownClients, bySubject, 0, /no twin equivocated/],
  ["claims that are text", ownClients, (m: any): any => `value ${m.value}`, 0, /must return values by subject/],
  ["claims that contain a Set", ownClients, (m: any) => ({ value: new Set([m.value]) }), 0, /a Set is not plain data/],
  ["equal claims with reordered keys", ownClients, reordered, 0, /no twin equivocated/],
  ["claims that throw", ownClients, (m: any) => m.no.field, 0, /`twins.claims` threw/],
])("equivocations are counted with %s", (_, faults, claims, count, warning) => {
  const { metrics, warnings = [] } = play(
    { faults: [twin, ...faults] },
    { ...broadcast, ...(claims && { twins: { claims } }) },
  );
  expect(metrics["twins.equivocations"]).toBe(count);
  expect(warnings.join()).toMatch(warning);
});

test.each([
  ["equal", () => "GET /", 0],
  ["different", (value: unknown) => `GET /${String(value)}`, 1],
])("TCP segments with %s payloads are compared without their headers", (_, textOf, count) => {
  const sockets: AnyProtocol = {
    ...broadcast,
    onMessage: { SYN() {}, TCP() {} },
    onRequest: {
      write(_state, request, ctx) {
        const header = { port: 80, fromPort: 40_000 + Number(request.value) };
        ctx.send("n2", { type: "SYN", ...header });
        ctx.send("n2", { type: "TCP", ...header, text: textOf(request.value) });
        ctx.reply(request, { type: "ok" });
      },
    },
  };
  const { metrics, warnings = [] } = play({ faults: [twin, ...ownClients] }, sockets);
  expect(metrics["twins.equivocations"]).toBe(count);
  expect(warnings.join()).toContain("resets the other's TCP connections");
});

test("a twin is in its node's zone, behind the nodes that join", () => {
  const faults = [
    { at: "0s", twin: "us-1" },
    { at: "1s", join: "eu-3" },
  ];
  const { nodes, zones } = parse({ nodes: { eu: 2, us: 1 }, workload: {}, faults }).world;
  expect([nodes.slice(3), zones.slice(3, 5)]).toEqual([
    ["eu-3", "us-1-twin"],
    ["eu", "us"],
  ]);
});

test.each([
  [{ twin: "leader" }, "`twin` needs the names of nodes"],
  [{ twin: ["n1", "n1-twin"] }, "`n1-twin` cannot have a twin"],
  [{ twin: ["n1", "n2", "n3"] }, "no correct node is left"],
  [{ twin: "n1", for: "1s" }, "takes no `for`"],
])("%j is an input error", (fault, message) => {
  expect(() => parse({ faults: [{ at: "0s", ...fault }] })).toThrow(message);
});

test("a protocol's own command `twin` keeps its meaning", () => {
  const own = { ...broadcast, commands: { twin: { type: "node" } }, onCommand: { twin() {} } } as const;
  expect(parse({ faults: [twin] }, own).world.nodes).toEqual(["n1", "n2", "n3"]);
});

test("shrinking keeps 3f+1 nodes for as long as it keeps the twin", () => {
  const isFair = toleratesTwins({ nodes: 5, faults: [twin] }, protocols["hotstuff"]);
  expect([4, 3].map((nodes) => isFair({ nodes, faults: [twin] }))).toEqual([true, false]);
  expect(isFair({ nodes: 3, faults: [] })).toBe(true);
});

test("explore refuses twins rather than leaving them out", () => {
  expect(() => setupOf(parse({ faults: [twin] }))).toThrow("does not model the fault `twin`");
});

test("hunts generate at most f twins, and none for a protocol that does not tolerate them", slow, () => {
  const clusters = (name: string): string[] => {
    const plan = swarmPlan(name, protocols);
    const worlds = Array.from(
      { length: 60 },
      (_, at) => swarmScenario(plan, { seed: at + 1 } as never, protocols).world,
    );
    const sizes = worlds.flatMap(({ nodes, twins }) =>
      twins ? `${twins.length} of ${nodes.length - twins.length}` : [],
    );
    return [...new Set(sizes)].toSorted();
  };
  expect(clusters("hotstuff")).toEqual(["1 of 4", "1 of 5", "2 of 7"]);
  expect(clusters("multi-paxos")).toEqual([]);
});
