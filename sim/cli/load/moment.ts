/** A moment of a run, as it is given on the command line: an event by its number, or a virtual time. */
import { formatTime } from "../../explain/index.ts";
import { parseDuration, QuantityError } from "../../scenario/values/quantities.ts";
import { openTraceFile } from "../../trace/file.node.ts";
import type { RunResult } from "../../result/result.ts";
import type { Moment } from "../../trace/moment.ts";
import { UsageError } from "../exit.ts";

/** `412`, `#412` or `7.3s`. Throws a UsageError on anything else. */
export function momentOf(text: string | undefined): Moment | undefined {
  if (text === undefined) return undefined;
  if (/^#?[0-9]{1,15}$/.test(text)) return { event: Number(text.replace("#", "")) };
  try {
    return { timeNs: parseDuration(text) };
  } catch (error) {
    if (!(error instanceof QuantityError)) throw error;
    throw new UsageError(`--at takes an event number or a virtual time, not '${text}'`, "For example: --at 412, or --at 7.3s");
  }
}

/** The same for a trace. */
export function addressAt(moment: Moment, path: string): string {
  const { trace, close } = openTraceFile(path, { mayBeCut: true });
  close();
  const delayNs = (trace.footer.result as RunResult | null)?.services?.delayNs ?? 0;
  return addressIn(moment, { name: path, events: trace.footer.events, durationNs: trace.header.durationNs + delayNs });
}

/** The part of the viewer's address that names the moment. Throws a UsageError where the run does not reach so far. */
export function addressIn(moment: Moment, { name, events, durationNs }: { readonly name: string; readonly events: number; readonly durationNs: number }): string {
  if ("event" in moment && moment.event < events) return `#e=${moment.event}`;
  if ("event" in moment) throw new UsageError(`${name} has no event ${moment.event}`, events === 0 ? "It has no events." : `Its events are numbered 0 to ${events - 1}.`);
  if (moment.timeNs <= durationNs) return `#t=${moment.timeNs}`;
  throw new UsageError(`${name} ends before ${formatTime(moment.timeNs)}`, `The run lasts ${formatTime(durationNs)}.`);
}
