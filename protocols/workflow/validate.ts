/**
 * Validates the options of a workflow, and reports each problem at the setting that is wrong. A step is an activity,
 * a sleep or a wait for a signal. An activity's compensation is the activity that undoes it, as in a saga.
 */
import type { Cluster, OptionProblem } from "../../sim/protocol.ts";
import type { ActivityOptions, Options, StepOptions } from "./options.ts";
import { compensationOf, instancesOf, isActivity, planOf, rolesOf } from "./plan.ts";

const MAX_STEPS = 50;
/** Every workflow task replays the whole history, so the cost of a run grows with the square of this. */
const MAX_STEPS_PER_RUN = 300;

const error = (option: string, message: string, hint?: string): OptionProblem => ({
  option,
  severity: "error",
  message,
  hint,
});
const warning = (option: string, message: string, hint?: string): OptionProblem => ({
  ...error(option, message, hint),
  severity: "warning",
});

function activityProblems(
  path: string,
  name: string,
  activity: ActivityOptions,
  nodes: readonly string[],
): OptionProblem[] {
  const { service, startToClose, scheduleToClose, failureRate = 0, nonRetryableRate = 0, retry = {} } = activity;
  const problems: OptionProblem[] = [];

  if (startToClose === undefined && scheduleToClose === undefined) {
    problems.push(
      error(path, `${name} needs \`startToClose\` or \`scheduleToClose\`, as in Temporal`, "add `startToClose: 10s`"),
    );
  }
  if (service !== undefined && instancesOf(service, nodes).length === 0) {
    problems.push(
      error(
        `${path}.service`,
        `no node is named ${service}`,
        `list it: \`nodes: [server, worker-1, worker-2, ${service}]\``,
      ),
    );
  }
  if (failureRate + nonRetryableRate > 1) {
    problems.push(error(`${path}.failureRate`, "`failureRate` and `nonRetryableRate` add up to more than 100%"));
  }
  // The default `initialInterval` is one second, in nanoseconds.
  if ((retry.maximumInterval ?? Infinity) < (retry.initialInterval ?? 1e9)) {
    problems.push(error(`${path}.retry.maximumInterval`, "`maximumInterval` is shorter than `initialInterval`"));
  }
  return problems;
}

/** `earlier` names the steps that are listed above this one. */
function stepProblems(
  name: string,
  step: StepOptions,
  earlier: readonly string[],
  nodes: readonly string[],
): OptionProblem[] {
  const path = `steps.${name}`;

  const isValidName = /^[A-Za-z][\w-]*$/.test(name) && !name.startsWith("undo-") && !(name in Object.prototype);
  if (!isValidName) {
    return [
      error(
        path,
        `a step cannot be named "${name}"`,
        "use a letter, then letters, digits, - or _; `undo-` is reserved",
      ),
    ];
  }

  const hint = earlier.length === 0 ? "it is the first step" : `the steps above it are ${earlier.join(", ")}`;
  const problems = (step.after ?? [])
    .filter((other) => !earlier.includes(other))
    .map((other) => error(`${path}.after`, `\`after\` must name a step above ${name}, but found ${other}`, hint));

  if (!isActivity(step)) {
    const kind = step.sleep === undefined ? "signal" : "sleep";
    const extra = Object.keys(step).filter((key) => ![kind, "after", "change", "onFailure"].includes(key));
    return [
      ...problems,
      ...extra.map((key) =>
        error(`${path}.${key}`, `a step with \`${kind}\` cannot have \`${key}\``, "make it a step of its own"),
      ),
    ];
  }

  problems.push(...activityProblems(path, `the step ${name}`, step, nodes));
  const undo = compensationOf(step);
  if (undo === undefined || problems.length > 0) return problems;
  return activityProblems(`${path}.compensation`, `the compensation of ${name}`, undo, nodes);
}

function sizeProblems({ steps, iterations, continueAsNewAfter = iterations }: Options): OptionProblem[] {
  const count = Object.keys(steps).length;
  if (count > MAX_STEPS) {
    return [error("steps", `a workflow has at most ${MAX_STEPS} steps, but this one has ${count}`)];
  }
  // Continue-as-new starts a new run with an empty history, so only the iterations of one run count.
  if (count * Math.min(iterations, continueAsNewAfter) <= MAX_STEPS_PER_RUN) return [];
  const hint = `set \`continueAsNewAfter: ${Math.floor(MAX_STEPS_PER_RUN / count)}\` or less`;
  return [error("iterations", `one run can execute at most ${MAX_STEPS_PER_RUN} steps`, hint)];
}

function unusedSettings(options: Options): OptionProblem[] {
  const { workflowId, idConflictPolicy, idReusePolicy, cancelRate, cancelAfter, steps, schedule } = options;
  const problems: OptionProblem[] = [];
  if (workflowId === "unique" && (idConflictPolicy !== "fail" || idReusePolicy !== "allow-duplicate")) {
    problems.push(
      warning(
        "workflowId",
        "the id policies have no effect, because every start has a new id",
        "set `workflowId: key`",
      ),
    );
  }
  if (cancelRate === 0 && cancelAfter !== undefined) {
    problems.push(
      warning("cancelAfter", "`cancelAfter` has no effect, because no workflow is cancelled", "set `cancelRate`"),
    );
  }
  if (schedule !== undefined && Object.values(steps).some(({ signal }) => signal !== undefined)) {
    problems.push(warning("schedule", "no client sends signals to scheduled workflows", "use the `signal` command"));
  }
  return problems;
}

export function validate(options: Options, cluster: Cluster): OptionProblem[] {
  const nodes = cluster.nodes.map(({ name }) => name);
  const names = Object.keys(options.steps);
  const problems = [
    ...Object.entries(options.steps).flatMap(([name, step], at) => stepProblems(name, step, names.slice(0, at), nodes)),
    ...sizeProblems(options),
  ];
  if (problems.length > 0) return problems;

  if (rolesOf(planOf(options), nodes).worker.length === 0) {
    return [
      error(
        "nodes",
        "a workflow needs a server and a worker beside its services",
        "start `nodes` with `[server, worker-1, …]`",
      ),
    ];
  }
  if (instancesOf("server", nodes).length > 1) {
    return [error("nodes", "the model has one server, which stands for the whole service and its database")];
  }
  return unusedSettings(options);
}
