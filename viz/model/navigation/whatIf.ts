/** The choices of the What if menu. Each changes the run's scenario, mostly from the current moment on. */
import { tickStep } from "d3";
import { formatDuration, formatTime } from "../../../sim/text/units.ts";
import { NEVER } from "../indexing/intervals.ts";
import type { Run } from "../run.ts";
import type { Session } from "./session.ts";
import type { Change } from "../wire.ts";

export interface Choice {
  readonly title: string;
  /** The explanation below the title. */
  readonly below: string;
  readonly change: Change;
}

/** Counts the reseedings in all runs, so that each uses a new seed. */
let reseedings = 0;

/** The choice to reseed from the current time. A scenario calls a reseeding `luck`. */
export function otherLuck({ timeNs }: Session): Choice {
  const fromNs = justAfter(timeNs);
  const seed = reseedings + 1;
  return {
    title: "Reseed from here",
    below: "Keep the run up to this point, then use a different seed",
    change: { type: "luck", name: `seed ${seed} from ${formatDuration(timeNs)}`, fromNs, seed },
  };
}

/** Call this when the user has chosen to reseed. */
export function nextLuck(): void {
  reseedings += 1;
}

/** The faults to offer for the selected node, or else for the node of the current event. */
export function troublesOfNode(run: Run, { event, selectedNode, timeNs }: Session): Choice[] {
  const node = run.nodes[selectedNode ?? run.nodeOf(event)];
  if (node === undefined) return [];
  // A round duration near a tenth of the run.
  const lastsNs = tickStep(0, run.story.header.durationNs, 10);
  const times = `at: ${faultTime(run, justAfter(timeNs))}, for: ${formatTime(lastsNs)}`;
  const now = formatDuration(timeNs);
  const lasts = formatDuration(lastsNs);
  return [
    {
      title: `Crash ${node} now`,
      below: `It restarts after ${lasts}. Select a different node to crash that one`,
      change: { type: "fault", name: `${node} crashes at ${now}`, fault: `{ ${times}, crash: ${node} }` },
    },
    {
      title: `Isolate ${node} now`,
      below: `Partition it from the other nodes for ${lasts}. Clients still reach it`,
      change: { type: "fault", name: `${node} isolated at ${now}`, fault: `{ ${times}, isolate: ${node} }` },
    },
  ];
}

/** The loss of the message that the current event sends or delivers, unless it is lost anyway. */
export function lossOfMessage(run: Run, { event }: Session): Choice | undefined {
  const flight = [...run.flights.openAt(event), ...run.flights.openAt(event - 1)].find(
    (each) => run.flights.start[each] === event || run.endOfWay(each) === event,
  );
  if (flight === undefined) return undefined;
  const { from, to, type, lost } = run.wayOf(flight);
  const end = run.endOfWay(flight);
  if (lost || end === NEVER || from === to) return undefined;
  const sender = run.endpoints[from];
  const receiver = run.endpoints[to];
  // Block the link for the one nanosecond in which the message arrives.
  const fault = `{ at: ${faultTime(run, run.timeOf(end))}, for: 1ns, block: { from: ${sender}, to: ${receiver} } }`;
  return {
    title: "Drop this message",
    below: `${type} from ${sender} to ${receiver}`,
    change: { type: "fault", name: `${type} ${sender}→${receiver} lost at ${formatDuration(run.timeOf(end))}`, fault },
  };
}

/** With more active faults than this, they can only be healed together. */
const HEALED_ALONE = 3;

/** Offers to heal all active faults, and each one separately if there are a few. */
export function healings(run: Run, { event, timeNs }: Session): Choice[] {
  const faults = run.faultsAt(event).filter(({ did }) => did);
  const at = faultTime(run, justAfter(timeNs));
  const now = formatDuration(timeNs);
  const [first] = faults;
  if (first === undefined) return [];
  const healAll: Choice = {
    title: "Heal now",
    below: faults.length === 1 ? `End the active fault, “${first.name}”` : `End all ${faults.length} active faults`,
    change: { type: "fault", name: `healed at ${now}`, fault: `{ at: ${at}, heal: all }` },
  };
  const names = new Set(faults.map(({ name }) => name));
  if (names.size === 1 || names.size > HEALED_ALONE) return [healAll];
  const healEach = [...names].map((name): Choice => ({
    title: `End only “${name}”`,
    below: "The other faults continue",
    change: { type: "fault", name: `${name} ends at ${now}`, fault: `{ at: ${at}, heal: ${JSON.stringify(name)} }` },
  }));
  return [healAll, ...healEach];
}

/** Offers a rerun without the injected bug. */
export function withoutMutant(mutant: string): Choice {
  return {
    title: `Without the mutant ${mutant}`,
    below: "Rerun from the start without the injected bug",
    change: { type: "unmutated", name: `without ${mutant}` },
  };
}

export function otherOption(path: string, value: string): Change {
  return { type: "option", name: `${path}: ${value}`, path, value };
}

export const WITHOUT_FAULTS: Choice = {
  title: "Without faults",
  below: "Run the same calls from the start, and inject nothing",
  change: { type: "faultless", name: "without faults" },
};

/** A change at the run's last instant would never take effect. */
export const isTooLate = (run: Run, { timeNs }: Session): boolean =>
  scenarioTimeNs(run, justAfter(timeNs)) >= run.story.header.durationNs;

/**
 * Converts a time of the run to the scenario's. They differ if a late `setup` of services has postponed every
 * fault.
 */
const scenarioTimeNs = ({ story }: Run, timeNs: number): number =>
  Math.max(0, timeNs - (story.result?.services?.delayNs ?? 0));

const faultTime = (run: Run, timeNs: number): string => formatTime(scenarioTimeNs(run, timeNs));

/** A change takes effect just after the moment that is shown. */
const justAfter = (timeNs: number): number => Math.floor(timeNs) + 1;
