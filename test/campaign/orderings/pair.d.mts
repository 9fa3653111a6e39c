import type { AnyProtocol } from "../../../sim/protocol.ts";

export function pair(isBuggy: boolean): AnyProtocol;
