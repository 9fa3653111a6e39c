/** What the faults that act inside a real program share. */
import type { ProgramAction } from "../../runtime/process.ts";
import type { Selector } from "../config.ts";
import type { ActiveFault, FaultWorld, Struck } from "./fault.ts";
import { selectNodes } from "./select.ts";

export function choosePrograms(world: FaultWorld, fault: ActiveFault): Struck {
  const nodes = selectNodes(world, fault.params.value as Selector, fault.stream).filter(
    ({ id }) => world.config.programs?.includes(id) === true,
  );
  return { nodes: nodes.map(({ index }) => index), did: nodes.some(({ isUp }) => isUp) };
}

export function actOnPrograms(world: FaultWorld, { nodes }: Struck, action: ProgramAction): void {
  for (const node of nodes) if (world.isUp(node)) world.supervisor.act(world.nameOf(node), action, world.cause);
}
