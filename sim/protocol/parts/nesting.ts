/**
 * A part's own parts. The runtime has one level of parts, so they run beside their owner and are marked with its name.
 * The owner may then ask them, and gets their answers and events.
 */
import type { AnyProtocol } from "../../protocol.ts";

const OWNER = Symbol.for("splitbrain.owner");

export const ownedBy = (owner: string, part: AnyProtocol): AnyProtocol => Object.assign({ [OWNER]: owner }, part);

export const ownerOf = (part: AnyProtocol | undefined): string | undefined =>
  (part as { readonly [OWNER]?: string } | undefined)?.[OWNER];
