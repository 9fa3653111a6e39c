/** Unchecked harm to the clients: outages, errors and refusals. */
import { openOutageText } from "../../../explain/outages.ts";
import { withoutClients } from "../../../metrics/evidence.ts";
import { lengthOf, type Outage } from "../../../metrics/outages/outage.ts";
import type { UncheckedHarm } from "../../../result/result.ts";
import { formatInstant } from "../../../text/times.ts";
import { countOf, formatCount, formatDuration, formatRatio } from "../../../text/units.ts";
import { expects, HALF, longTimeNs, type EndState } from "./end-state.ts";

/** Faults cause outages and errors. Unless a scenario says otherwise, they are harm beyond this share. */
export const TOLERATED_SHARE = 0.25;
/** Fewer refusals can be chance. */
const MIN_REFUSALS = 5;

/** The worst thing that happened to the clients. */
export function downtime(run: EndState): UncheckedHarm[] {
  const { observed } = run;
  const { metrics } = run.facts;
  const { servesClients } = observed.end;
  if (servesClients && metrics["operations.invoked"] === 0) {
    const { writtenBy, world } = run.scenario;
    // Shrinking removes the clients from a failure that does not need them.
    const wereRemoved = writtenBy !== undefined && world.workload.clients === 0;
    return wereRemoved ? [] : [{ name: "operations.invoked", text: "no client invoked an operation" }];
  }

  const open = outageAtEnd(run);
  if (open !== undefined) {
    // Alone, the last of several periods would pass for the start of the harm.
    const isLastOfSeveral = open.scope === "some" && observed.outages.length > 1;
    if (isLastOfSeveral) return [{ name: "progress", text: `${downtimeText(run)}, also at its end` }];

    const earlierDowntimeNs = downtimeNs(run) - lengthOf(open);
    return [{ name: "progress", text: openOutageText(open) }, ...downtimeIfLong(earlierDowntimeNs, run)];
  }

  if (run.isEveryNodeDown) return [{ name: "progress", text: "every node was down at the end" }];
  const idleText = servesClients ? withoutClients(observed) : undefined;
  if (idleText !== undefined) return [{ name: "progress", text: idleText }];

  if (checksDowntime(run)) return [];
  const availability = metrics["availability"] ?? 1;
  if (availability < 1 - TOLERATED_SHARE) {
    return [{ name: "availability", text: `only ${formatRatio(availability)} of the operations completed` }];
  }
  return downtimeIfLong(downtimeNs(run), run);
}

/** A long outage that had not ended when the run did. */
function outageAtEnd(run: EndState): Outage | undefined {
  const { outages, floors, end } = run.observed;
  const open = outages.findLast((outage) => outage.isOpen && lengthOf(outage) >= floors.partialNs);

  // An outage looks open if the workload ends just after its fault. The `progress` check distinguishes that from a real
  // one.
  const isClearedByCheck = open?.scope === "some" && !end.isFaultActive && expects(run, "progress");
  return isClearedByCheck ? undefined : open;
}

function downtimeIfLong(lengthNs: number, run: EndState): UncheckedHarm[] {
  const toleratedNs = Math.max(run.observed.floors.partialNs, TOLERATED_SHARE * workloadNs(run));
  const isHarm = !checksDowntime(run) && lengthNs > toleratedNs;
  return isHarm ? [{ name: "unavailable.total", text: downtimeText(run) }] : [];
}

function downtimeText(run: EndState): string {
  const areOnlyDelays = run.observed.outages.every(({ isOnlyDelay }) => isOnlyDelay);
  const symptom = areOnlyDelays ? "operations were delayed" : "operations failed or were delayed";
  return `${symptom} for ${formatDuration(downtimeNs(run))} of a ${formatDuration(workloadNs(run))} workload`;
}

const checksDowntime = (run: EndState): boolean => expects(run, "availability", "unavailable.total");

const downtimeNs = ({ facts }: EndState): number => facts.metrics["unavailable.total"] ?? 0;

const workloadNs = ({ observed, scenario }: EndState): number =>
  observed.end.workloadEndNs - scenario.world.workload.from;

/** A refusal counts as a response, so availability hides a system that refuses everything. */
export function refusals(run: EndState): UncheckedHarm[] {
  const name = "operations.refused";
  if (expects(run, name, "operations.ok")) return [];

  const harms: UncheckedHarm[] = [];
  for (const [f, { invoked, refused, lastRefusals }] of run.observed.tallies) {
    // Busy consumers decline to dequeue. The work's backlog shows whether that is harm.
    if (f === "dequeue" && run.work.balances.length > 0) continue;

    const isMostlyRefused = refused >= MIN_REFUSALS && refused > HALF * invoked;
    const { count = 0, fromNs = 0, untilNs = 0 } = lastRefusals ?? {};
    const isStuckRefusing = count >= MIN_REFUSALS && untilNs - fromNs > longTimeNs(run);

    if (isMostlyRefused) {
      harms.push({ name, text: `${formatCount(refused)} of ${countOf(invoked, `\`${f}\` operation`)} were refused` });
    } else if (isStuckRefusing) {
      harms.push({ name, text: `every \`${f}\` was refused after ${formatInstant(fromNs)}` });
    }
  }
  return harms;
}
