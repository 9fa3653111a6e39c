/**
 * Validates a scenario's `timing`, and converts its items to pins. A pin replaces a random sample with a fixed value:
 * the latency of a message, the delay of a timer, the duration of a sync or of CPU work, or a random choice. For
 * example:
 *
 *     timing:
 *       - { at: 1s, node: n1, message: AppendEntries, to: n2, takes: 40ms }
 */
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

/** The keys that say what is pinned. An item has one of them. */
const PIN_KINDS = ["message", "timer", "choice", "work"];
/** The keys that only some kinds have. */
const KIND_SPECIFIC_KEYS = ["to", "takes", "lost", "duplicate", "value"];

/** `clients` is their number. If it or the nodes are not known, names are not checked. */
export function checkTiming(
  { timing, nodes, clientNames }: ScenarioFile,
  protocol: AnyProtocol,
  clients: number | undefined,
  reader: Reader,
): void {
  if (timing === undefined) return;
  const areNamesKnown = nodes !== undefined && clients !== undefined;
  const endpoints = areNamesKnown ? endpointNames(nodes, protocol, clients, clientNames) : undefined;

  for (const [position, item] of timing.entries()) {
    if (item === undefined) continue;
    const path = `timing.${position}`;
    const kind = PIN_KINDS.find((key) => reader.keyAt(`${path}.${key}`) !== undefined);
    if (kind === undefined) continue;

    checkKeys(item, kind, path, reader);
    if (endpoints !== undefined) checkNames(item, endpoints, path, reader);
  }
}

function checkKeys(item: TimingFile, kind: string, path: string, reader: Reader): void {
  const required = requiredKeys(item, kind);
  const allowed = kind === "message" ? ["to", "takes", "lost", "duplicate"] : required;

  for (const key of KIND_SPECIFIC_KEYS) {
    const isGiven = reader.keyAt(`${path}.${key}`) !== undefined;
    if (!isGiven && required.includes(key)) {
      reader.report(reader.spotOf(path), `a pin with \`${kind}\` needs \`${key}\``);
    }
    if (isGiven && !allowed.includes(key)) {
      reader.report(reader.spotOf(`${path}.${key}`), `\`${key}\` cannot be used with \`${kind}\``);
    }
  }
}

function requiredKeys({ lost }: TimingFile, kind: string): string[] {
  if (kind === "choice") return ["value"];
  if (kind === "message") return lost === true ? ["to"] : ["to", "takes"];
  return ["takes"];
}

function checkNames(item: TimingFile, endpoints: string[], path: string, reader: Reader): void {
  for (const key of ["node", "to"] as const) {
    const name = item[key];
    if (name === undefined || endpoints.includes(name)) continue;
    const message = misspelt(`there is no node or client ${quote(name)}`, name, endpoints);
    reader.report(reader.spotOf(`${path}.${key}`), message);
  }
}

/** The names of everything that can send or receive a message. */
function endpointNames(
  nodes: readonly string[],
  { client }: AnyProtocol,
  clientCount: number,
  clientNames: readonly string[] = [],
): string[] {
  const clients = Array.from({ length: clientCount }, (_, index) => clientNames[index] ?? `c${index + 1}`);
  const finalReaders = nodes.map(lookerAt);
  const services = isProgram(client) ? (client.services ?? []) : [];
  return [...nodes, ...clients, ...finalReaders, ...services, OPERATOR];
}

/** The item must have passed `checkTiming`. */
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
  if (timer !== undefined) return { kind: "timer", node, name: timer };
  return { kind: "choice", node, name: choice ?? "" };
}
