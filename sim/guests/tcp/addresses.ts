/** The IPv4 addresses of machines, and which listener a connection reaches. */

export const LOOPBACK = "127.0.0.1";

/** The second byte of a moved node's address cycles through 2 to 127. */
const MOVES = 126;

/**
 * `n7` is 10.0.0.7. The other `nodes` are numbered in 10.1.0.0/16, and other names are hashed into 10.128.0.0/9.
 * A node that a deploy has moved goes to 10.2.0.0/16, then to 10.3.0.0/16, and so on.
 */
export function addressFor(name: string, nodes: readonly string[], moves = 0): string {
  const position = nodes.indexOf(name) + 1;
  if (moves > 0) return `10.${2 + ((moves - 1) % MOVES)}.${position >> 8}.${position & 255}`;
  const hash = [...name].reduce((sum, letter) => (sum * 131 + letter.charCodeAt(0)) % 0x7fffff, 0);

  let number = 0x800000 + hash;
  if (/^n[1-9]\d{0,3}$/.test(name)) number = Number(name.slice(1));
  else if (position > 0) number = 0x10000 + position;
  return `10.${number >> 16}.${(number >> 8) & 255}.${number & 255}`;
}

export const movedAway = (name: string, address: string): string =>
  `packets for ${address} are lost: ${name} has moved to another address`;

export const isLoopback = (address: string): boolean =>
  address === LOOPBACK || /^(127\.[\d.]+|0\.0\.0\.0|::1?)$/.test(address);

/** A socket that is bound to the loopback interface is not reachable from other nodes, and the reverse. */
export const accepts = (bound: string, from: string): boolean =>
  bound === "0.0.0.0" || bound === "::" || isLoopback(bound) === isLoopback(from);

/** A service without a listener on the port of HTTPS is taken to run behind a proxy that terminates TLS. */
export function listenerOn<Listener>(listeners: ReadonlyMap<number, Listener>, port: number): Listener | undefined {
  if (port !== 443 || listeners.has(port)) return listeners.get(port);
  return listeners.size === 1 ? listeners.values().next().value : listeners.get(80);
}
