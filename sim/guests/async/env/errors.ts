/** Errors with Node.js's codes and messages. */

export function codedError(code: string, message: string, Kind: ErrorConstructor = Error): Error & { code: string } {
  return Object.assign(new Kind(message), { code });
}

/** What follows "Received" in the message of `ERR_INVALID_ARG_TYPE`. */
function describeReceived(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  if (typeof value === "object") return `an instance of ${value.constructor?.name ?? "Object"}`;
  return `type ${typeof value} (${typeof value === "string" ? `'${value}'` : String(value)})`;
}

export function invalidType(name: string, expected: string, value: unknown): Error {
  return codedError(
    "ERR_INVALID_ARG_TYPE",
    `The "${name}" argument must be ${expected}. Received ${describeReceived(value)}`,
    TypeError,
  );
}

export function requireFunction(value: unknown, name = "callback"): void {
  if (typeof value !== "function") throw invalidType(name, "of type function", value);
}

export const outOfRange = (name: string, range: string, value: unknown): Error =>
  codedError(
    "ERR_OUT_OF_RANGE",
    `The value of "${name}" is out of range. It must be ${range}. Received ${value}`,
    RangeError,
  );

export function abortError(signal: AbortSignal): Error {
  const error = new Error("The operation was aborted", { cause: signal.reason });
  return Object.assign(error, { code: "ABORT_ERR", name: "AbortError" });
}

/** libuv's numbers and descriptions, on Linux. */
export const systemErrors = {
  EPERM: [-1, "operation not permitted"],
  ENOENT: [-2, "no such file or directory"],
  EIO: [-5, "i/o error"],
  EBADF: [-9, "bad file descriptor"],
  EACCES: [-13, "permission denied"],
  EEXIST: [-17, "file already exists"],
  ENOTDIR: [-20, "not a directory"],
  EISDIR: [-21, "illegal operation on a directory"],
  EINVAL: [-22, "invalid argument"],
  ENOSPC: [-28, "no space left on device"],
  EPIPE: [-32, "broken pipe"],
  ENOTEMPTY: [-39, "directory not empty"],
  EMSGSIZE: [-90, "message too long"],
  EADDRINUSE: [-98, "address already in use"],
  EADDRNOTAVAIL: [-99, "address not available"],
  ENETUNREACH: [-101, "network is unreachable"],
  ECONNRESET: [-104, "connection reset by peer"],
  ETIMEDOUT: [-110, "connection timed out"],
  ECONNREFUSED: [-111, "connection refused"],
  ENOTFOUND: [-3008, "unknown node or service"],
} as const;

export type SystemCode = keyof typeof systemErrors;

export function systemError(code: SystemCode, syscall: string, message: string, fields?: object): Error {
  return Object.assign(new Error(message), { errno: systemErrors[code][0], code, syscall }, fields);
}

export function socketError(code: SystemCode, syscall: string, address?: string, port?: number): Error {
  if (address === undefined) return systemError(code, syscall, `${syscall} ${code}`);
  return systemError(code, syscall, `${syscall} ${code} ${address}:${port}`, { address, port });
}

export function fileError(code: SystemCode, syscall: string, path?: string, dest?: string): Error {
  const about = `${path === undefined ? "" : ` '${path}'`}${dest === undefined ? "" : ` -> '${dest}'`}`;
  const fields = { ...(path !== undefined && { path }), ...(dest !== undefined && { dest }) };
  return systemError(code, syscall, `${code}: ${systemErrors[code][1]}, ${syscall}${about}`, fields);
}
