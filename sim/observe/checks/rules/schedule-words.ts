/**
 * Words for the report on an explicit schedule, a scenario's list of steps such as "deliver this message": why a step
 * was not possible (its obstacle), and why an `assert` step failed.
 */
import { shorten } from "../../../text/shorten.ts";
import { formatCount } from "../../../text/units.ts";
import type { FailedAssertion, MessageInFlight, StepObstacle } from "../../../world/schedule/obstacle.ts";
import { MOST_SUBSTEPS, type ScheduleStep } from "../../../world/schedule/step.ts";
import { formatFields, formatValue, listOf } from "../../../explain/value.ts";

const MOST_LISTED = 6;
const LONGEST_VALUE = 160;

/** `line 8, {sync: n1}` */
export const writtenStep = ({ written, type }: ScheduleStep): string =>
  `${written?.line === undefined ? "" : `line ${written.line}, `}${written?.text ?? type}`;

export function obstacleText(obstacle: StepObstacle, step: ScheduleStep): string {
  switch (obstacle.type) {
    case "down":
      return `${obstacle.node} is down`;
    case "up":
      return `${obstacle.node} is already running; \`crash\` restarts a running node`;
    case "noSync":
      return `${obstacle.node} has no sync in progress`;
    case "noRequest":
      return `${obstacle.node} has no pending request`;
    case "noTarget":
      return `${obstacle.node} does not serve this command, or its value selects no node`;
    case "noTimer": {
      const timers = obstacle.timers.map(({ name, key }) => (key === "" ? name : `${name} (key ${key})`));
      const needsKey =
        step.type === "timer" && step.key === "" && obstacle.timers.some(({ name }) => name === step.name);
      const problem = needsKey ? "several timers have that name, so the step needs a `key`" : "that timer is not set";
      return `${problem}. Timers set on ${obstacle.node}: ${shortList(timers) || "none"}`;
    }
    default: {
      // No message matched the step, or the step reached its limit of deliveries and syncs.
      const { type, inFlight, syncing } = obstacle;
      const what =
        type === "noMessage"
          ? "no message matches"
          : `it stopped after ${formatCount(MOST_SUBSTEPS)} deliveries and syncs, before the nodes were quiet`;
      const syncs = syncing.length === 0 ? "" : `. A sync is in progress on ${listOf(syncing)}`;
      return `${what}. In flight: ${inFlightText(inFlight, step) || "nothing"}${syncs}`;
    }
  }
}

/** The first few items, and the number of the others. */
function shortList(items: readonly string[]): string {
  const shown = items.slice(0, MOST_LISTED);
  if (items.length > MOST_LISTED) shown.push(`${items.length - MOST_LISTED} more`);
  return shown.join("; ");
}

/**
 * Lists the messages in flight. Those between the step's sender and receiver come first, with their fields. The others
 * are grouped, as in `Vote from n1 to n2 and n3`.
 */
function inFlightText(messages: readonly MessageInFlight[], step: ScheduleStep): string {
  const onLink = messages.filter(({ from, to }) => "from" in step && from === step.from && to === step.to);
  const detailed = onLink.map(({ name, from, to, contents }) =>
    `${name} from ${from} to ${to} ${shorten(formatFields(contents, ["type"]), LONGEST_VALUE)}`.trim(),
  );
  const receivers = new Map<string, Set<string>>();
  for (const { name, from, to } of messages.filter((message) => !onLink.includes(message))) {
    const sent = `${name} from ${from}`;
    receivers.set(sent, (receivers.get(sent) ?? new Set<string>()).add(to));
  }
  return shortList([...detailed, ...[...receivers].map(([sent, to]) => `${sent} to ${listOf([...to])}`)]);
}

export function assertionText({ node, mismatch }: FailedAssertion): string {
  if (mismatch === undefined) return `${node} is down`;
  const { path, expected, found, known } = mismatch;
  const wanted = `expected ${formatValue(expected, LONGEST_VALUE)}`;
  // `known` is set if the asserted field does not exist, and lists the fields that do.
  if (known !== undefined) return `${node} has no ${path}, ${wanted}. Fields there: ${known.join(", ") || "none"}`;
  if (Array.isArray(expected) && Array.isArray(found)) {
    return `${node}'s ${path} has length ${found.length}, expected ${expected.length}: ${formatValue(found, LONGEST_VALUE)}`;
  }
  return `${node}'s ${path} is ${formatValue(found, LONGEST_VALUE)}, ${wanted}`;
}
