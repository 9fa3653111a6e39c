/** Which of a user's module's exports is its protocol, in Node.js and in the browser. */
import { protocols } from "../../../protocols/index.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { withInheritance } from "../../protocol/variants/inheritance.ts";
import { withSuspectRules } from "../../observe/warnings/suspect-rules.ts";
import { PROTOCOL_FIELDS } from "../../scenario/protocol/protocol-fields.ts";

export const looksLikeProtocol = (value: unknown): boolean =>
  typeof value === "object" && value !== null && ("onMessage" in value || "onRequest" in value) && "name" in value;

/**
 * The candidates for the protocol, each with its export's name: `module.exports` itself (named ""), or else the default
 * export, or else each export that looks like a protocol.
 */
export function protocolExports(exports: { readonly [name: string]: unknown }): [name: string, value: unknown][] {
  if (looksLikeProtocol(exports)) return [["", exports]];
  const entries = Object.entries(exports);
  return entries.filter(([name, value]) => ("default" in exports ? name === "default" : looksLikeProtocol(value)));
}

/** A user's protocol as it is run. */
export const prepared = (protocol: AnyProtocol): AnyProtocol =>
  withSuspectRules(withInheritance(protocol), Object.values(protocols));

/** A protocol that a test passes as a value does not go through the loader, which checks a module's required fields. */
export function requireRequestHandlers(protocol: AnyProtocol): void {
  if (protocol.onRequest !== undefined) return;
  const { must, ifUnneeded } = PROTOCOL_FIELDS.onRequest;
  throw new TypeError(`the protocol has no \`onRequest\`. It must be ${must}. ${ifUnneeded}`);
}
