/**
 * A step of the explanation for each pin. A pin is an entry under a scenario's `timing` that fixes one loss, duplicate,
 * stall or long delay. The trace has no fault for it, so it is matched to the event that it affected.
 */
import { endpointName } from "../../../explain/names.ts";
import type { Step } from "../../../explain/steps/index.ts";
import { listOf } from "../../../explain/value.ts";
import { countOf, formatDuration } from "../../../text/units.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import type { Pin } from "../../../world/timing.ts";
import { addTo } from "./slice.ts";
import type { Failure } from "./start.ts";

/** With more, the run has not been shrunk, and the rest are counted. */
const MOST_SHOWN = 12;

/**
 * For each kind of pin, the kinds of event at which it applies. A sync starts at a `persist`, or when the one before it
 * ends.
 */
const STARTS = { message: ["send"], sync: ["persist", "synced"], cpu: ["deliver", "timer"], timer: [], choice: [] };

function pinText({ subject, isLost, duplicateNs, value }: Pin, receivers: readonly string[]): string {
  if (subject.kind !== "message") {
    return `${subject.node}'s ${subject.kind === "sync" ? "disk" : "CPU"} stalls for ${formatDuration(value)}`;
  }

  let fate = "is lost";
  if (!isLost) fate = duplicateNs === undefined ? `takes ${formatDuration(value)}` : "is duplicated";
  return `${subject.node}'s ${subject.name} to ${listOf(receivers)} ${fate}`;
}

/** Each is at the first event that its pin applied to, before the event `end`. A broadcast has one step. */
export function pinSteps(pins: readonly Pin[], { events }: Failure, end: number): Step[] {
  const waiting = new Set(pins);
  const nameOf = (endpoint: number): string => endpointName(endpoint, events.trace.header);
  const matches = ({ subject, fromNs }: Pin, { kind, time, node, peer, name }: TraceEvent): boolean =>
    time >= fromNs &&
    STARTS[subject.kind].some((startKind) => startKind === kind) &&
    nameOf(node) === subject.node &&
    (subject.kind !== "message" || (name === subject.name && nameOf(peer) === subject.to));

  // Pins with the same time and text, apart from the receiver, are one broadcast.
  const groups = new Map<string, { pin: Pin; event: TraceEvent }[]>();
  for (let id = 0; id < Math.min(end, events.count) && waiting.size > 0; id += 1) {
    const event = events.at(id)!;
    for (const pin of waiting) {
      if (event.time > pin.untilNs) waiting.delete(pin);
      else if (matches(pin, event)) {
        waiting.delete(pin);
        addTo(groups, `${event.time} ${pinText(pin, [""])}`, { pin, event });
      }
    }
  }

  const omitted = [...groups.values()].slice(MOST_SHOWN).flat().length;
  return [...groups.values()].slice(0, MOST_SHOWN).map((group, at): Step => {
    const { pin, event } = group[0]!;
    const receivers = new Set(group.flatMap(({ pin: { subject } }) => ("to" in subject ? subject.to : [])));
    const isLastShown = omitted > 0 && at === MOST_SHOWN - 1;
    return {
      event: event.id,
      timeNs: event.time,
      kind: "fault",
      text: pinText(pin, [...receivers]),
      ...(isLastShown && { details: [`and ${countOf(omitted, "later fault")} under \`timing\``] }),
    };
  });
}
