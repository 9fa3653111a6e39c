/** What the `deploy` faults of a scenario install, and where. */
import type { Selector } from "../../world/config.ts";
import type { ScenarioFile } from "../file.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";
import type { ServiceConfig } from "./config.ts";
import { imageNameProblem, isImagePath } from "./image-names.ts";

type Fault = NonNullable<ScenarioFile["faults"]>[number];

/** The kind of each target; undefined for one that is not a program. */
function kindsOf(fault: Fault, services: readonly ServiceConfig[]): (string | undefined)[] {
  const selector = fault?.kind === "deploy" ? (fault.params.value as Selector | undefined) : undefined;
  if (selector === undefined) return [];

  const targets = selector?.type === "list" ? selector.of : [selector];
  return targets.map((member) => {
    let target = "";
    if (member.type === "node") target = member.node;
    else if (member.type === "role") target = member.role;
    const service = programsOf(services).find(({ name, instances }) => name === target || instances.includes(target));
    return service?.container === undefined ? service?.kind : "image";
  });
}

const programsOf = (services: readonly ServiceConfig[]): ServiceConfig[] =>
  services.filter(({ kind }) => kind === "run" || kind === "command");

/** Entry files for `run`, commands or images. */
export function releasesOf({ faults = [] }: ScenarioFile, services: readonly ServiceConfig[], kind: string): string[] {
  const deploys = faults.filter((fault) => kindsOf(fault, services).includes(kind));
  return deploys.map((fault) => fault?.params["to"]).filter((release) => typeof release === "string");
}

export function checkDeploys({ faults = [] }: ScenarioFile, services: readonly ServiceConfig[], reader: Reader): void {
  for (const [at, fault] of faults.entries()) {
    const kinds = new Set(kindsOf(fault, services));
    const names = [...new Set(programsOf(services).flatMap(({ name, instances }) => [name, ...instances]))];
    const hint = `services and instances with \`run\`, \`command\` or \`image\`: ${names.join(", ")}`;
    const both = ["run", "command", "image"]
      .filter((kind) => kinds.has(kind))
      .map(quote)
      .slice(0, 2);
    if (kinds.has(undefined)) {
      reader.report(reader.spotOf(`faults.${at}.deploy`), "`deploy` takes the name of a program", hint);
    } else if (kinds.size > 1) {
      reader.report(reader.spotOf(`faults.${at}.deploy`), `one \`deploy\` cannot target both ${both.join(" and ")}`);
    }
    const to = fault?.params["to"];
    const problem = kinds.has("image") && typeof to === "string" && !isImagePath(to) ? imageNameProblem(to) : undefined;
    if (problem !== undefined) reader.report(reader.spotOf(`faults.${at}.to`), ...problem);
  }
}
