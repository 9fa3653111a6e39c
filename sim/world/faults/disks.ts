import type { Selector } from "../config.ts";
import type { DiskTrouble } from "../disk/disk.ts";
import { selectNodes } from "./select.ts";
import type { ActiveFault, Struck, FaultWorld } from "./fault.ts";

/** What faults of disks have in common: whom they strike, and how what they do begins and ends. */

/** A trouble without what every trouble of a fault has. */
type Kind<Trouble> = Trouble extends DiskTrouble ? Omit<Trouble, "fault" | "stream"> : never;

/** Nodes may be struck that are down: they meet it when they start. */
export function chooseDisks(world: FaultWorld, fault: ActiveFault, selector: Selector): Struck {
  const nodes = selectNodes(world, selector, fault.stream);
  return { nodes: nodes.map((node) => node.index), did: nodes.length > 0 };
}

export function worsenDisks(world: FaultWorld, fault: ActiveFault, struck: Struck, trouble: Kind<DiskTrouble>): void {
  const whole = { ...trouble, fault: fault.id, stream: fault.streamName } as DiskTrouble;
  for (const index of struck.nodes) world.simulated(index).storage.worsen(whole);
}

/** The disks are in order again, and nodes that stopped of an error start again. */
export function mendDisks(world: FaultWorld, fault: ActiveFault, struck: Struck): void {
  for (const index of struck.nodes) {
    const { storage } = world.simulated(index);
    world.noteLingering(storage.slowSyncEndNs(fault.id));
    storage.mend(fault.id);
    world.node(index).releaseDown(fault.id);
  }
}
