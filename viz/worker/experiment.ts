/** Plans, runs and summarizes an experiment with the code of `splitbrain sweep`. Only the worker imports this. */
/// <reference types="vite/client" />
import { serialExecutor } from "../../sim/campaign/jobs/executor.ts";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
import type { Registry } from "../../sim/scenario/load.ts";
import { pageData, replayData } from "../../sim/campaign/sweep/page.ts";
import { planOf, type PlannedSweep, type SweepSettings } from "../../sim/campaign/sweep/plan.ts";
import { isPublishedTable, readPublished } from "../../sim/campaign/sweep/published.ts";
import { readReference } from "../../sim/campaign/sweep/reference.ts";
import { sweepOn } from "../../sim/app/sweep/sweep.ts";
import { tableOf } from "../../sim/campaign/sweep/table.ts";
import { InputError } from "../../sim/scenario/reading/diagnostics.ts";
import type { TaskAnswer, TaskAsk } from "../edit/tasks.ts";
import { complaintOf } from "../workerRun.ts";
import { doTask, MOST_EVENTS, registryFor } from "./tasks.ts";
import type { ExperimentDone, ExperimentSource, ExperimentTask } from "../experiment/wire.ts";
import { loadText } from "../../sim/app/load/loaded.ts";

const references = import.meta.glob<string>("../../scenarios/experiments/reference*.csv", {
  query: "?raw",
  import: "default",
  eager: true,
});

/** Answers any task of a pool. */
export async function answerTask(ask: TaskAsk): Promise<TaskAnswer> {
  const { task, modules } = ask;
  if (task.type !== "sweep-plan" && task.type !== "sweep-job" && task.type !== "sweep-report") {
    return doTask({ ...ask, task });
  }
  try {
    return { type: "done", done: await runExperimentTask(task, registryFor(modules)) };
  } catch (error) {
    // The status line has no room for an excerpt of the scenario.
    const [firstDiagnostic] = task.type === "sweep-report" && error instanceof InputError ? error.diagnostics : [];
    if (firstDiagnostic !== undefined) return { type: "broken", message: firstDiagnostic.message };
    return { type: "broken", message: complaintOf(error) ?? (error instanceof Error ? error.message : String(error)) };
  }
}

/**
 * `sweep-plan` plans the sweep, `sweep-job` does one run, and `sweep-report` summarizes the outcomes that it is
 * given.
 */
async function runExperimentTask(
  task: ExperimentTask,
  protocols: Registry,
): Promise<ExperimentDone[ExperimentTask["type"]]> {
  if (task.type === "sweep-job") return runJob(task.plan, task.job, { protocols });
  const planned = plannedOf(task, protocols, task.type === "sweep-report" ? task.seeds : undefined);
  if (task.type === "sweep-plan") return { title: planned.scenario.name, plan: planned.plan, sweep: planned.sweep };
  // As when a finished sweep is resumed: every outcome is known, so nothing runs.
  const options = { isOver: () => true, done: new Map(task.outcomes.map((outcome) => [outcome.index, outcome])) };
  const report = await sweepOn(serialExecutor(planned.plan, { protocols }), planned.sweep, options);
  const page = pageData(planned, report, { program: "splitbrain", scenario: task.argument });
  const { reference } = planned.experiment;
  const notes = [...(page.notes ?? [])];
  if (reference !== undefined && (planned.reference ?? planned.published) === undefined) {
    notes.push(`The reference ${reference} is not shown, because the browser has only the bundled tables.`);
  }
  return { page: { ...page, notes, replay: replayData(planned) }, table: tableOf(report.cells, planned.sweep.measure) };
}

function plannedOf(
  { scenario: { name, source }, seed }: ExperimentSource,
  registry: Registry,
  runs?: number,
): PlannedSweep {
  const scenario = loadText({ text: source, file: name, protocols: registry }, { seed });
  if (scenario.experiment === undefined) throw new Error("This scenario has no `experiment` key.");
  return planOf(scenario, registry, {
    ...referenceOf(scenario.experiment.reference),
    file: name,
    runs,
    mostEvents: MOST_EVENTS,
  });
}

/**
 * The bundled table of reference figures with this name, in whichever of the two formats it has. Empty if there is
 * none.
 */
function referenceOf(name = ""): Pick<SweepSettings, "reference" | "published"> {
  const text = references[`../../scenarios/experiments/reference${name}.csv`];
  if (text === undefined) return {};
  return isPublishedTable(text)
    ? { published: readPublished(name, name, text) }
    : { reference: readReference(name, name, text) };
}
