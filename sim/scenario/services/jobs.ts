/**
 * Validates `command`, `once` and `after`. A job is a service with `once: true`: it runs to completion before any fault
 * starts. `after` lists the services that one waits for, optionally each with a condition such as `completed`.
 */
import type { ScenarioFile } from "../file.ts";
import { misspelt } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";
import type { Condition, ServiceConfig } from "./config.ts";
import { isServer } from "./kinds.ts";

/** The services and instances that a fault's parameters name, at any depth: selectors with a `node` or a `role`. */
export const namedTargets = (params: object): Set<string | undefined> =>
  new Set([...JSON.stringify(params).matchAll(/"(?:node|role)":"([^"]+)"/g)].map(([, name]) => name));

export type After = readonly string[] | { readonly [service: string]: Condition };

/** Normalizes `after`, which is a list of names or a map from names to conditions. */
export function afterOf(after: After = []): Pick<ServiceConfig, "after" | "conditions"> {
  if (Array.isArray(after)) return { after };
  return { after: Object.keys(after), conditions: after as Exclude<After, readonly string[]> };
}

/** Only a job can be awaited until it has `completed`. */
function checkConditions(services: readonly ServiceConfig[], reader: Reader): void {
  for (const { name, conditions = {} } of services) {
    for (const other of services.filter((service) => conditions[service.name] === "completed" && !service.isJob)) {
      reader.report(
        reader.spotOf(`services.${name}.after.${other.name}`, `services.${name}`),
        `${other.name} is not a job, so it never completes`,
        `give ${other.name} \`once: true\``,
      );
    }
  }
}

/** The names along a cycle of `after` that starts and ends with the first of `path`. */
function cycleFrom(path: readonly string[], services: readonly ServiceConfig[]): readonly string[] | undefined {
  for (const next of services.find(({ name }) => name === path.at(-1))?.after ?? []) {
    if (next === path[0]) return [...path, next];
    if (path.includes(next)) continue;

    const cycle = cycleFrom([...path, next], services);
    if (cycle !== undefined) return cycle;
  }
  return undefined;
}

/** Reports unknown services in `after`, and the first cycle. */
function checkAfter(services: readonly ServiceConfig[], reader: Reader): void {
  const names = services.map(({ name }) => name);
  for (const { name, after } of services) {
    const spot = reader.spotOf(`services.${name}.after`);
    for (const other of after.filter((dependency) => dependency !== undefined && !names.includes(dependency))) {
      reader.report(spot, misspelt(`there is no service \`${other}\``, other, names), `services: ${names.join(", ")}`);
    }
  }

  const cycle = names.map((name) => cycleFrom([name], services)).find((found) => found !== undefined);
  if (cycle !== undefined) {
    reader.report(
      reader.spotOf(`services.${cycle[0]}.after`),
      `these services wait for each other: ${cycle.join(" → ")}`,
    );
  }
}

export function checkJobs({ faults = [] }: ScenarioFile, services: readonly ServiceConfig[], reader: Reader): void {
  checkAfter(services, reader);
  checkConditions(services, reader);

  for (const { name, kind, spec, container } of services) {
    const isPlainCommand = kind === "command" && container === undefined;
    if (isPlainCommand && spec !== undefined && String(spec).trim() === "") {
      reader.report(reader.spotOf(`services.${name}.command`), "`command` is empty");
    }
  }

  for (const service of services.filter(({ isJob }) => isJob)) {
    const { name, instances } = service;
    if (isServer(service)) {
      reader.report(
        reader.spotOf(`services.${name}.once`),
        "a server never exits, so it cannot be a job",
        "`once` goes with `command` or `run`",
      );
    }

    for (const [at, fault] of faults.entries()) {
      if (fault === undefined) continue;
      const targets = namedTargets(fault.params);
      if ([name, ...instances].some((target) => targets.has(target))) {
        reader.report(
          reader.spotOf(`faults.${at}.${fault.kind}`),
          `${name} is a job, which finishes before any fault starts`,
        );
      }
    }
  }
}
