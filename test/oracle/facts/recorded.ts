/** A run's trace as plain lists. The recounts see only this, and import nothing that finds a fact. */
import { protocols } from "../../../protocols/index.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { run } from "../../runs.ts";
import type { RunResult } from "../../../sim/result/result.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { applyChange } from "../../../sim/trace/change.ts";
import { readTrace } from "../../../sim/trace/decode.ts";
import { emitted, ofKind, type Event, type Operation } from "../../metrics/recount/recording.ts";
import type { Generated } from "./scenarios.ts";

export interface Recorded {
  readonly given: Generated;
  readonly protocol: AnyProtocol;
  readonly nodes: readonly string[];
  /** Nodes first, and then clients. */
  readonly names: readonly string[];
  readonly events: readonly Event[];
  readonly endNs: number;
  /** Those of the workload. The outcome `timeout` stands for every unknown one, and `end.reason` says which. */
  readonly operations: readonly Operation[];
  /** What a node showed before and after each event that changed it. */
  readonly changes: readonly {
    readonly event: number;
    readonly node: number;
    readonly before: any;
    readonly after: any;
  }[];
  readonly faults: readonly { readonly start: Event; readonly untilNs: number }[];
}

function operationsIn(
  events: readonly Event[],
  names: readonly string[],
  protocol: AnyProtocol,
  own: readonly string[],
) {
  const ends = new Map(ofKind(events, "ok", "fail", "info").map((end) => [end.operation, end]));
  const timeouts = emitted(events, "sb_refusal.timeout");
  const outcomeOf = ({ id, kind, reason, operation }: Event): Operation["outcome"] => {
    if (kind === "ok") return "ok";
    if (kind === "info") return reason === "end of run" ? "pending" : "timeout";
    // A report tells a refusal after a timeout as a failure.
    if (timeouts.some((timeout) => timeout.id < id && Object(timeout.data).operation === operation)) return "fail";
    return reason === "mismatch" ? "mismatch" : Object.hasOwn(protocol.refusals ?? {}, reason) ? "refused" : "fail";
  };
  return ofKind(events, "invoke")
    .filter(({ node, name }) => !/^(operator|final-)/.test(names[node]!) && !own.includes(name))
    .map((start): Operation => {
      const end = ends.get(start.operation)!;
      const outcome = outcomeOf(end);
      const isCompleted = ["ok", "mismatch", "refused"].includes(outcome);
      return {
        client: names[start.node]!,
        f: start.name,
        start,
        end,
        outcome,
        isCompleted,
        took: end.time - start.time,
      };
    });
}

/** `services` is the protocol of a scenario that has services. */
export function record(
  given: Generated,
  services?: AnyProtocol,
): { readonly recorded: Recorded; readonly result: RunResult } {
  const scenario = parseScenario(JSON.stringify(given), {
    file: "-",
    protocols: (name) => services ?? protocols[name],
    protocolNames: [],
  });
  const chunks: Uint8Array[] = [];
  const { result } = run(scenario, { write: (chunk) => void chunks.push(chunk.slice()) });
  const trace = readTrace(Buffer.concat(chunks));
  const events: Event[] = [];
  const changes: Recorded["changes"][number][] = [];
  const shown: any[] = [];
  trace.forEach({
    event: (event) => void events.push({ ...event }),
    annotation(one) {
      if (one.type !== "change") return;
      const before = shown[one.node];
      shown[one.node] = applyChange(before, one.change);
      changes.push({ event: one.event, node: one.node, before, after: shown[one.node] });
    },
  });
  const { protocol } = scenario;
  const { nodes, clients } = trace.header;
  const names = [...nodes, ...clients];
  const ends = ofKind(events, "faultEnd");
  const faults = ofKind(events, "fault").map((start) => ({
    start,
    untilNs: ends.find(({ fault }) => fault === start.fault)?.time ?? Infinity,
  }));
  const operations = operationsIn(events, names, protocol, result.fates!.ownOperations);
  return {
    recorded: { given, protocol, nodes, names, events, endNs: events.at(-1)!.time, operations, changes, faults },
    result,
  };
}

/** The periods in which a node was down or paused. */
export function absencesOf({ events, names }: Recorded, name: string, type: "down" | "paused"): [number, number][] {
  const own = ofKind(events, "boot", "crash", "pause", "resume").filter(({ node }) => names[node] === name);
  return own.flatMap(({ kind, time }, at): [number, number][] =>
    kind === (type === "down" ? "crash" : "pause") ? [[time, own[at + 1]?.time ?? Infinity]] : [],
  );
}

/** The latest of a node's boots, crashes, pauses and resumptions before an event. */
export const lastOfLife = ({ events, names }: Recorded, name: string, before = Infinity): Event | undefined =>
  events.findLast(
    ({ kind, node, id }) => id < before && names[node] === name && ["boot", "crash", "pause", "resume"].includes(kind),
  );

export const isUp = (run: Recorded, name: string, before?: number): boolean =>
  (lastOfLife(run, name, before)?.kind ?? "crash") !== "crash";

export const isRunning = (run: Recorded, name: string): boolean =>
  isUp(run, name) && lastOfLife(run, name)!.kind !== "pause";

export const finalStateOf = ({ changes, names }: Recorded, name: string): any =>
  changes.findLast(({ node }) => names[node] === name)?.after;
