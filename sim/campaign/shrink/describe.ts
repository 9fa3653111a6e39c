/** Gives a shrunk scenario a name and a description, which say what fails and how little that takes. */
import { capitalized } from "../../text/capitalized.ts";
import type { Failure } from "../jobs/job.ts";
import { faultsOf, pinsOf, sectionOf, type ScenarioData } from "./data.ts";
import type { Observation } from "./observe.ts";

const NUMBER_WORDS = ["none", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];

const counted = (count: number, noun: string): string =>
  `${NUMBER_WORDS[count] ?? count} ${noun}${count === 1 ? "" : "s"}`;

export function described(
  data: ScenarioData,
  { name, message }: Failure,
  seen: Observation | undefined,
  operations: number,
): ScenarioData {
  const { mutant } = sectionOf(data, "options");
  const protocol = String(data["protocol"]).split("/").at(-1) as string;
  const system = mutant === undefined ? protocol : `${protocol} with the mutant ${String(mutant)}`;

  const title = `${system} violates “${name}”`;
  const description = `A shrunk scenario in which ${title}, with ${sizeText(data, operations)}.`;
  return { ...data, name: title, description: `${description} ${asSentence(seen?.message ?? message)}` };
}

function sizeText(data: ScenarioData, operations: number): string {
  const faults = faultsOf(data).length;
  const counts = [];
  if (faults > 0) counts.push(counted(faults, "fault"));
  if (operations > 0) counts.push(counted(operations, "operation"));
  const size = counts.length === 0 ? "no faults and no operations" : counts.join(" and ");

  const pins = pinsOf(data).length;
  return pins === 0 ? size : `${size} (and ${counted(pins, "pin")} under \`timing\`)`;
}

function asSentence(message: string): string {
  const text = message.replace(/\s+/g, " ").trim().replace(/\.$/, "");
  const startsWithName = /^[a-z-]+\d/.test(text);
  return `${startsWithName ? text : capitalized(text)}.`;
}
