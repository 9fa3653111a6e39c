/** The messages of `native/common/messages.h`, which says what their values mean. The lists are in its order. */

// oxfmt-ignore
const operations = [
  "describe", "isolate", "mount", "unmount", "mirror", "map", "start", "kill", "lose", "signal", "accept", "connected",
  "fail", "data", "end", "pause", "synced", "stdin",
] as const;
// oxfmt-ignore
const records = [
  "done", "failed", "folder", "result", "listen", "bind", "connect", "keepAlive", "data", "end", "closed", "full", "sync",
  "output", "stdout", "input", "exited", "refused", "busy",
] as const;
export const refusals = [
  "call",
  "feature",
  "executable",
  "limit",
  "spinning",
  "blocked",
  "killed",
  "internal",
] as const;

export interface Operation {
  readonly kind: (typeof operations)[number];
  readonly id?: number;
  readonly values?: readonly (number | boolean)[];
  /** A list is sent as C strings. */
  readonly data?: Buffer | readonly string[];
}

export interface Report {
  readonly kind: (typeof records)[number];
  readonly id: number;
  readonly values: readonly [number, number, number, number];
  readonly bytes: Buffer;
}

/** The simulated machine when a request is made. `seed` decides the order of its threads until the next one. */
export interface Moment {
  readonly steadyNs: number;
  readonly clockNs: number;
  readonly seed: number;
  readonly isDiskFull?: boolean;
}

/** The date at which every run begins, as in async nodes. */
export const EPOCH_SECONDS = 1_735_689_600;
/** The id of the first process of every boot. */
export const FIRST_PROCESS_ID = 7;
const EPOCH_NS = BigInt(EPOCH_SECONDS) * 1_000_000_000n;
const HEADER_BYTES = 32;
const NOTHING = Buffer.alloc(0);

const bytesOf = ({ data = NOTHING }: Operation): Buffer =>
  Buffer.isBuffer(data) ? data : Buffer.from(data.map((text) => `${text}\0`).join(""));

export function encodeRequest(all: readonly Operation[], moment: Moment, cpuLimitMs: number): Buffer {
  const payloads = all.map(bytesOf);
  const length = payloads.reduce((sum, payload) => sum + HEADER_BYTES + payload.length, 0);
  const request = Buffer.allocUnsafe(HEADER_BYTES + length);
  const put = (at: number, numbers: readonly (number | boolean)[]): void =>
    numbers.forEach((number, index) => request.writeUInt32LE(Number(number) >>> 0, at + 4 * index));
  put(0, [length, moment.seed, Math.min(cpuLimitMs, 2 ** 31), moment.isDiskFull === true]);
  request.writeBigInt64LE(BigInt(Math.round(moment.steadyNs)), 16);
  request.writeBigInt64LE(EPOCH_NS + BigInt(Math.round(moment.clockNs)), 24);
  let at = HEADER_BYTES;
  all.forEach(({ kind, id = 0, values = [] }, index) => {
    const payload = payloads[index] as Buffer;
    request.fill(0, at, at + HEADER_BYTES);
    put(at, [operations.indexOf(kind), id, payload.length, ...values]);
    at += HEADER_BYTES + payload.copy(request, at + HEADER_BYTES);
  });
  return request;
}

/** How many bytes the first record has. It may be too few until its header is complete. */
export const recordLength = (bytes: Buffer): number =>
  HEADER_BYTES + (bytes.length < HEADER_BYTES ? 0 : bytes.readUInt32LE(8));

export function decodeRecord(bytes: Buffer): Report {
  return {
    kind: records[bytes.readUInt32LE(0)] ?? "failed",
    id: bytes.readUInt32LE(4),
    values: [bytes.readUInt32LE(12), bytes.readUInt32LE(16), bytes.readUInt32LE(20), bytes.readUInt32LE(24)],
    bytes: bytes.subarray(HEADER_BYTES, recordLength(bytes)),
  };
}

export const addressNumber = (address: string): number =>
  address.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);

export const addressText = (number: number): string =>
  `${number >>> 24}.${(number >> 16) & 255}.${(number >> 8) & 255}.${number & 255}`;
