/** Runs a scenario, and returns its result beside facts that come from the history alone. */
import { protocols } from "../../protocols/index.ts";
import { fatesOf } from "../../sim/explain/fates.ts";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { buildFigure } from "../../sim/explain/figure/build.ts";
import { readFacts } from "../../sim/explain/figure/read.ts";
import { disruptionMoments } from "../../sim/explain/disruptions.ts";
import { paintFor } from "../../sim/cli/output/terminal.ts";
import { formatReport } from "../../sim/cli/run/report.ts";

export interface Call {
  readonly f: string;
  readonly key: string;
  readonly value: unknown;
  readonly startNs: number;
  readonly endNs: number;
  readonly isCompleted: boolean;
  /** The end of the run interrupted it. */
  readonly isCut: boolean;
}

export function observe(fields: object) {
  const text = JSON.stringify({ version: 1, ...fields });
  const scenario = parseScenario(text, { file: "-", protocols: (name) => protocols[name], protocolNames: [] });
  const chunks: Uint8Array[] = [];
  const { result, history } = run(scenario, {
    measure: ["availability@during"],
    write: (chunk) => void chunks.push(chunk.slice()),
  });
  const open = new Map<number, (typeof history)[number]>();
  const calls = history.flatMap((event): Call[] => {
    if (/^(final|consumer|operator)/.test(event.client ?? "")) return [];
    if (event.type === "invoke") {
      open.set(event.process, event);
      return [];
    }
    const { f, key = "", value, time } = open.get(event.process)!;
    const ending = { isCompleted: event.type === "ok", isCut: event.error === "end of run" };
    return [{ f, key, value: f === "read" ? event.value : value, startNs: time, endNs: event.time, ...ending }];
  });
  const trace = readTrace(Buffer.concat(chunks));
  const figure = buildFigure(trace.header, readFacts(trace, { steps: [] }), result);
  const style = { paint: paintFor(false, {}, true), columns: 1000, program: "splitbrain" };
  const moments = disruptionMoments(result)!;
  const report = [false, true]
    .map((isVerbose) => formatReport({ scenario, result, moments, leftOut: {}, isVerbose }, style))
    .join(" ")
    .replace(/\s+/g, " ");
  return { result, calls, fates: fatesOf(trace), figure, report };
}

export type Observed = ReturnType<typeof observe>;
