/** The simulated `node:os`, `node:dns` and `node:querystring`, and the constants of `node:http2`. */
import { addressOf, instancesOf, LOOPBACK, resolveHost } from "../network/addresses.ts";
import { systemErrors } from "../errors.ts";
import { uptimeNs } from "../scheduling/clock.ts";
import { boot, host } from "../host.ts";
import { queueIo } from "../scheduling/loop.ts";

const network = (address: string, netmask: string, bits: number): object[] => [
  {
    address,
    netmask,
    family: "IPv4",
    mac: "00:00:00:00:00:00",
    internal: address === LOOPBACK,
    cidr: `${address}/${bits}`,
  },
];

const SIGNALS = "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP";

export const os = {
  EOL: "\n",
  devNull: "/dev/null",
  constants: {
    signals: Object.fromEntries(SIGNALS.split(" ").map((name, at) => [`SIG${name}`, at + 1])),
    errno: Object.fromEntries(Object.entries(systemErrors).map(([code, [errno]]) => [code, -errno])),
  },
  getPriority: () => 0,
  machine: () => "x86_64",
  version: () => "#1 SMP",
  hostname: () => boot.id,
  networkInterfaces: () => ({
    lo: network(LOOPBACK, "255.0.0.0", 8),
    eth0: network(addressOf(boot.id), "255.0.0.0", 8),
  }),
  tmpdir: () => "/tmp",
  homedir: () => "/app",
  userInfo: () => ({ uid: 1000, gid: 1000, username: "node", homedir: "/app", shell: null }),
  platform: () => "linux",
  type: () => "Linux",
  release: () => "6.1.0",
  arch: () => "x64",
  endianness: () => "LE",
  availableParallelism: () => 1,
  cpus: () => [{ model: "simulated", speed: 1000, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } }],
  loadavg: () => [0, 0, 0],
  totalmem: () => 2 ** 32,
  freemem: () => 2 ** 31,
  uptime: () => uptimeNs() / 1e9,
};

/** All addresses of a host name, beginning with the one that the lookup chose. */
function everyAddress(name: string, first: string): string[] {
  return [first, ...instancesOf(name).filter((instance) => instance !== first)];
}

function lookup(name: string, ...rest: any[]): void {
  const callback = rest.pop();
  const address = resolveHost(name);
  queueIo(() => {
    if (typeof address !== "string") return callback(address);
    if (!rest[0]?.all) return callback(null, address, 4);
    const records = everyAddress(name, address).map((instance) => ({ address: instance, family: 4 }));
    return callback(null, records);
  });
}

const lookupPromise = (name: string, options?: object): Promise<any> =>
  new Promise((resolve, reject) =>
    lookup(name, options, (error: unknown, address: unknown, family?: number) =>
      error ? reject(error) : resolve(family === undefined ? address : { address, family }),
    ),
  );

const resolve4 = (name: string, ...rest: any[]): void =>
  lookup(name, (error: unknown, address: string) =>
    error ? rest.at(-1)(error) : rest.at(-1)(null, everyAddress(name, address)),
  );

/** No node has an IPv6 address. */
const resolve6 = (hostname: string, ...rest: any[]): void =>
  lookup(hostname, (error: unknown) => {
    const code = error ? "ENOTFOUND" : "ENODATA";
    const fields = { errno: undefined, code, syscall: "queryAaaa", hostname };
    rest.at(-1)(Object.assign(new Error(`queryAaaa ${code} ${hostname}`), fields));
  });

const dnsCommon = { ADDRCONFIG: 32, ALL: 16, V4MAPPED: 8, NOTFOUND: "ENOTFOUND", NODATA: "ENODATA" };
// Each name has addresses of one family, so their order does not matter.
const dnsOrder = { setDefaultResultOrder() {}, getDefaultResultOrder: () => "verbatim" };

export const dns = {
  ...dnsCommon,
  ...dnsOrder,
  lookup: Object.assign(lookup, { [Symbol.for("nodejs.util.promisify.custom")]: lookupPromise }),
  resolve4,
  resolve6,
  promises: {
    ...dnsCommon,
    ...dnsOrder,
    lookup: lookupPromise,
    resolve4: async (name: string) => everyAddress(name, (await lookupPromise(name)).address),
    resolve6: (name: string) => new Promise((_, reject) => resolve6(name, reject)),
  },
};

/** A function of the real `node:querystring`. Its arguments and result cross to the simulator as JSON. */
const query =
  (method: Parameters<typeof host.querystring>[0]) =>
  (...parameters: unknown[]): any =>
    JSON.parse(
      host.querystring(
        method,
        JSON.stringify(parameters, (_, value) => value ?? null),
      ),
    );

const parse = (...parameters: unknown[]): object => Object.setPrototypeOf(query("parse")(...parameters), null);
const stringify = query("stringify");

export const querystring = {
  parse,
  decode: parse,
  stringify,
  encode: stringify,
  escape: query("escape"),
  unescape: query("unescape"),
};

/** Packages that can also speak HTTP/2 read these when they are loaded. */
export const http2Constants = Object.fromEntries([
  ...["authority", "method", "path", "protocol", "scheme", "status"].map((name) => [
    `HTTP2_HEADER_${name.toUpperCase()}`,
    `:${name}`,
  ]),
  ...["content-length", "content-type", "expect"].map((name) => [
    `HTTP2_HEADER_${name.toUpperCase().replace("-", "_")}`,
    name,
  ]),
]);
