/** A violation has the same steps in either form and from every origin, and those steps alone cause it. */
import { expect, test } from "vitest";
import { failureStory } from "../../sim/diagnose/failure/find.ts";
import { loadText, registryWith } from "../../sim/app/load/loaded.ts";
import type { Step } from "../../sim/explain/steps/index.ts";
import { explanationLines } from "../../sim/explain/steps/text.ts";
import { defineInvariant, defineSystem, ms } from "../../sim/index.ts";
import type { AnyProtocol, Invariant } from "../../sim/protocol.ts";
import { slow } from "../cases.ts";
import { run } from "../runs.ts";

/** With a fixed latency, leaving out a call moves no other. */
function runOf(protocol: AnyProtocol, added?: Invariant[], rest: object = {}) {
  const file = { version: 1, protocol: "own", nodes: 4, duration: "2s", network: { latency: "1ms" } };
  const named = added && { invariants: added.map(({ name }) => name) };
  const text = JSON.stringify({ ...file, workload: { clients: 0 }, ...named, ...rest });
  const protocols = registryWith({ own: protocol }, undefined, added);
  return run(loadText({ text, file: "s.yaml", protocols }), { story: failureStory });
}

/** Only these steps, the boots and the timers that only send an Ask run their handlers. */
function withOnly(protocol: AnyProtocol, steps: readonly Step[]): AnyProtocol {
  const filtered = (hook: "onMessage" | "onTimer") =>
    Object.entries<any>(protocol[hook] ?? {}).map(([name, handler]) => [
      name,
      (...given: any[]) => {
        const { self, now } = given[hook === "onTimer" ? 1 : 3];
        const isStep = (step: Step) => step.node === self && step.timeNs === now && step.handler === `${hook}.${name}`;
        if (steps.some(isStep) || (name === "campaign" && self !== "n4")) handler(...given);
      },
    ]);
  return {
    ...protocol,
    onMessage: Object.fromEntries(filtered("onMessage")),
    onTimer: Object.fromEntries(filtered("onTimer")),
  };
}

/** n3 votes for both n1 and n2. n4 stands and gives up, which changes the field that the checks read. */
const election: AnyProtocol = {
  name: "election",
  boot: () => ({ role: "follower", beats: 0 }),
  onStart(_, ctx) {
    ctx.setTimer("beat", ms(100));
    if (ctx.self !== "n3") ctx.setTimer("campaign", ms({ n1: 150, n2: 950, n4: 450 }[ctx.self as "n1"]));
  },
  onTimer: {
    campaign(state, ctx) {
      if (ctx.self === "n4") state.role = "candidate";
      else ctx.send("n3", { type: "Ask" });
    },
    beat(_, ctx) {
      for (const peer of ctx.peers) ctx.send(peer, { type: "Beat" });
      ctx.setTimer("beat", ms(100));
    },
  },
  onMessage: {
    Ask: (_, __, from, ctx) => ctx.send(from, { type: "Vote" }),
    Vote: (state) => void (state.role = "leader"),
    Beat: (state) => void (state.beats += 1),
  },
  onRequest: {},
};

const common = { name: "one leader", summary: "" };
const scanning = (blamed: (leaders: string[], node: string) => string[]): Invariant => ({
  ...common,
  begin: () => ({}),
  onChange(_, node, view) {
    const leaders = view.nodes.filter((one) => view.shown(one)?.role === "leader");
    return leaders.length > 1 ? { message: "two leaders", nodes: blamed(leaders, node) } : undefined;
  },
});
const remembering = <Memory>(
  begin: () => Memory,
  add: (memory: Memory, node: string) => Iterable<string>,
): Invariant => ({
  ...common,
  begin,
  onChange(memory, node, view) {
    if (view.shown(node).role !== "leader") return undefined;
    for (const other of add(memory, node)) if (other !== node) return { message: "two leaders", nodes: [node] };
    return undefined;
  },
});

const FORMS: Record<string, Invariant> = {
  "a predicate": defineInvariant(common.name, (_, { all }) => all.filter(({ role }) => role === "leader").length <= 1),
  "a check that names both nodes": scanning((leaders) => leaders),
  "a check that names one node": scanning((_, node) => [node]),
  "a set": remembering(
    () => new Set<string>(),
    (set, node) => set.add(node),
  ),
  "a map": remembering(
    () => new Map<string, string>(),
    (map, node) => map.set(node, node).values(),
  ),
  "a record": remembering<Record<string, boolean>>(
    () => ({}),
    (all, node) => Object.keys(Object.assign(all, { [node]: true })),
  ),
};

const systemOf = (part: AnyProtocol): AnyProtocol =>
  defineSystem({ name: "system", boot: () => ({}), onMessage: {}, onRequest: {}, parts: { vote: part } });

const ELECTIONS = ["n3 Ask", "n1 Vote", "n3 Ask", "n2 Vote"];

