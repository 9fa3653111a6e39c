/**
 * Calls deterministic functions of the host: the real Node.js that runs the simulator. The target is one of its
 * modules, by name, or an object that an earlier call returned. No object of the host reaches the user's code.
 */
import { host } from "./host.ts";
import { Buffer } from "./library/buffer.ts";

type Target = Parameters<typeof host.callNative>[0];

/** For a result that is an object of the host, which the caller must keep private. */
export const nativeHandle = (target: Target, method: string, ...parameters: unknown[]): object =>
  host.callNative(target, method, parameters) as object;

/** For a result that is bytes or plain data. Also reads a property. */
export function nativeValue(target: Target, method: string, ...parameters: unknown[]): any {
  const result = host.callNative(target, method, parameters);
  if (typeof result !== "object" || result === null) return result;
  if (ArrayBuffer.isView(result) || Object.prototype.toString.call(result) === "[object ArrayBuffer]") {
    return Buffer.from(new Uint8Array(result as ArrayBuffer));
  }
  return JSON.parse(JSON.stringify(result, (_, value) => (typeof value === "bigint" ? Number(value) : value)));
}
