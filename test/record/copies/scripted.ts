/** Runs whose answers follow from their scripts. Times are seconds. */
import { protocols } from "../../../protocols/index.ts";
import { fatesOf } from "../../../sim/explain/fates.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import type { RunOptions } from "../../../sim/run/run.ts";
import { run } from "../../runs.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { readTrace } from "../../../sim/trace/decode.ts";

const time = (seconds: number): string => `${Math.round(seconds * 1000)}ms`;

export const step = (at: number, to: string, f: string, value?: unknown, key = "k1") => ({
  at: time(at),
  client: "c1",
  ...(to !== "" && { to }),
  [f]: key,
  value,
});

/** One every 100 ms, each with its own value. */
export const writes = (from: number, count: number, to = "") =>
  Array.from({ length: count }, (_, at) => step(from + at / 10, to, "write", from * 1000 + at));

export const during = (from: number, until: number, fault: object) => ({
  at: time(from),
  ...(until < Infinity && { for: time(until - from) }),
  ...fault,
});

export const apart = (from: number, until: number, node: string) =>
  during(from, until, { partition: [[node], "rest"] });
export const wipe = (at: number, crash: string) => during(at, at + 0.5, { crash, lose: "disk" });

export function scenarioWith(protocol: string | AnyProtocol, fields: object) {
  const own = typeof protocol === "string" ? protocols[protocol]! : protocol;
  const text = JSON.stringify({ version: 2, protocol: own.name, duration: "10s", ...fields });
  return parseScenario(text, { file: "-", protocols: () => own, protocolNames: [] });
}

export function simulate(protocol: string | AnyProtocol, fields: object, options: Partial<RunOptions> = {}) {
  const chunks: Uint8Array[] = [];
  const { result } = run(scenarioWith(protocol, fields), {
    write: (chunk) => void chunks.push(chunk.slice()),
    ...options,
  });
  return {
    ...result,
    lost: result.metrics["writes.lost"],
    copies: result.fates?.copies,
    operations: () => fatesOf(readTrace(Buffer.concat(chunks))),
    remark: (kind: string) => result.remarks?.find((one) => one.kind === kind)?.text,
    behind(node: string, seconds: number) {
      const { replicas, stepNs } = result.impact!.lag!;
      return replicas.find(({ replica }) => replica === node)!.behind[Math.floor((seconds * 1e9) / stepNs)];
    },
  };
}

export const scripted = (protocol: string | AnyProtocol, script: object[], faults: object[], fields: object = {}) =>
  simulate(protocol, { nodes: 3, workload: { clients: 1, script }, faults, ...fields });
