/** The work that the protocol declares. Its `unfinished` reads the figures of the earlier observers. */
import type { Run } from "../../run/run.ts";
import { RunWork, workResult, type WorkDone } from "./rules/work.ts";
import type { Observer } from "../../run/observer.ts";
import { observeCopies } from "../replicas/copies.ts";

export function observeWork(run: Run): Omit<Observer, "sinks"> & Pick<RunWork, "sinks"> & { done(): WorkDone } {
  const work = new RunWork(run.scenario);
  let done: WorkDone;
  return {
    sinks: work.sinks,
    figures(earlier) {
      const lost = new Map(Array.from(run.observer(observeCopies)?.findings?.lost ?? [], ([{ id }, how]) => [id, how]));
      for (const watch of work.sinks) watch.endLost((id) => lost.get(id));
      done = work.finish(run.runEnd, earlier);
      return done.values;
    },
    done: () => done,
    report: () => workResult(done),
  };
}
