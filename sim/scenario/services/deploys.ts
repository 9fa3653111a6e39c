/**
 * Reads the `deploy` faults of a scenario, which install another release of a program: `{ deploy: api, to: v2.js }`.
 * What `to` names depends on the service's kind: an entry file for `run`, a command, or an image.
 */
import type { Selector } from "../../world/config.ts";
import type { ScenarioFile } from "../file.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";
import type { ServiceConfig } from "./config.ts";
import { imageNameProblem, isImagePath } from "./image-names.ts";

type Fault = NonNullable<ScenarioFile["faults"]>[number];

/** The name of the instance or service that a selector names. Empty for any other selector. */
function targetName(selector: Selector): string {
  if (selector.type === "node") return selector.node;
  return selector.type === "role" ? selector.role : "";
}

/** For each target of a `deploy`: `run`, `command` or `image`, or undefined if it is not a program. */
function kindsOf(fault: Fault, services: readonly ServiceConfig[]): (string | undefined)[] {
  const selector = fault?.kind === "deploy" ? (fault.params.value as Selector | undefined) : undefined;
  if (selector === undefined) return [];

  const targets = (selector.type === "list" ? selector.of : [selector]).map(targetName);
  return targets.map((target) => {
    const service = programsOf(services).find(({ name, instances }) => name === target || instances.includes(target));
    // A service with a container runs an image. A target that is no program has no `service`, and gives undefined.
    return service?.container === undefined ? service?.kind : "image";
  });
}

const programsOf = (services: readonly ServiceConfig[]): ServiceConfig[] =>
  services.filter(({ kind }) => kind === "run" || kind === "command");

/** What the deploys to one kind of program install: entry files for `run`, commands, or images. */
export function releasesOf({ faults = [] }: ScenarioFile, services: readonly ServiceConfig[], kind: string): string[] {
  const deploys = faults.filter((fault) => kindsOf(fault, services).includes(kind));
  return deploys.map((fault) => fault?.params["to"]).filter((release) => typeof release === "string");
}

/** Checks that each `deploy` targets programs of a single kind, and that an image's name is valid. */
export function checkDeploys({ faults = [] }: ScenarioFile, services: readonly ServiceConfig[], reader: Reader): void {
  for (const [at, fault] of faults.entries()) {
    const kinds = new Set(kindsOf(fault, services));
    if (kinds.has(undefined)) {
      const names = [...new Set(programsOf(services).flatMap(({ name, instances }) => [name, ...instances]))];
      const hint = `services and instances with \`run\`, \`command\` or \`image\`: ${names.join(", ")}`;
      reader.report(reader.spotOf(`faults.${at}.deploy`), "`deploy` takes the name of a program", hint);
    } else if (kinds.size > 1) {
      const [first, second] = ["run", "command", "image"].filter((kind) => kinds.has(kind)).map(quote);
      reader.report(reader.spotOf(`faults.${at}.deploy`), `one \`deploy\` cannot target both ${first} and ${second}`);
    }

    const release = fault?.params["to"];
    // An image may also be given by a path, which has no name to check.
    const isImageName = kinds.has("image") && typeof release === "string" && !isImagePath(release);
    const problem = isImageName ? imageNameProblem(release) : undefined;
    if (problem !== undefined) reader.report(reader.spotOf(`faults.${at}.to`), ...problem);
  }
}
