/**
 * The metrics of a copy, which is a store that `follows` a source store. They are derived from an `ArrivalTracker`,
 * which reports each change (a write of the source) as made, arrived, repeated or late. See `arrivals.ts`.
 */
import type { EventMetric, Observation, Observer, Work, WorkObservation } from "../../protocol.ts";
import { mapTable, type Table } from "../messages.ts";
import { isSuperseded, openChanges, type Arrivals, type ArrivalTracker } from "./arrivals.ts";

/** Emits the tracker's notifications as events, such as `index.arrived` for a copy named `index`. */
function observerOf(tracker: ArrivalTracker): Observer<Arrivals> {
  const copy = tracker.copy.name;
  return {
    begin: () => tracker.begin(),
    onEvent: mapTable(
      tracker.onEvent,
      (track) => (arrivals: Arrivals, fields: unknown, at: Observation) =>
        track(arrivals, fields, {
          timeNs: at.timeNs,
          notify(what, { timeNs }) {
            if (what !== "made") at.emit(`${copy}.${what}`, { lag: at.timeNs - timeNs });
          },
        }),
    ),
    onEnd(arrivals, at) {
      // A change that never arrived still gives a lower bound on the lag. A cache need not receive every change.
      for (const change of tracker.isCache ? [] : openChanges(arrivals)) {
        at.emit(`${copy}.arrived`, { lag: at.timeNs - change.timeNs, isOpen: true });
        if (!isSuperseded(arrivals, change)) at.emit(`${copy}.missing`);
      }
    },
  };
}

export function copyMetrics(tracker: ArrivalTracker): Table<EventMetric> {
  const { isCache } = tracker;
  const source = tracker.source.name;
  const copy = tracker.copy.name;
  const derivedBy = observerOf(tracker);
  return {
    [`${copy}.lag`]: {
      kind: "interval",
      event: `${copy}.arrived`,
      field: "lag",
      lowerBoundIf: "isOpen",
      unit: "duration",
      harm: "values",
      derivedBy,
      summary: `The time from a write in ${source} until it reaches ${copy}.`,
    },
    ...(!isCache && {
      [`${copy}.missing`]: {
        event: `${copy}.missing`,
        derivedBy,
        summary: `Changes of ${source} that had not reached ${copy} by the end of the run.`,
      },
    }),
    [`${copy}.repeated`]: {
      event: `${copy}.repeated`,
      harm: "tolerated",
      derivedBy,
      summary: `Writes that applied a change to ${copy} again.`,
    },
    [`${copy}.late`]: {
      event: `${copy}.late`,
      harm: true,
      derivedBy,
      summary: `Writes that put an old value of ${source} over a newer one in ${copy}.`,
    },
  };
}

/** Declares each change as work that must reach the copy. `within` gives the time that this may take. */
export const copyWork = (tracker: ArrivalTracker, within: (options: any) => number): Work => ({
  noun: "change",
  key: "change",
  accepted: "change.made",
  completed: "change.arrived",
  verb: `reached ${tracker.copy.name}`,
  within,
  derivedBy: {
    begin: () => tracker.begin(),
    onEvent: mapTable(
      tracker.onEvent,
      (track) => (arrivals: Arrivals, fields: unknown, at: WorkObservation) =>
        track(arrivals, fields, {
          timeNs: at.timeNs,
          notify(what, { id }) {
            if (what === "made" || what === "arrived") at.emit(`change.${what}`, id);
          },
        }),
    ),
    onEnd(arrivals: Arrivals, at) {
      // A pending change that is not open left the source's value as it was, so nothing remains to be copied.
      const open = new Set(openChanges(arrivals));
      for (const change of [...arrivals.pending.values()].flat()) {
        if (!open.has(change)) at.emit("change.arrived", change.id);
      }
    },
  },
});
