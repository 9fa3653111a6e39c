/**
 * Makes an imported project's services wait for its databases and brokers.
 *
 * On a real machine, Redis listens before Python has loaded its modules, so many Compose files do not wait for it.
 * Computing takes no virtual time, so here the application would connect first, and might exit permanently.
 */
import { validName } from "../relations.ts";
import { fieldsOf, type Fields } from "../values.ts";
import type { Container } from "./container.node.ts";
import { isStockServer } from "./endpoints.ts";

/** Takes the services that run, with their keys. Returns a new `after` for those that must also wait for a server. */
export function waitsForServers(services: ReadonlyMap<Container, Fields>): Fields {
  const entries = [...services].map(([container, keys]) => ({
    name: validName(container.service.name),
    after: fieldsOf(keys["after"]),
    isServer: isStockServer(container) && keys["once"] !== true,
    restarts: keys["restart"] === "always",
  }));
  const servers = entries.filter(({ isServer }) => isServer).map(({ name }) => name);

  // The servers and their dependencies must not wait for the servers, which would be a cycle.
  const exempt = new Set(servers);
  for (const name of exempt) {
    for (const other of Object.keys(entries.find((entry) => entry.name === name)?.after ?? {})) exempt.add(other);
  }

  const waits = Object.fromEntries(servers.map((name) => [name, "healthy"]));
  return Object.fromEntries(
    entries
      .filter(({ name, restarts }) => !exempt.has(name) && !restarts)
      .filter(({ after }) => servers.some((server) => after[server] !== "healthy"))
      .map(({ name, after }) => [name, { after: { ...after, ...waits } }]),
  );
}
