/**
 * Adds the calls of a protocol's handlers, and the steps of an explicit schedule, to a debug log. A trace does not
 * record them, so `loggedCalls` runs the scenario again. `withCalls` then merges them into the log's lines.
 */
import { callLogOf, hasHandlers, type CallLog, type LoggedCall } from "../../diagnose/failure/call-log.ts";
import { guard } from "../../diagnose/failure/find.node.ts";
import { cannotRerun } from "../../app/load/subject.node.ts";
import { SIMULATOR, type LogLine, type LogReader } from "../../export/logs/lines.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import type { TraceSink } from "../../trace/event.ts";
import type { Args } from "../command.ts";
import { subjectOf } from "../load/subject.ts";
import type { Recording } from "./recording.ts";

/** Returns a string with the reason if the calls are not available. Undefined for a run that has no handlers. */
export async function loggedCalls(
  { trace, scenario: given }: Recording,
  args: Args,
  sinceNs: number,
  untilNs: number,
): Promise<CallLog | string | undefined> {
  if (trace.header.protocol === SERVICES) return undefined;
  const scenario = given ?? (await subjectOf(args).then((loaded) => loaded.scenario, cannotRerun));
  if (typeof scenario === "string") return scenario;
  if (!hasHandlers(scenario)) return undefined;
  return callLogOf(scenario, trace, sinceNs, untilNs, guard) ?? "a rerun differs from the recorded run";
}

/**
 * A sink that passes events to `reader`. It prints the due steps before each event, and the event's calls after it.
 */
export function withCalls(reader: LogReader, { calls, steps }: CallLog, output: (line: LogLine) => void): TraceSink {
  let next = 0;
  return {
    annotation: (annotation) => reader.annotation(annotation),
    event(event) {
      const print = ({ text, details }: LoggedCall, where: Pick<LogLine, "timeNs" | "node" | "context">): void =>
        output({ ...where, level: "debug", message: text, details, name: "call", fields: {}, event: event.id });
      for (; next < steps.length && steps[next]!.timeNs <= event.time; next += 1) {
        print(steps[next]!, { timeNs: steps[next]!.timeNs, node: SIMULATOR, context: undefined });
      }
      reader.event(event);
      for (const call of calls.get(event.id) ?? []) {
        print(call, { timeNs: event.time, node: call.node, context: reader.context });
      }
    },
  };
}
