/** Says in one sentence where two runs diverge. */
import {
  describeFault,
  countOf,
  type Difference,
  type SideOfDifference,
  type ToldEvent,
} from "../../sim/explain/index.ts";
import { formatInstant, momentText } from "../../sim/text/times.ts";

/** “The runs diverge at 3.389s, after 4,113 identical events: n2 crashes (run b)”. */
export function partingSentence({ event, timeNs, a, b }: Difference): string {
  const common =
    event === null || event === 0
      ? "The runs diverge at the first event"
      : `The runs diverge at ${formatInstant(timeNs ?? 0)}, after ${countOf(event, "identical event")}`;
  return `${common}: ${divergenceText(a, b)}`;
}

/**
 * Describes the first differing events. Of each side, `here` is its event at the divergence (null if the run has
 * ended), and `counterpart` is its own version of the other side's event (null if none was found).
 *
 * An event that was merely displaced is omitted. If run b adds a crash just before a delivery, run a's `here` is that
 * delivery, and run b has it too at the same time. So only the crash is described.
 */
function divergenceText(a: SideOfDifference, b: SideOfDifference): string {
  if (a.here === null || b.here === null) {
    return a.here === null
      ? `run a has ended, while ${inWords(b)} (run b)`
      : `run b has ended, while ${inWords(a)} (run a)`;
  }

  const isPushedBackInB = b.counterpart?.timeNs === a.here.time;
  const isPushedBackInA = a.counterpart?.timeNs === b.here.time;
  if (isPushedBackInB && !isPushedBackInA) return oneSideText(b, "b", a.counterpart, "a");
  if (isPushedBackInA && !isPushedBackInB) return oneSideText(a, "a", b.counterpart, "b");
  if (b.counterpart !== null && a.here.time <= b.here.time) return oneSideText(a, "a", b.counterpart, "b");
  if (a.counterpart !== null) return oneSideText(b, "b", a.counterpart, "a");
  return `${inWords(a)} (run a), but ${inWords(b)} (run b)`;
}

/** Describes one side's event. `counterpart` is the corresponding event of the other run, if any. */
function oneSideText(side: SideOfDifference, name: string, counterpart: ToldEvent | null, other: string): string {
  if (counterpart === null) return `${inWords(side)} (run ${name})`;
  if (counterpart.text !== side.text) return `${inWords(side)} (run ${name}), but ${counterpart.text} (run ${other})`;
  return `${inWords(side)} at ${momentText(side.here?.time ?? 0)} in run ${name}, but at ${momentText(counterpart.timeNs)} in run ${other}`;
}

function inWords({ here, text }: SideOfDifference): string {
  if (here?.kind !== "fault") return text ?? "";
  // The following events say what a crash loses.
  return describeFault(here.name, { ...(here.data as object), lose: undefined });
}
