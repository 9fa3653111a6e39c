/** Runs a scenario and records its messages, so that tests can count without the protocol's own events and metrics. */
import { protocols } from "../../protocols/index.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import type { RunOutcome } from "../../sim/run/run.ts";
import { run } from "../runs.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";
import type { TraceEvent } from "../../sim/trace/event.ts";

export interface Packet<Data> {
  readonly time: number;
  /** The sender's endpoint number: 0 for n1. */
  readonly from: number;
  readonly to: number;
  readonly data: Data & { readonly type: string };
}

export interface Recording extends RunOutcome {
  sent<Data>(...types: string[]): Packet<Data>[];
  delivered<Data>(...types: string[]): Packet<Data>[];
}

/** `settings` are written as for `--set`. */
export function parse(text: string, ...settings: string[]): Scenario {
  return parseScenario(text, {
    file: "test",
    protocols: (name) => protocols[name],
    protocolNames: Object.keys(protocols),
    overrides: settings.map((setting) => setting.split("=")).map(([path = "", value = ""]) => ({ path, value })),
  });
}

export function record(scenario: Scenario): Recording {
  const sent = new Map<number, Packet<unknown>>();
  const delivered: Packet<unknown>[] = [];
  function event({ kind, message, time, node, peer, name, data }: TraceEvent): void {
    if (kind === "send") sent.set(message, { time, from: node, to: peer, data: { ...(data as object), type: name } });
    else if (kind === "deliver") delivered.push({ ...sent.get(message)!, time });
  }
  const outcome = run(scenario, { sinks: [{ event }] });
  const ofTypes =
    (packets: readonly Packet<unknown>[]) =>
    <Data>(...types: string[]): Packet<Data>[] =>
      packets.filter(({ data }) => types.includes(data.type)) as Packet<Data>[];
  return { ...outcome, sent: ofTypes([...sent.values()]), delivered: ofTypes(delivered) };
}
