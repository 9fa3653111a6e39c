/** The clients that the user sees and acts through. */
import type { CallAction, ClientView } from "../wire.ts";
import type { LiveCluster } from "./cluster.ts";

/** A scenario may have hundreds, and the stage has one row for those that belong to no node. */
const MOST_FREE = 6;

/** By their position in the workload. Clients of each kind are among them. */
export function shownClients({ world, prepared }: LiveCluster): number[] {
  const { clients, members } = world.config.workload;
  const indexes = Array.from({ length: clients }, (_, client) => client);
  if (prepared.hasLocalClients) return indexes;
  const present = indexes.filter((client) => world.processOf(world.nodes.length + client)?.isThere !== false);
  const driven = present.filter((client) => members?.[client]?.operations.length !== 0);
  const others = present.filter((client) => !driven.includes(client));
  return [...driven.slice(0, Math.max(MOST_FREE / 2, MOST_FREE - others.length)), ...others].slice(0, MOST_FREE);
}

export function operationsOfClient({ world, prepared }: LiveCluster, client: number): readonly string[] {
  const member = world.config.workload.members?.[client];
  return prepared.operations.filter((f) => member?.operations.some((operation) => operation.f === f) !== false);
}

export function clientFor(cluster: LiveCluster, { slot, f, client: name }: CallAction): number | undefined {
  const { world, prepared, header } = cluster;
  if (prepared.hasLocalClients) return slot;
  const able = shownClients(cluster).filter((client) => operationsOfClient(cluster, client).includes(f));
  const reaches = (client: number): boolean =>
    world.isUp(world.nodes.length + client) &&
    world.network.cutBy(world.nodes.length + client, prepared.slots[slot]!) < 0;
  return able.find((client) => header.clients[client] === name) ?? able.find(reaches) ?? able[0];
}

/** Those of the views that are shown, each with the state of its process. */
export function shownViews(cluster: LiveCluster, views: readonly ClientView[]): ClientView[] {
  const { world, header } = cluster;
  const names = [...shownClients(cluster).map((at) => header.clients[at]), ...(world.config.workload.services ?? [])];
  return views
    .filter(({ name }) => names.includes(name))
    .map((view) => {
      const program = world.processOf(world.endpoint(view.name));
      if (!program) return { ...view, status: undefined };
      const stopped = program.isUp ? "paused" : "down";
      return { ...view, status: program.isRunning ? "up" : stopped };
    });
}
