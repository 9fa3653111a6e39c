/** Answers the requests of rtnetlink(7) with which `getifaddrs` and Go list network interfaces. */
import { LOOPBACK } from "../tcp/addresses.ts";

const types = { done: 3, newLink: 16, getLink: 18, newAddress: 20, getAddress: 22 };
const MULTIPART = 2;
/** `NETLINK_PORT` in `native/shim/network/sockets.c`. */
const PORT = 1;
const AF_INET = 2;
const UP_AND_RUNNING = 0x41;

function words(...numbers: number[]): Buffer {
  return Buffer.from(new Uint32Array(numbers).buffer);
}

/** A `struct rtattr`: its length and type, and then the value, padded to four bytes. */
function attribute(type: number, value: Buffer): Buffer {
  return Buffer.concat([words((4 + value.length) | (type << 16)), value, Buffer.alloc(-value.length & 3)]);
}

/**
 * For each interface, the bodies of its two messages. A link's attributes are its MAC address (1), name (3) and MTU
 * (4). An address's are the address (1), the local address (2) and the label (3). 772 is the hardware type of a
 * loopback.
 */
function interfacesOf(address: string): { link: Buffer; address: Buffer }[] {
  const interfaces = [
    { name: "lo", ip: LOOPBACK, hardware: 772, flags: 0x8, scope: 254 },
    { name: "eth0", ip: address, hardware: 1, flags: 0, scope: 0 },
  ];
  return interfaces.map(({ name, ip, hardware, flags, scope }, at) => {
    const label = Buffer.from(`${name}\0`);
    const bytes = Buffer.from(ip.split(".").map(Number));
    const mac = at === 0 ? Buffer.alloc(6) : Buffer.from([2, 0, ...bytes]);
    const link = [words(hardware << 16, at + 1, UP_AND_RUNNING | flags, 0), attribute(3, label), attribute(1, mac)];
    const header = [Buffer.from([AF_INET, 8, 0, scope]), words(at + 1)];
    return {
      link: Buffer.concat([...link, attribute(4, words(1500))]),
      address: Buffer.concat([...header, attribute(1, bytes), attribute(2, bytes), attribute(3, label)]),
    };
  });
}

/** Any other request gets an empty list. */
export function answerNetlink(request: Buffer, address: string): Buffer | undefined {
  if (request.length < 16) return undefined;
  const message = (type: number, body: Buffer): Buffer =>
    Buffer.concat([words(16 + body.length, type | (MULTIPART << 16), request.readUInt32LE(8), PORT), body]);
  const type = request.readUInt16LE(4);
  const entries = interfacesOf(address).flatMap((entry) => {
    if (type === types.getLink) return message(types.newLink, entry.link);
    return type === types.getAddress ? message(types.newAddress, entry.address) : [];
  });
  return Buffer.concat([...entries, message(types.done, words(0))]);
}
