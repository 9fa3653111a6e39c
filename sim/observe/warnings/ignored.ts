/**
 * Warns of a fault that acts on something which the protocol does not use, such as a slow disk on nodes that never use
 * the disk. The run would look like a test of that fault. One setting of a fault (a key) can have no effect in the same
 * way, such as `grace` on nodes that have no graceful shutdown.
 */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { faultRecord } from "../../faults/kinds.ts";
import type { Resource } from "../../faults/record.ts";
import { programOf } from "../../runtime/program.ts";
import { socketsOf } from "../../runtime/process.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { FaultConfig } from "../../world/config.ts";
import { faults } from "../../world/faults/index.ts";
import { SimulatedNode } from "../../world/node/simulated-node.ts";
import type { World } from "../../world/world.ts";

const MAX_WARNINGS = 3;
const MAX_NAMED_NODES = 3;

/** For each resource that is checked: what the nodes did if they did not use it. */
const WHY_UNUSED = {
  disk: "never used the disk",
  clock: "never read the time of day, and timers do not jump",
  signal: "ended at once, as with `kill`, because a graceful shutdown is not modelled there",
} as const;

type CheckedResource = keyof typeof WHY_UNUSED;

/** A resource that a fault acts on. With `key`, only that setting of the fault does. */
interface Need {
  readonly resource: Resource;
  readonly key?: string;
}

/** Generated faults are left out. So are processes, whose use of a resource the runtime cannot see. */
export function ignoredFaults(world: World, scenario: Scenario): Remark[] {
  const runsProcesses = socketsOf(scenario.protocol) !== undefined;
  if (runsProcesses) return [];

  const warningByText = new Map<Remark["text"], Remark>();
  for (const [index, targets] of world.schedules.targets) {
    const fault = world.config.faults[index];
    if (fault === undefined || scenario.random?.isGenerated[index] === true || fault.isCommand === true) continue;

    for (const { resource, key } of needsOf(fault)) {
      if (resource === "message") continue;
      const unaffected = targets.filter((endpoint) => !usesResource(endpoint, resource, world, scenario));

      // A disk or a clock matters if one node uses it. Each node that ignores a signal loses work.
      const areAllUnaffected = unaffected.length === targets.length;
      const deservesWarning = unaffected.length > 0 && (resource === "signal" || areAllUnaffected);
      if (!deservesWarning) continue;

      const names = unaffected.map((endpoint) => world.nameOf(endpoint));
      const warning = noEffectWarning(fault, resource, key, names);
      warningByText.set(warning.text, warning);
    }
  }
  return [...warningByText.values()].slice(0, MAX_WARNINGS);
}

function usesResource(endpoint: number, resource: CheckedResource, world: World, { protocol }: Scenario): boolean {
  if (resource === "signal" && world.isClient(endpoint)) return programOf(protocol)?.onStop !== undefined;

  // Only a simulated node records what it uses.
  const node = world.processOf(endpoint);
  return node instanceof SimulatedNode ? node.usage[resource] : true;
}

function noEffectWarning(
  fault: FaultConfig,
  resource: CheckedResource,
  key: string | undefined,
  nodes: string[],
): Remark {
  const name = fault.name ?? fault.kind;
  const setting = key ?? (resource === "signal" ? "grace" : undefined);
  const subject = setting === undefined ? `the fault \`${name}\`` : `\`${setting}\` of the fault \`${name}\``;
  const nodesText = nodes.length > MAX_NAMED_NODES ? `${nodes.length} nodes` : nodes.join(", ");

  const text = `${subject} had no effect: ${nodesText} ${WHY_UNUSED[resource]}`;
  return remark("fault.ignored", `${name}.${key ?? resource}`, text);
}

/** A key counts if it differs from its default. */
function needsOf({ kind, params }: FaultConfig): Need[] {
  const { needs: ofWholeFault, keyNeeds = {} } = faultRecord(kind) ?? {};
  const settings: { readonly [key: string]: unknown } = Object.assign({}, params["value"], params);

  const needs: Need[] = ofWholeFault === undefined ? [] : [{ resource: ofWholeFault }];
  for (const [key, resource] of Object.entries(keyNeeds)) {
    const shape = faults[kind]?.beside?.[key];
    const isDefault = shape !== undefined && "default" in shape && shape.default === settings[key];
    if (settings[key] !== undefined && !isDefault) needs.push({ resource, key });
  }
  return needs;
}
