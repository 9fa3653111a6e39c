/** The bundled protocols, for code that may not import them but must distinguish their checks from a user's. */
import type { AnyProtocol } from "../protocol.ts";

export const bundledProtocols = new Map<string, AnyProtocol>();

export function declareBundled(protocols: { readonly [name: string]: AnyProtocol }): void {
  for (const [name, protocol] of Object.entries(protocols)) bundledProtocols.set(name, protocol);
}
