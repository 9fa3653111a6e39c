/** The `random` items of a file, and what they are drawn for. */
import { mapValues } from "../../data/records.ts";
import type { AnyProtocol, Shape } from "../../protocol.ts";
import { placePart } from "../../protocol/parts/instances.ts";
import { recoveryOf, saysRecovery } from "../../protocol/parts.ts";
import { takesTime } from "../../world/node/cpu.ts";
import { shapeOfCommand } from "../../world/faults/command.ts";
import type { Selector } from "../../world/config.ts";
import { isProgram } from "../../runtime/program.ts";
import type { FaultItem } from "../reading/collections.ts";
import type { ScenarioFile } from "../file.ts";
import { ELECTED, jobsOf } from "../services/config.ts";
import type { Scene } from "./victims.ts";

/** What stands under `random`. */
export interface RandomParams {
  readonly kinds?: readonly (string | undefined)[];
  readonly without?: readonly (string | undefined)[];
  readonly intensity?: number;
  readonly length?: readonly [number, number];
  readonly phases?: boolean;
  readonly moments?: boolean;
  readonly gambits?: boolean;
  readonly heal?: "all" | "quorum";
  readonly nodes?: Selector;
  readonly atMost?: number | "minority";
}

export function randomItems(file: ScenarioFile): [position: number, item: FaultItem][] {
  const items = (file.faults ?? []).map((item, position): [number, FaultItem | undefined] => [position, item]);
  return items.filter((entry): entry is [number, FaultItem] => entry[1]?.kind === "random");
}

export const paramsOf = (item: FaultItem): RandomParams => (item.params.value ?? {}) as RandomParams;

/** Of a file that may have mistakes elsewhere: what is not known is left out. `zones`: of each node. */
export function sceneOf(file: ScenarioFile, protocol: AnyProtocol, zones: readonly string[]): Scene {
  const schedules = randomItems(file);
  const optional = optionalEventsOf(protocol);
  const jobs = jobsOf(file.deployment);
  const nodes = (file.nodes ?? []).slice(0, -(file.newcomers ?? 0) || undefined).filter((node) => !jobs.includes(node));
  const clients = Array.from({ length: (file.workload?.clients ?? 0) - (file.joiningClients ?? 0) }, (_, index) => file.clientNames?.[index] ?? `c${index + 1}`);
  const { deployment, codeFacts = { faultPoints: [], sometimes: [], usesDisk: false } } = file;
  const { hasLeader, hasPrimary } = deployment?.cluster ?? {};
  const events = hasLeader === true || hasPrimary === true ? [ELECTED] : Object.keys(protocol.events ?? {});
  return {
    ...(deployment !== undefined && { services: { ...codeFacts, services: deployment.services.filter(({ isJob }) => !isJob), clients,
      cluster: deployment.cluster?.instances } }),
    nodes,
    zones: [...new Set(zones)],
    events: events.filter((event) => !optional.includes(event)),
    // Metrics and stories know an election by this event as well.
    hasLeader: events.includes(ELECTED),
    hasServiceTime: takesTime(file.cpu ?? {}),
    // Who stays broken is drawn for one schedule; another's would have to damage the same few nodes.
    haltsOnDamage: (schedules.length === 1 || schedules.every(([, item]) => paramsOf(item).heal !== "quorum")) && saysRecovery(protocol) && recoveryOf(protocol, file.options ?? {}) === "halt",
    commands: commandsOf(protocol),
    parts: nodesByPart(protocol, nodes),
    programs: isProgram(protocol.client) && deployment === undefined ? clients : [],
    versions: Object.keys(protocol.versions ?? {}).map(Number),
    hasChecksum: (file.network as { readonly checksum?: boolean } | undefined)?.checksum !== false,
  };
}

function optionalEventsOf({ optionalEvents = [], parts = {} }: AnyProtocol): string[] {
  return [...optionalEvents, ...Object.entries(parts).flatMap(([part, one]) => optionalEventsOf(one).map((event) => `${part}/${event}`))];
}

/** What operators may ask of a protocol, with the shape of what each command takes. */
export function commandsOf({ commands = {} }: AnyProtocol): { [command: string]: Shape } {
  return mapValues(commands, (declared) => shapeOfCommand(declared));
}

/** Who runs each part: all nodes, or those whose role names it. Such nodes are called after their role, `controller-1`. */
export function nodesByPart(protocol: AnyProtocol, nodes: readonly string[]): { [part: string]: string[] } {
  const roleOf = (node: string): string => node.replace(/-\d+$/, "");
  return Object.fromEntries(Object.keys(protocol.parts ?? {}).map((part) => [part, placePart(protocol, part, nodes, roleOf)]));
}
