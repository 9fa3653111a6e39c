/**
 * The clients that the user sees and acts through. Either each serving node has a local client, or the clients are
 * "free": they belong to no node. A client is identified by its index in the workload, and its endpoint number follows
 * those of the nodes.
 */
import type { CallAction, ClientView } from "../wire.ts";
import type { LiveCluster } from "./cluster.ts";

/** The most free clients shown. A scenario may have hundreds, and the stage has one row for them. */
const MOST_FREE = 6;

/** The indexes of the clients to show. Free clients without operations get up to half of the row, or what is left. */
export function shownClients({ world, prepared }: LiveCluster): number[] {
  const { clients, members } = world.config.workload;
  const indexes = Array.from({ length: clients }, (_, client) => client);
  if (prepared.hasLocalClients) return indexes;

  const present = indexes.filter((client) => world.processOf(world.nodes.length + client)?.isThere !== false);
  const withOperations = present.filter((client) => members?.[client]?.operations.length !== 0);
  const others = present.filter((client) => !withOperations.includes(client));
  const mostWithOperations = Math.max(MOST_FREE / 2, MOST_FREE - others.length);
  return [...withOperations.slice(0, mostWithOperations), ...others].slice(0, MOST_FREE);
}

/** The cluster's operations that this client can start. That is all of them, unless the workload lists its own. */
export function operationsOfClient({ world, prepared }: LiveCluster, client: number): readonly string[] {
  const listed = world.config.workload.members?.[client]?.operations;
  return prepared.operations.filter((f) => listed === undefined || listed.some((operation) => operation.f === f));
}

/**
 * The client that makes a call: the node's local client, if there are such. Otherwise it is one that has the
 * operation: the named one, or else one that is up and reaches the node, or else the first.
 */
export function clientFor(cluster: LiveCluster, { slot, f, client: name }: CallAction): number | undefined {
  const { world, prepared, header } = cluster;
  if (prepared.hasLocalClients) return slot;

  const candidates = shownClients(cluster).filter((client) => operationsOfClient(cluster, client).includes(f));
  const reachesNode = (client: number): boolean => {
    const endpoint = world.nodes.length + client;
    return world.isUp(endpoint) && world.network.cutBy(endpoint, prepared.slots[slot]!) < 0;
  };
  const named = candidates.find((client) => header.clients[client] === name);
  return named ?? candidates.find(reachesNode) ?? candidates[0];
}

/** Keeps the views of the shown clients and of the services. One that runs a program gets the status of its process. */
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
