/** The wording of the pins under `timing`. */
import { countOf, formatDuration } from "../../text/units.ts";

export interface UnusedPin {
  /** Its position in `timing`, from 1. */
  readonly item: number;
  readonly kind: "message" | "timer" | "choice" | "sync" | "cpu";
  readonly node: string;
  readonly name?: string;
  readonly to?: string;
  readonly fromNs: number;
  readonly untilNs: number;
  readonly others: number;
}

export function unusedPinText(_: string, { item, kind, node, name, to, fromNs, untilNs, others }: UnusedPin): string {
  const subject = {
    message: `${name} from ${node} to ${to}`,
    timer: `random delay of ${node}'s ${name} timer`,
    choice: `random choice of ${node}`,
    sync: `sync of ${node}`,
    cpu: `CPU time of ${node}`,
  }[kind];
  const from = formatDuration(fromNs);
  const when = untilNs === fromNs ? `at ${from}` : `in its window, which starts at ${from}`;
  const rest = others === 0 ? "" : `; ${countOf(others, "other pin")} also matched nothing`;
  return `pin ${item} of \`timing\` applied to no ${subject} ${when}${rest}`;
}

/** The file's `faults`. To a reader, a pin that loses or delays a message is a fault too, so those follow. */
export function faultCountText(listed: number, pinned = 0): string {
  const pins = pinned === 0 ? "" : ` (plus ${countOf(pinned, "loss or delay", "losses or delays")} under \`timing\`)`;
  return countOf(listed, "fault") + pins;
}
