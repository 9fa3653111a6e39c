/** `timing`, checked and as pins. */
import type { AnyProtocol } from "../../protocol.ts";
import { isProgram } from "../../runtime/program.ts";
import { OPERATOR } from "../../runtime/topology.ts";
import { lookerAt } from "../../world/endpoints.ts";
import type { Pin, SampleSubject } from "../../world/timing.ts";
import type { ScenarioFile, TimingFile } from "../file.ts";
import { misspelt } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";

/** The largest fraction that a stream can produce. */
const LAST_CHOICE = 1 - Number.EPSILON / 2;

function endpointsOf(
  nodes: readonly string[],
  { client }: AnyProtocol,
  clients: number,
  names: readonly string[] = [],
): string[] {
  const services = (isProgram(client) && client.services) || [];
  const numbered = Array.from({ length: clients }, (_, index) => names[index] ?? `c${index + 1}`);
  return [...nodes, ...numbered, ...nodes.map(lookerAt), ...services, OPERATOR];
}

/** `clients`: how many there are; undefined if that is not known. */
export function checkTiming(
  { timing, nodes, clientNames }: ScenarioFile,
  protocol: AnyProtocol,
  clients: number | undefined,
  reader: Reader,
): void {
  if (timing === undefined) return;
  const names =
    nodes === undefined || clients === undefined ? undefined : endpointsOf(nodes, protocol, clients, clientNames);
  for (const [position, item] of timing.entries()) {
    if (item === undefined) continue;
    const path = `timing.${position}`;
    const isGiven = (key: string): boolean => reader.keyAt(`${path}.${key}`) !== undefined;
    const kind = ["message", "timer", "choice", "work"].find(isGiven);
    if (kind === undefined) continue;
    const needed =
      kind === "choice" ? ["value"] : kind !== "message" ? ["takes"] : item.lost === true ? ["to"] : ["to", "takes"];
    const allowed = kind === "message" ? ["to", "takes", "lost", "duplicate"] : needed;
    for (const key of ["to", "takes", "lost", "duplicate", "value"]) {
      if (needed.includes(key) && !isGiven(key))
        reader.report(reader.spotOf(path), `a pin with \`${kind}\` needs \`${key}\``);
      if (!allowed.includes(key) && isGiven(key))
        reader.report(reader.spotOf(`${path}.${key}`), `\`${key}\` cannot be used with \`${kind}\``);
    }
    for (const key of ["node", "to"] as const) {
      const name = item[key];
      if (name === undefined || names === undefined || names.includes(name)) continue;
      reader.report(
        reader.spotOf(`${path}.${key}`),
        misspelt(`there is no node or client ${quote(name)}`, name, names),
      );
    }
  }
}

/** Only for an item without mistakes. */
export function pinOf(item: TimingFile): Pin {
  const { at = 0, takes = 0, value, lost, duplicate } = item;
  return {
    subject: subjectOf(item),
    fromNs: at,
    untilNs: at + (item.for ?? 0),
    value: value === undefined ? takes : Math.min(value, LAST_CHOICE),
    isLost: lost,
    duplicateNs: duplicate,
  };
}

function subjectOf({ node = "", to = "", message, timer, choice, work }: TimingFile): SampleSubject {
  if (message !== undefined) return { kind: "message", node, to, name: message };
  if (work !== undefined) return { kind: work, node };
  return timer === undefined ? { kind: "choice", node, name: choice ?? "" } : { kind: "timer", node, name: timer };
}
