/** Host names and IPv4 addresses. Only the scenario's nodes and the loopback interface exist. */
import { systemError } from "../errors.ts";
import { boot, host } from "../host.ts";
import { perBoot } from "../reset.ts";

export const LOOPBACK = "127.0.0.1";

const names = perBoot(new Map<string, string>());
const addresses = perBoot(new Map<string, string>());

/** `n7` is 10.0.0.7. Other founders are numbered in 10.1.0.0/16, and other names are hashed into 10.128.0.0/9. */
export function addressOf(name: string): string {
  const known = addresses.get(name);
  if (known !== undefined) return known;
  const position = boot.nodes.indexOf(name) + 1;
  const hash = [...name].reduce((sum, letter) => (sum * 131 + letter.charCodeAt(0)) % 0x7fffff, 0);
  const number = /^n[1-9]\d{0,3}$/.test(name)
    ? Number(name.slice(1))
    : position > 0
      ? 0x10000 + position
      : 0x800000 + hash;
  const address = `10.${number >> 16}.${(number >> 8) & 255}.${number & 255}`;
  names.set(address, name);
  addresses.set(name, address);
  return address;
}

export const isLoopback = (address: string): boolean =>
  address === LOOPBACK || /^(127\.[\d.]+|0\.0\.0\.0|::1?)$/.test(address);

/** The node with this address; undefined if there is none. */
export function nodeAt(address: string): string | undefined {
  if (isLoopback(address)) return boot.id;
  const known = names.get(address);
  if (known !== undefined) return host.hasNode(known) ? known : undefined;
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
  const node = boot.nodes.find((one) => one.toLowerCase() === bare.toLowerCase());
  if (node !== undefined) return addressOf(node);
  if (host.isIP(bare) !== 0) return bare;
  warnOutside(name);
  return systemError("ENOTFOUND", "getaddrinfo", `getaddrinfo ENOTFOUND ${name}`, { hostname: name });
}