test.each(Object.entries(FORMS))("%s has both elections as its steps, from every origin", slow, (_, invariant) => {
  const own = { ...election, invariants: [invariant] };
  const origins = [
    [runOf(own), "role"],
    [runOf(election, [invariant]), "role"],
    [runOf(systemOf(own)), "vote/role"],
  ] as const;
  for (const [{ story }, field] of origins) {
    const calls = story!.steps.slice(0, -1);
    expect(calls.map(({ node, handler }) => `${node} ${/\.(\w+)/.exec(handler!)![1]}`)).toEqual(ELECTIONS);
    expect(story!.sides).toMatchObject([
      { step: 1, text: `n1 receives Vote from n3; ${field}: follower → leader` },
      { step: 3, text: `n2 receives Vote from n3; ${field}: follower → leader` },
    ]);
  }
});

test.each(Object.entries(FORMS))("%s still fails with only its steps, and passes without any one", (_, invariant) => {
  const protocol = { ...election, invariants: [invariant] };
  const steps = runOf(protocol).story!.steps.slice(0, -1);
  expect(runOf(withOnly(protocol, steps)).result.verdict).toBe("fail");
  for (const at of steps.keys()) expect(runOf(withOnly(protocol, steps.toSpliced(at, 1))).result.verdict).toBe("pass");
});

test.each(Object.entries(FORMS).slice(0, 3))("%s has a side that booted as leader, or restarted", (_, invariant) => {
  const protocol: AnyProtocol = {
    ...election,
    boot: (ctx) => ({ role: ctx.self === "n1" ? "leader" : "follower", beats: 0 }),
    onStart(state, ctx) {
      if (state.role === "leader") ctx.setTimer("resign", ms(50));
      election.onStart!(state, ctx);
    },
    onTimer: { ...election.onTimer, resign: (state) => void (state.role = "follower") },
    invariants: [invariant],
  };
  const { story } = runOf(protocol, undefined, { faults: [{ at: "200ms", for: "10ms", crash: "n2" }] });
  expect(story!.sides!.map(({ text }) => text)).toEqual([
    "n1 receives Vote from n3; role: follower → leader",
    "n2 receives Vote from n3; role: follower → leader",
  ]);
});

test("a check of the previous state has the step that set it as its other side", () => {
  const protocol: AnyProtocol = {
    ...election,
    onStart: (_, ctx) => void (ctx.self === "n1" && ctx.setTimer("raise", ms(100))),
    onTimer: {
      raise: (state, ctx) => void ((state.beats = 5), ctx.setTimer("lower", ms(100))),
      lower: (state) => void (state.beats = 2),
    },
    invariants: [defineInvariant("rises", (node, { before }) => node.beats >= before.beats)],
  };
  expect(runOf(protocol).story!.sides!.map(({ text }) => text)).toEqual([
    "n1 fires its raise timer; beats: 0 → 5",
    "n1 fires its lower timer; beats: 5 → 2",
  ]);
});

test("a reply that a crash caught waiting for the disk is not called an answer", () => {
  const protocol: AnyProtocol = {
    name: "ids",
    durable: ["last"],
    boot: () => ({ last: 0 }),
    onMessage: {},
    onRequest: {
      write(state, request, ctx) {
        state.last += 1;
        ctx.persist();
        ctx.reply(request, { type: "ok", value: state.last });
      },
    },
    invariants: [defineInvariant("rises", (node, { before }) => node.last >= before.last)],
  };
  const script = ["0ms", "100ms"].map((at) => ({ at, client: "c1", write: "k", to: "n1" }));
  const rest = { workload: { clients: 1, script }, disk: { sync: "20ms" } };
  const { story } = runOf(protocol, undefined, { ...rest, faults: [{ at: "110ms", for: "10ms", crash: "n1" }] });
  expect(story!.steps.flatMap(({ details = [] }) => details.filter((line) => line.includes("answer")))).toEqual([
    expect.stringMatching(/^answers c1's write.* with ok: 1 \[/),
    expect.stringMatching(/^has not answered c1's write.*: its reply \(ok: 2\) waits for the disk \[/),
  ]);
});

test("a story that an older version stored has its sides in place of rows, and nothing of the suspect is lost", () => {
  const { story } = runOf({ ...election, invariants: [FORMS["a predicate"]!] });
  const long = "lengthy words ".repeat(60).trim();
  const counts = { runs: 1, alike: 1 };
  const suspect = { step: 4, handler: "", behaviour: "", passing: counts, failing: counts, text: long };
  const old = { ...story!, rows: undefined, suspect: { ...suspect, strength: "strong" as const } };
  const [answer, rest] = explanationLines(old, "", 80, "    ").join("\n").split("\n    What happened:");
  expect(answer).toMatch(/^ {4}In short:\n +Step 2: [^]*Step 4: [^]*Suspect: /);
  expect(answer!.split("\n").length).toBeLessThanOrEqual(10);
  expect(rest!.replace(/\s+/g, " ")).toContain(`Suspect: ${long}`);
});
