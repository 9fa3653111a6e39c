/**
 * Runs a protocol that uses scalars, small records, an array and a log, and prints the processor time of an event in microseconds.
 * The same file is bundled with an earlier version of the simulator, so it uses nothing that came later.
 */
import { defineProtocol, Log, ms, type NodeId, type Request, type Value } from "../../sim/protocol.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { startRun } from "../runs.ts";

interface State {
  values: Record<string, Value>;
  heard: Record<NodeId, number>;
  recent: string[];
  writes: Log<{ readonly key: string; readonly value: Value }>;
  beats: number;
}

type Message =
  | { readonly type: "Set"; readonly key: string; readonly value: Value }
  | { readonly type: "Beat"; readonly beats: number };

const ledger = defineProtocol<State, Message, "beat">({
  name: "ledger",
  boot: () => ({ values: {}, heard: {}, recent: [], writes: Log.of(), beats: 0 }),
  durable: ["values", "writes"],
  onStart: (_, ctx) => ctx.setTimer("beat", [ms(1), ms(10)]),
  onMessage: {
    Set: (state, { key, value }) => keep(state, key, value),
    Beat: (state, { beats }, from) => void (state.heard[from] = beats),
  },
  onTimer: {
    beat(state, ctx) {
      state.beats += 1;
      for (const peer of ctx.peers) ctx.send(peer, { type: "Beat", beats: state.beats });
      ctx.setTimer("beat", ms(10));
    },
  },
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }),
    write(state, request: Request, ctx) {
      keep(state, request.key, request.value);
      ctx.persist();
      for (const peer of ctx.peers) ctx.send(peer, { type: "Set", key: request.key, value: request.value });
      ctx.reply(request, { type: "ok" });
    },
  },
  invariants: [
    {
      name: "writes only grow",
      summary: "While a node is up, its log of writes never shrinks.",
      begin: () => null,
      onChange(_, node, view) {
        const before = view.before(node)?.writes.length ?? 0;
        return view.shown(node)!.writes.length < before && view.incarnation(node) === 1
          ? { message: `${node} forgot writes`, nodes: [node] }
          : undefined;
      },
    },
  ],
});

function keep(state: State, key: string, value: Value): void {
  state.values[key] = value;
  state.recent.push(key);
  if (state.recent.length > 8) state.recent.shift();
  state.writes = state.writes.append({ key, value });
}

const text =
  "{ version: 1, protocol: ledger, nodes: 5, duration: 4s, network: { latency: lognormal(1ms 5ms) }, workload: { clients: 5, rate: 1000/s, keys: { count: 10 } } }";

/** The cost of one round. The fastest of several counts, because other load on the machine only adds to it. */
function roundCost(): number {
  const before = process.cpuUsage().user;
  const run = startRun(parseScenario(text, { file: "bench", protocols: () => ledger, protocolNames: ["ledger"] }), {
    write: () => {},
  });
  while (run.advance(Infinity));
  run.finish();
  return (process.cpuUsage().user - before) / run.events;
}

console.log(Math.min(...Array.from({ length: 12 }, roundCost)));
