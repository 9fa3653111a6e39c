/** Small runs as traces in memory, and the text of their exports. */
import { protocols } from "../../protocols/index.ts";
import { review } from "../../sim/run/run.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import type { TraceEvent } from "../../sim/trace/event.ts";
import { startRun } from "../runs.ts";

export const options = { startMs: Date.UTC(2030, 4, 6) };

export function record(yaml: string, known = protocols) {
  const scenario = parseScenario(`version: 2\n${yaml}`, {
    file: "test.yaml",
    protocols: (name) => known[name],
    protocolNames: Object.keys(known),
  });
  const chunks: Uint8Array[] = [];
  const run = startRun(scenario, { write: (bytes) => void chunks.push(bytes.slice()) });
  while (run.advance(10_000));
  const { events: history } = review(run);
  const trace = readTrace(Buffer.concat(chunks));
  const events: TraceEvent[] = [];
  trace.forEach({ event: (event) => void events.push({ ...event }) });
  return { trace, history: [...history], events, of: (kind: string) => events.filter((event) => event.kind === kind) };
}

export const textOf = (chunks: Iterable<string>) => [...chunks].join("");
export const jsonLines = (text: string): any[] =>
  text
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));

export const RAFT = String.raw`
name: "a \"quoted\" \\ name"
protocol: raft
nodes: 3
duration: 3s
network: { latency: 1ms..5ms, loss: 3%, duplicate: 3% }
workload: { clients: 2, rate: 30/s, keys: { count: 2 }, operations: { read: 40, write: 30, cas: 30 } }
faults: [{ at: 1s, crash: leader, for: 1s }]
`;

export const queue = (workers: number) => `
name: queue
protocol: work-queue
options: { workers: ${workers} }
nodes: 2
duration: 3s
workload: { clients: 2, rate: 10/s, operations: { enqueue: 50${workers === 0 ? ", dequeue: 50" : ""} } }
`;

export const KAFKA = `
name: kafka
protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 1 }
duration: 6s
workload: { clients: { producer: 1, consumer: 1 }, rate: 5/s }
`;
