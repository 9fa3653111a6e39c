/** Runs a scenario twice in lockstep: the sentences come from the recorded world, and the facts from a plain one. */
import { protocols } from "../../../protocols/index.ts";
import { copyState } from "../../../sim/protocol.ts";
import { HandlerRecorder, type HandlerCall } from "../../../sim/diagnose/calls/recorder.ts";
import { headerOf } from "../../../sim/run/header.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import type { Scenario } from "../../../sim/scenario/scenario.ts";
import { TraceEncoder } from "../../../sim/trace/encode.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import { World } from "../../../sim/world/world.ts";
import type { Facts } from "./claims.ts";
import { addTo } from "../../../sim/data/maps.ts";

/** A send that waits for the disk never happens if the node crashes first, or the run ends. */
const SYNC_NS = 100e6;

export const scenarioOf = (source: string | object, mutant?: string): Scenario =>
  parseScenario(typeof source === "string" ? source : JSON.stringify({ version: 2, ...source }), {
    file: "test.yaml",
    protocolNames: [],
    protocols: (name) => protocols[name],
    overrides: mutant === undefined ? [] : [{ path: "options.mutant", value: mutant }],
  });

export function lockstep(scenario: Scenario, mostEvents: number) {
  const recorder = new HandlerRecorder(scenario.protocol);
  const encoders = [0, 1].map(() => new TraceEncoder(headerOf(scenario)));
  const events: TraceEvent[] = [];
  const sink = { event: (event: TraceEvent) => void events.push({ ...event }) };
  const recorded = new World(scenario.world, recorder.protocol, { sinks: [encoders[0]!, recorder], watches: false });
  const plain = new World(scenario.world, scenario.protocol, { sinks: [encoders[1]!, sink], watches: false });
  const calls: HandlerCall[] = [];
  const singles: { call: HandlerCall; before: object; after: object }[] = [];
  while (plain.nextEventAt <= plain.endNs && plain.events < mostEvents) {
    const made = recorder.record(recorded, () => recorded.step(), { hasStacks: false }).calls;
    const state = made.length === 1 ? plain.nodes.find(({ id }) => id === made[0]!.node)?.acting?.state : undefined;
    const before = state && copyState(state);
    plain.step();
    calls.push(...made);
    if (before !== undefined) singles.push({ call: made[0]!, before, after: copyState(state!) });
  }
  const factsAt = factsIn(events, plain);
  const steps = singles.flatMap(({ call, ...states }) => {
    const facts = factsAt(call.event);
    return facts === undefined ? [] : [{ call, facts: { ...facts, ...states } }];
  });
  return { events, calls, steps, digests: encoders.map((encoder) => encoder.digest()) };
}

function factsIn(events: readonly TraceEvent[], world: World) {
  const effects = new Map<number, TraceEvent[]>();
  const contents = new Map<number, unknown>();
  const crashes = events.filter(({ kind }) => kind === "crash");
  for (const event of events) {
    addTo(effects, event.cause, event);
    if (event.kind === "send" || event.kind === "duplicate")
      contents.set(event.message, event.data ?? contents.get(event.of));
  }
  return (id: number): Omit<Facts, "before" | "after"> | undefined => {
    const { node, peer, time, message } = events[id]!;
    const end = crashes.find((crash) => crash.node === node && crash.time >= time)?.time ?? world.now;
    if (end < time + SYNC_NS) return undefined;
    const caused = (wanted: string) => (effects.get(id) ?? []).filter(({ kind }) => kind === wanted);
    return {
      self: world.nameOf(node),
      from: peer < 0 ? "" : world.nameOf(peer),
      m: contents.get(message),
      sends: caused("send").map((send) => ({ ...send, to: world.nameOf(send.peer) })),
      emits: caused("emit"),
    };
  };
}
