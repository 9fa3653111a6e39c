// @module-tag core
import { expect, test } from "vitest";
import { Log, SortedMap } from "../../../sim/protocol.ts";
import { stateChanges } from "../../../sim/diagnose/calls/changes.ts";
import { headerOf } from "../../../sim/run/header.ts";
import { run } from "../../runs.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import type { Command } from "../../../viz/live/wire.ts";
import { answerLive } from "../../../viz/live/worker/answer.ts";
import { excerptsOf } from "../../../viz/step/excerpts.ts";
import type { ExplainedStep, StepAnswer } from "../../../viz/step/wire.ts";
import { TraceSteps } from "../../../viz/worker/step.ts";
import { scenarioOf } from "./lockstep.ts";

const sideAfter = (command: Command) => answerLive(command).frame!.sides[0]!;

test("in a contested election each event has a sentence, and a message's forecast comes true", () => {
  const { nodes } = sideAfter({ do: "open", recording: { setups: [{ protocol: "raft" }], actions: [] }, modules: [] });
  const followers = [...nodes.keys()].filter((slot) => nodes[slot]!.role === "follower");
  for (const slot of followers.slice(0, 2))
    sideAfter({ do: "act", action: { type: "fire", side: 0, slot, timer: "election", key: "" } });
  const sentences = new Set<string>();
  const forecasts = new Map<number, string>();
  const votes = new Map<number, boolean | undefined>();
  for (let clicks = 0, last = 0; clicks < 50; clicks += 1) {
    const { latest, messages } = sideAfter({ do: "step" });
    expect(latest.at(-1)!.event).toBeGreaterThan(last);
    last = latest.at(-1)!.event;
    for (const { sentence } of latest) sentences.add(sentence);
    for (const { id, message, grants } of messages) {
      if (message === "RequestVoteReply") votes.set(id, grants);
      if (message === "RequestVote" && !forecasts.has(id))
        forecasts.set(id, answerLive({ do: "explain", side: 0, message: id }).explanation!.step!.sentence);
    }
  }
  // Two candidates ask four peers each, and only the three other nodes have a vote to give.
  expect([...votes.values()].toSorted()).toEqual([false, false, false, false, false, true, true, true]);
  expect([...forecasts.values()].filter((one) => sentences.has(one))).toHaveLength(8);
  expect([...sentences].filter((one) => /refuses n\d its vote, because it voted for/.test(one))).toHaveLength(5);
  expect(sideAfter({ do: "advance", by: 500e6 }).latest).toEqual([]);
});

test("a replay explains events in any order, across a change of seed, and refuses another run's trace", () => {
  const workload = { clients: 2, rate: "200/s" };
  const scenario = scenarioOf({
    version: 1,
    protocol: "raft",
    nodes: 3,
    duration: "3s",
    workload,
    luck: [{ from: "2s", seed: 9 }],
    expect: { invariants: true },
  });
  const events: TraceEvent[] = [];
  run(scenario, { sinks: [{ event: (event) => void events.push({ ...event }) }] });
  const explain = (steps: TraceSteps, id: number): StepAnswer => {
    const answer = steps.explain(id, false, []);
    return answer === "pending" ? explain(steps, id) : answer;
  };
  const header = headerOf(scenario);
  const steps = new TraceSteps(header, (id) => events[id]);
  const commits = events.filter(({ name }) => name === "entry.committed");
  expect(commits.at(-2)!.id).toBeGreaterThan(4000);
  for (const { cause, data } of [-1, -5, 0, 100].map((at) => commits.at(at)!)) {
    const { sentence, handlers } = explain(steps, cause) as ExplainedStep;
    expect(sentence).toMatch(new RegExp(`It commits .*\\b${Object(data).index}\\b`));
    expect(handlers).toEqual(["onMessage.AppendEntriesReply"]);
  }
  expect(explain(new TraceSteps({ ...header, seed: 77 }, (id) => events[id]), commits[0]!.cause)).toBe("diverged");
});

test("a handler's excerpt leaves out the function that builds its protocol", () => {
  const text = "function build() {\n  return {\n    read: (state) =>\n      state.a,\n  };\n}";
  expect(excerptsOf([{ file: { name: "a.ts", text }, line: 4 }])[0]!.lines).toEqual(["read: (state) =>", "  state.a,"]);
});

test("changes reach into logs, maps and records", () => {
  const before = { log: Log.of(["a", "b", "c"]), map: SortedMap.of([["k", { n: 1, m: 1 }]]), same: [1] };
  const after = { log: Log.of(["a", "x"]), map: before.map.set("k", { n: 2, m: 1 }), same: [1] };
  expect(stateChanges(before, after)).toEqual([
    { path: "log #2", before: "b", after: "x" },
    { path: "log #3", before: "c", after: undefined },
    { path: "map.k.n", before: 1, after: 2 },
  ]);
});

test.each(["\n", "\r\n"])("an excerpt is the function around a line, with its comment (%j)", (end) => {
  const text = `/** One. */
function one(
  state,
) {
  if (state.a) {

    state.b = 1;
  }
}

export default defineProtocol({
  onMessage: {
    Ping(state) {
      one(state);
    },
    Pong: (state) => one(state),
  },
});`.replaceAll("\n", end);
  const excerpts = excerptsOf([14, 7, 5, 16, 99].map((line) => ({ file: { name: "a.ts", text }, line })));
  expect(excerpts.map(({ start, lines, marked }) => [start, lines.length, marked])).toEqual([
    [13, 3, [14]],
    [1, 9, [7, 5]],
    [16, 1, [16]],
  ]);
});
