/** Host names and IPv4 addresses. Only the scenario's nodes and the loopback interface exist. */
import { addressFor, isLoopback, LOOPBACK, movedAway } from "../../../tcp/addresses.ts";
import { systemError } from "../errors.ts";
import { boot, host } from "../host.ts";
import { perBoot } from "../reset.ts";

export { isLoopback, LOOPBACK };

/** Each node's name by its address, and the reverse. */
const names = perBoot(new Map<string, string>());
const addresses = perBoot(new Map<string, string>());

export function addressOf(name: string): string {
  const known = addresses.get(name);
  const moves = host.movesOf(name);
  if (known !== undefined && moves === 0) return known;
  const address = addressFor(name, boot.nodes, moves);
  names.set(address, name);
  addresses.set(name, address);
  return address;
}

/** The node with this address; undefined if there is none. */
export function nodeAt(address: string): string | undefined {
  if (isLoopback(address)) return boot.id;
  const known = names.get(address);
  if (known !== undefined) return host.hasNode(known) ? known : undefined;
  // This fills `names`. A node such as `n7` may also join later, so its name is derived from the address.
  boot.nodes.forEach(addressOf);
  const [, high, low] = /^10\.0\.(\d+)\.(\d+)$/.exec(address) ?? [];
  const name = names.get(address) ?? `n${Number(high) * 256 + Number(low)}`;
  return host.hasNode(name) ? name : undefined;
}

const warned = perBoot(new Set<string>());

export function warnOutside(name: string): void {
  if (!warned.has(name)) host.log("warn", `${name} is not a node of this scenario, so it cannot be reached`);
  warned.add(name);
}

/** Whether a deploy has moved the node away from this address. */
export function hasLeft(node: string, address: string): boolean {
  if (host.movesOf(node) === 0 || addressOf(node) === address) return false;
  if (!warned.has(address)) host.log("warn", movedAway(node, address));
  warned.add(address);
  return true;
}

/** The addresses of a service's instances; none if no service has this name. */
export function instancesOf(name: string): string[] {
  const nodes = host.resolveService(name);
  return nodes === "" ? [] : nodes.split(" ").map(addressOf);
}

/** The address for a host name or an address, or the error of a failed lookup. */
export function resolveHost(name: string | undefined | null): string | Error {
  if (!name || name === "localhost") return LOOPBACK;
  const bare = name.replace(/^\[(.*)\]$/, "$1").replace(/^::ffff:(?=\d+\.)/, "");
  const instances = instancesOf(bare);
  if (instances.length > 0) return instances[instances.length > 1 ? Math.floor(host.random() * instances.length) : 0]!;
  if (host.hasNode(bare)) return addressOf(bare);
  // URLs have their host names in lower case.
  const node = boot.nodes.find((candidate) => candidate.toLowerCase() === bare.toLowerCase());
  if (node !== undefined) return addressOf(node);
  if (host.isIP(bare) !== 0) return bare;
  warnOutside(name);
  return systemError("ENOTFOUND", "getaddrinfo", `getaddrinfo ENOTFOUND ${name}`, { hostname: name });
}
