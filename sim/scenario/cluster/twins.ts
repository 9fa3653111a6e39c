/**
 * A twin is a second node with the same identity as its original, which models a Byzantine node.
 * `{ at: 0s, twin: n1 }` adds the node `n1-twin`, which the rest of the file may name.
 */
import { twinOf } from "../../protocol/search/twins.ts";
import type { Selector } from "../../world/config.ts";
import { EMITTER } from "../../world/faults/select.ts";
import type { ScenarioFile } from "../file.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";

/** The nodes that a selector names. An item is undefined where it is resolved only during the run. */
function namesIn(selector: Selector): (string | undefined)[] {
  if (selector.type === "list") return selector.of.flatMap(namesIn);
  return [selector.type === "node" && selector.node !== EMITTER ? selector.node : undefined];
}

/** Why this node cannot have a twin: an error and its hint. Undefined if it can. */
function problemWith(name: string | undefined, file: ScenarioFile): readonly [string, string] | undefined {
  const { nodes = [], newcomers = 0 } = file;
  const founders = nodes.slice(0, nodes.length - newcomers);
  if (file.services !== undefined || file.deployment !== undefined) {
    return ["`twin` works only on protocols", "two instances of a service cannot share a TCP connection"];
  }
  if (name === undefined) return ["`twin` needs the names of nodes", `for example, \`twin: ${founders[0]}\``];
  if (!founders.includes(name) && [...nodes, ...founders.map(twinOf)].includes(name)) {
    return [`${quote(name)} cannot have a twin`, `name an initial node, such as ${founders[0]}`];
  }
  if (nodes.includes(twinOf(name))) return [`the name ${quote(twinOf(name))} is already in use`, "rename that node"];
  return undefined;
}

/** Twins are the last of the nodes. Each has its original's zone and role. */
export function withTwins(file: ScenarioFile, reader: Reader): ScenarioFile {
  const { nodes, faults = [], newcomers = 0, roleOf } = file;
  if (nodes === undefined) return file;
  const twins: string[] = [];
  for (const [position, item] of faults.entries()) {
    if (item?.kind !== "twin" || item.isCommand === true || item.params.value === undefined) continue;
    const spot = reader.spotOf(`faults.${position}.twin`);
    for (const name of namesIn(item.params.value as Selector)) {
      const problem = problemWith(name, file);
      if (problem !== undefined) reader.report(spot, ...problem);
      // The check of selectors reports an unknown name.
      else if (nodes.includes(name!) && !twins.includes(name!)) twins.push(name!);
    }
    if (twins.length === nodes.length) {
      reader.report(spot, "every node has a twin, so no correct node is left to check", "leave a node without one");
    }
  }
  if (twins.length === 0) return file;
  const ofOriginals = (values: readonly string[]): string[] => twins.map((name) => values[nodes.indexOf(name)]!);
  if (reader.zones.length > 0) reader.zones.push(...ofOriginals(reader.zones));
  return {
    ...file,
    nodes: [...nodes, ...twins.map(twinOf)],
    newcomers: newcomers + twins.length,
    twins,
    ...(roleOf !== undefined && { roleOf: [...roleOf, ...ofOriginals(roleOf)] }),
  };
}
