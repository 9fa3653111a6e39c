/** Whether a scenario starts real programs, as opposed to only simulated ones. */
import { commandOf } from "../../runtime/process.ts";
import { COMPOSE } from "../../scenario/services/compose.ts";
import { realKinds } from "../../scenario/services/kinds.ts";
import { applyOverrides } from "../../scenario/reading/overrides.ts";
import { ScenarioDocument } from "../../scenario/reading/document.ts";
import type { Override } from "../reading/overrides.ts";
import type { Scenario } from "../scenario.ts";
import { parseTemplate } from "./request-template.ts";
import type { RequestsFile } from "./requests.ts";
import { programsOfTest } from "./test-commands.ts";

type Planned = { text: string; file: string; overrides: readonly Override[]; module?: unknown };

/** Whether a `test` runs commands: it is a map without `operations`, or one of its request templates is a command. */
function hasCommands(test: unknown): boolean {
  if (typeof test !== "object" || test === null) return false;
  const { operations, leader } = test as RequestsFile;
  const texts = [...Object.values(operations ?? {}), leader].map((template) =>
    typeof template === "object" ? template?.request : template,
  );
  const isCommand = (text: unknown): boolean => typeof text === "string" && "command" in parseTemplate(text);
  return operations === undefined || texts.some(isCommand);
}

/** Whether a campaign's scenario has a real server or a command. A single run's overrides can still add one. */
export function startsServers({ text, file, overrides, module }: Planned, kinds = realKinds): boolean {
  if (module === undefined) return false;
  const document = new ScenarioDocument(text, file);
  applyOverrides(document, overrides);
  if (document.yaml.has(COMPOSE) || hasCommands(document.yaml.toJS()?.test)) return true;
  const services: object[] = Object.values(document.yaml.toJS()?.services ?? {});
  return services.some((service) => [...kinds, "image", "build"].some((key) => key in Object(service)));
}

export const hasRealPrograms = ({ deployment, protocol }: Scenario): boolean =>
  deployment?.services.some(({ kind }) => realKinds.includes(kind)) === true ||
  programsOfTest(deployment) !== undefined ||
  commandOf(protocol) !== undefined;
