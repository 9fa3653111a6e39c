/**
 * Words for the remarks on a real system's configuration files, such as settings that were ignored or not read. Apart
 * from `placeText`, each function is the wording of one kind in `kinds.ts`, called with a remark's subject and figures.
 */
import { countOf } from "../../text/units.ts";
import { listOf } from "../value.ts";

export interface Place {
  readonly file: string;
  readonly line: number;
}

const MOST_NAMED = 5;
/** Keys of a manifest that correspond to `nodes`, and not to an option. */
const LAYOUTS = ["racks", "datacenters"];

/** `file:line`, or the name of the flag for a setting from the command line. */
export const placeText = ({ file, line }: Place): string =>
  file.startsWith("--") ? file.split(" ")[0]! : `${file}:${line}`;

export const ignoredText = (name: string, { remedy, ...place }: Place & { readonly remedy: string }): string =>
  `\`${name}\` at ${placeText(place)} has no effect, here or in the real system; ${remedy}`;

export function unreadText(file: string, { names }: { names: readonly { name: string; line: number }[] }): string {
  const named = names.slice(0, MOST_NAMED).map(({ name, line }) => `\`${name}\` (line ${line})`);
  const more = names.length > MOST_NAMED ? [`${names.length - MOST_NAMED} more`] : [];

  const layouts = names.filter(({ name }) => LAYOUTS.includes(name));
  const remedies: string[] = [];
  if (layouts.length < names.length) remedies.push("if your system uses such a value, set it in the scenario");
  if (layouts.length > 0) remedies.push("place the nodes as in `nodes: { dc1-rack1: 2, dc1-rack2: 2, dc2-rack1: 3 }`");
  return `not read from ${file}: ${listOf([...named, ...more])}; ${remedies.join("; ")}`;
}

export function fixedText(_: string, { settings }: { settings: readonly (Place & { name: string })[] }): string {
  const named = new Map(settings.map((setting) => [setting.name, `${setting.name} (${placeText(setting)})`]));
  return `not modelled with your value, so the real system's default is used: ${[...named.values()].join(", ")}`;
}

export const includeText = (name: string, place: Place): string =>
  `${placeText(place)} includes ${name}, which was not read; if it has modelled settings, add a copy to \`properties\``;

export const chartText = (file: string): string =>
  `${file} looks like Helm values, so a setting that it omits has the program's default, and not the chart's; ` +
  "for those, use the output of `helm template`";

export const memberText = (_: string, { name, node, ...place }: Place & { name: string; node: string }): string =>
  `\`${name}\` at ${placeText(place)} is one member's setting, so only ${node} has it; to choose, use \`options.members\``;

export function sizeText(
  name: string,
  { count, simulated, role, ...place }: Place & { count: number; simulated: number; role?: string | undefined },
): string {
  const line = role === undefined ? `nodes: ${count}` : `roles: { ${role}: ${count} }`;
  return `\`${name}\` at ${placeText(place)} means ${countOf(count, role ?? "node")}, and this run has ${simulated}; to match it, write \`${line}\``;
}

export function zonesText(_: string, { zones }: { zones: readonly string[] }): string {
  const examples = zones.slice(0, 2).map((zone) => `dc1-${zone}`);
  return (
    `${listOf(zones)} are separate data centres, each with its own replicas; for racks of one data centre, ` +
    `name the zones ${examples.join(", ")} and so on`
  );
}

export const listedText = (name: string, { file, line, remedy }: Place & { remedy?: string }): string =>
  `\`${name}\` at ${file}:${line} is used here, but the real system does not read it from that place` +
  (remedy ? `; ${remedy}` : "");

export const correctedText = (preset: string): string =>
  `the preset ${preset} has been corrected, so a failure that an earlier release saved can now pass: hunt again`;

export const raisedText = (name: string, { value, least }: { value: number; least: number }): string =>
  `\`${name}\` is ${value}, but the real client raises it to its minimum of ${least}`;

export const servicesText = (file: string): string =>
  `the services of ${file} were not counted; set \`nodes\`, or use the scenario that \`assess\` writes for that file`;
