/**
 * Feeds the history to a `CatchUpTimer`, to time the catch-ups that the run's result lacks:
 *
 * - The result measures from the end of the last of overlapping faults. A replica whose own fault ended earlier gets a
 *   catch-up from that end.
 * - Without `copies` the result's times come from samples, which can be late or early.
 */
import { catchUpsOf, earlyRecoveriesOf, isWithinSampling } from "../../explain/list/catch-ups.ts";
import type { CatchUpFacts, RecoveringSide, SideCatchUp } from "../../explain/list/catch-ups.ts";
import { CatchUpTimer, type Wait } from "../../record/copies/catch-up.ts";
import type { Write } from "../../record/copies/writes.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { WriteHistory } from "./history.ts";
import { holdingsOf, originOf } from "./holdings.ts";

/** `repeat` is called only if the history can add something. */
export function catchUpsIn(
  scenario: Scenario,
  facts: CatchUpFacts,
  repeat: () => WriteHistory | undefined,
): SideCatchUp[] {
  const measured = catchUpsOf(facts);
  const early = earlyRecoveriesOf(facts);
  const areSampled = scenario.protocol.copies === undefined && measured.length > 0;
  const history = areSampled || early.length > 0 ? repeat() : undefined;
  if (history === undefined) return measured;

  const corrected = areSampled ? measured.map((catchUp) => withExactTime(history, catchUp)) : measured;
  return [...early.flatMap((side) => timeCatchUp(history, side) ?? []), ...corrected];
}

/** The report's time is kept if the two agree within its precision. */
function withExactTime(history: WriteHistory, sampled: SideCatchUp): SideCatchUp {
  if (sampled.untilNs === Infinity || sampled.hasLostWrites) return sampled;

  const replicas = sampled.lagging.map(({ replica }) => replica);
  const exact = timeCatchUp(history, { replicas, sinceNs: sampled.sinceNs });
  if (exact === undefined) return sampled;

  const isSampleAccurate = exact.untilNs <= sampled.untilNs && isWithinSampling(sampled, exact.untilNs);
  return isSampleAccurate ? sampled : exact;
}

/** Undefined if no replica was behind, if one never catches up, or if a write cannot be followed. */
function timeCatchUp(history: WriteHistory, { replicas, sinceNs }: RecoveringSide): SideCatchUp | undefined {
  const timer = new CatchUpTimer(sinceNs);
  const owed = history.writes.filter((write) => isOwed(history, write, sinceNs));

  const lags = replicas.map((replica) => {
    const node = history.scenario.world.nodes.indexOf(replica);
    const needed = owed.filter(({ key }) => history.isReplicaOf(node, key));
    for (const wait of needed.flatMap((write) => waitsFor(history, write, node))) timer.add(node, wait);
    return { replica, ...timer.catchUpOf(node) };
  });

  const lagging = lags.filter(({ behind }) => behind > 0);
  const untilNs = sinceNs + Math.max(...lagging.map(({ afterNs }) => afterNs));
  return Number.isFinite(untilNs) ? { lagging, sinceNs, untilNs, hasLostWrites: false } : undefined;
}

/** A catch-up that is sampled from version vectors also waits for a write whose reply was still in flight. */
export function isOwed(history: WriteHistory, write: Write, sinceNs: number): boolean {
  if (write.ackNs <= sinceNs) return true;

  const { copies, drawn } = history.scenario.protocol;
  const samplesVectors = copies === undefined && drawn?.replicas?.seen !== undefined;
  if (!samplesVectors || history.invocations.get(write.id)!.time > sinceNs) return false;
  return (originOf(holdingsOf(history, write))?.timeNs ?? Infinity) <= sinceNs;
}

/** The periods in which the node had neither the write nor a newer version. */
function waitsFor(history: WriteHistory, write: Write, node: number): Wait[] {
  const changes = (holdingsOf(history, write) ?? []).filter((change) => change.node === node);
  const waits: Wait[] = [];

  let lacksSinceNs: number | undefined = 0;
  for (const { holding, timeNs } of changes) {
    if (holding === "none") {
      lacksSinceNs ??= timeNs;
    } else if (lacksSinceNs !== undefined) {
      waits.push({ fromNs: lacksSinceNs, untilNs: timeNs, writes: 1 });
      lacksSinceNs = undefined;
    }
  }

  if (lacksSinceNs !== undefined) waits.push({ fromNs: lacksSinceNs, untilNs: Infinity, writes: 1 });
  return waits;
}
