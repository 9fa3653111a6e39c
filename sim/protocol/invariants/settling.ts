/** How long an architecture may need, after the last operation and fault, before its end-of-run invariants hold. */
import type { AnyProtocol } from "../../protocol.ts";

const SETTLING_TIME = Symbol.for("splitbrain.settlingTime");

type SettlingTime = (options: any) => number;

export const withSettlingTime = (protocol: AnyProtocol, time: SettlingTime): AnyProtocol =>
  Object.assign({ [SETTLING_TIME]: time }, protocol);

/** In nanoseconds; 0 if the protocol declares none. */
export const settlingTimeOf = (protocol: AnyProtocol, options: unknown): number =>
  (protocol as { readonly [SETTLING_TIME]?: SettlingTime })[SETTLING_TIME]?.(options) ?? 0;
