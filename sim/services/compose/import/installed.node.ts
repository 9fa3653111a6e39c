/** An import without `--images`: the project's code runs on the programs that this machine has. */
import type { Project } from "../project.ts";
import { isFile, isFolder } from "../files.ts";
import { validName } from "../relations.ts";
import { listOf } from "../values.ts";
import { dirname, join, relative, sep } from "node:path";
import { UsageError } from "../../../input/usage-error.ts";
import { containerOf } from "./container.node.ts";
import { pathsFrom, type Mapped, type Plan } from "./mapped.node.ts";
import { withoutSecretValues } from "./secret-values.ts";
import { servicesOf } from "./services.ts";

/** `envFileOf` gives the path of the env file that is generated for a service. */
export function installedPlan(project: Project, path: string, envFileOf: (service: string) => string): Plan {
  const containers = [...project.services.values()].map((service) => containerOf(service, project));
  const contexts = containers.flatMap(({ context }) => context ?? []).filter(isFolder);
  const root = commonFolder(project.folder, contexts);
  const { mapped, notes: omitted } = servicesOf(containers, pathsFrom(root));

  const flag = "With --images, each service runs from its image instead, and nothing is copied from the Compose file.";
  const notes = [...notesOf(project), ...omitted, flag];
  if (mapped.size === 0) throw new UsageError(`no service of ${path} can be mapped`, notes.join("\n"));

  const services = new Map<string, Mapped>();
  for (const [name, mapping] of mapped) {
    const envFile = pathsFrom(root).written(envFileOf(validName(name)));
    services.set(validName(name), withoutSecretValues(mapping, project.services.get(name)!, envFile));
  }
  return {
    root,
    keys: { services: Object.fromEntries([...services].map(([name, { keys }]) => [name, keys])) },
    called: containers.filter(({ service }) => mapped.get(service.name)?.keys["command"] !== undefined),
    notes,
    services,
  };
}

/** What both kinds of import say about the project's variables. */
export function notesOnVariables({ folder, hasDotEnv, unset }: Project): string[] {
  const example = [".env.example", ".env.sample"].find((name) => !hasDotEnv && isFile(join(folder, name)));
  return [
    ...(example === undefined ? [] : [`There is no .env. Copy ${example} to it, and convert the file again.`]),
    ...(unset.length > 0 ? [`These variables are empty, because .env does not set them: ${unset.join(", ")}.`] : []),
  ];
}

function notesOf(project: Project): string[] {
  const inactive = [...project.inactive.values()].map(({ name, fields }) => {
    const profiles = listOf(fields["profiles"]).join(" or ");
    return `${name} is left out, because COMPOSE_PROFILES in .env does not have ${profiles}.`;
  });
  return [...notesOnVariables(project), ...inactive];
}

/** Programs see only one folder, so it must contain every build context. */
function commonFolder(folder: string, others: readonly string[]): string {
  const hasAll = others.every((other) => relative(folder, other).split(sep)[0] !== "..");
  return hasAll ? folder : commonFolder(dirname(folder), others);
}
