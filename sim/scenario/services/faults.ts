/**
 * Validates the faults of a scenario with services. Some need a real program as their target, `action` and `load`
 * need exports of the test, and `join` needs an instance that can start late.
 *
 * A service is either a real program, such as one with `command`, or JavaScript on the simulated Node.js (`run`). An
 * instance is one of a service's `count` copies. Errors are reported to `reader`, not thrown.
 */
import type { ScenarioFile } from "../file.ts";
import { misspelt, type Message } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";
import type { ServiceConfig } from "./config.ts";
import { namedTargets } from "./jobs.ts";
import { isServer, realKinds } from "./kinds.ts";

const PROGRAM_FAULTS = ["exec", "stall", "killChild", "silentClient"];
/** The faults that need `services`. They act on processes, TCP connections or the test, which a protocol lacks. */
export const SERVICE_FAULTS: readonly string[] = [...PROGRAM_FAULTS, "action", "load", "hold", "reset"];

/** The instances that are real programs. */
export const programsIn = (services: readonly ServiceConfig[]): string[] =>
  services.flatMap(({ kind, instances }) => (realKinds.includes(kind) ? instances : []));

/** Checks the `PROGRAM_FAULTS`. If no service is a real program, any target is an error. */
function checkProgramTargets({ faults = [] }: ScenarioFile, services: readonly ServiceConfig[], reader: Reader): void {
  for (const [at, fault] of faults.entries()) {
    if (fault === undefined || !PROGRAM_FAULTS.includes(fault.kind)) continue;

    const named = namedTargets(fault.params);
    const simulated = services.filter(({ kind }) => !realKinds.includes(kind));
    const simulatedTarget =
      simulated.length === services.length
        ? simulated[0]
        : simulated.find(({ name, instances }) => [name, ...instances].some((target) => named.has(target)));
    if (simulatedTarget !== undefined) {
      reader.report(
        reader.spotOf(`faults.${at}.${fault.kind}`),
        `\`${fault.kind}\` needs a real program, and ${simulatedTarget.name} runs on the simulated Node.js`,
        "start it with `command` in place of `run`",
      );
    }

    if (fault.kind === "silentClient" && reader.at("test") === undefined) {
      reader.report(reader.spotOf(`faults.${at}.silentClient`), "`silentClient` needs a `test`, whose machine it uses");
    }
    // Only an empty `run` is reported here. The "x" keeps a missing one from counting as empty.
    if (fault.kind === "exec" && String(fault.params["run"] ?? "x").trim() === "") {
      reader.report(reader.spotOf(`faults.${at}.run`), "`run` is empty");
    }
  }
}

/** Reports each `action` fault that names none of the test's `actions`. */
export function checkActions({ faults = [] }: ScenarioFile, actions: readonly string[], reader: Reader): void {
  for (const [at, fault] of faults.entries()) {
    const name: unknown = fault?.kind === "action" ? fault.params["run"] : undefined;
    if (typeof name !== "string" || actions.includes(name)) continue;
    const hint =
      actions.length > 0
        ? `actions: ${actions.join(", ")}`
        : "export `actions` from a test module whose top level needs no service";
    reader.report(
      reader.spotOf(`faults.${at}.run`),
      misspelt(`the test has no action ${quote(name)}`, name, actions),
      hint,
    );
  }
}

/**
 * `load` needs an open-loop workload, one with a `rate`. With `think`, each completion starts the next operation, so
 * each added operation would start another endless loop.
 */
export function checkLoads({ faults = [], workload }: ScenarioFile, hasOperations: boolean, reader: Reader): void {
  const isOpenLoop = (workload?.script ?? workload?.think) === undefined && workload?.clients !== 0;
  if (hasOperations && isOpenLoop) return;
  const message = hasOperations
    ? "`load` needs a workload with clients and a `rate`, and no `script` or `think`"
    : "`load` needs a test that exports `operations`";
  for (const [at, fault] of faults.entries()) {
    if (fault?.kind === "load") reader.report(reader.spotOf(`faults.${at}.load`), message);
  }
}

/** An error and its hint, if this instance cannot start late. */
function problemWithJoin(name: string, services: readonly ServiceConfig[]): readonly [Message, string] | undefined {
  const service = services.find(({ instances }) => instances.includes(name));
  const names = services.flatMap(({ instances }) => instances);
  if (service === undefined) {
    return [
      misspelt(`there is no instance ${quote(name)}`, name, names),
      `\`count\` includes the instances that join later; instances: ${names.join(", ")}`,
    ];
  }

  if (service.isJob) return [`${name} is a job, which finishes before any fault starts`, "remove `once`"];
  if (isServer(service)) {
    return [`${name} is a built-in server, which is up when the run begins`, "start it with `command` or `image`"];
  }

  // Another service may wait for this one (`after`), which must then not be its only instance.
  const dependent = services.find(({ after }) => after.includes(service.name));
  if (dependent === undefined || service.instances.length !== 1) return undefined;
  return [
    `${name} cannot join late: it is in an \`after\``,
    `${dependent.name} could then start only after the test has begun`,
  ];
}

export function checkServiceFaults(file: ScenarioFile, services: readonly ServiceConfig[], reader: Reader): void {
  checkProgramTargets(file, services, reader);

  for (const [at, fault] of (file.faults ?? []).entries()) {
    if (fault?.kind !== "join") continue;
    for (const name of (fault.params.value ?? []) as readonly string[]) {
      const problem = problemWithJoin(name, services);
      if (problem !== undefined) reader.report(reader.spotOf(`faults.${at}.join`), ...problem);
    }
  }
}
