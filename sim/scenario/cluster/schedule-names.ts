/** The timers and messages that a schedule can name. */
import type { AnyProtocol } from "../../protocol.ts";
import { acceptsAnyMessage } from "../../runtime/any-message.ts";
import { programOf } from "../../runtime/program.ts";
import { askTimers } from "../../world/schedule/step.ts";

type Tables = { readonly [table: string]: unknown };

/** Everything that may declare handlers: the protocol, its client program, and its versions, mutants and parts. */
function ownersOf(protocol: AnyProtocol): Tables[] {
  const { versions = {}, mutants = {}, parts = {} } = protocol;
  const others = [versions, mutants, parts].flatMap((table) => Object.values(table) as AnyProtocol[]);
  return [protocol, programOf(protocol) ?? {}, ...others.flatMap(ownersOf)] as Tables[];
}

/** Without the prefix of their part. Undefined for a guest, which has one handler for all names. */
export function knownNames(protocol: AnyProtocol, of: "timer" | "message"): string[] | undefined {
  const tables = of === "timer" ? ["onTimer"] : ["onMessage", "onRequest", "onCommand", "onOperation"];
  const names = ownersOf(protocol).flatMap((owner) => tables.flatMap((table) => Object.keys(owner[table] ?? {})));
  if (ownersOf(protocol).some((owner) => acceptsAnyMessage(owner as Partial<AnyProtocol>))) return undefined;
  return [...new Set([...names.map(withoutPart), ...(of === "timer" ? Object.values(askTimers) : ["reply"])])];
}

export const withoutPart = (name: string): string => name.slice(name.lastIndexOf("/") + 1);
