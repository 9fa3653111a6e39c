/** The changes of membership that a protocol declares. A run observes its members in `observe/cluster/liveness`. */
import type { AnyProtocol } from "../../protocol.ts";

/** Those that hunts may make. */
export const membershipChanges = ({ copes = [] }: AnyProtocol): readonly string[] => copes;

export const admitsNewcomers = (protocol: AnyProtocol): boolean =>
  protocol.admitsNewcomers === true || membershipChanges(protocol).includes("join");
