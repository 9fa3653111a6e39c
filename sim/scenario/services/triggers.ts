/**
 * Parses and validates a fault's `when` that waits for a request of a service. `sent(SQLQuery UPDATE accounts)` has
 * the step `sent`, the message type `SQLQuery`, and the start of a statement.
 */
import { REQUEST_TYPES, serverMessageTypes } from "../../wire/types.ts";
import type { RequestStep } from "../../runtime/process.ts";
import { misspelt, type Message } from "../reading/diagnostics.ts";

/** In place of a type: each statement's first execution within a fault's window. */
export const DISTINCT = "distinct";
/** In place of a type: a process's first few distinct writes after a restart or a reconnect. */
export const RECOVERY = "recovery";

export interface RequestTrigger {
  readonly step: RequestStep;
  readonly type: string;
  /** The first words of a statement, with `?` for each value. */
  readonly statement?: string | undefined;
}

const OTHER_TYPES = [...serverMessageTypes, "HTTPResponse", "UDP", "SYN", "SYN-ACK", "ACK", "FIN", "RST"];

/** Undefined for any other event. */
export function parseTrigger(event: string): RequestTrigger | undefined {
  const [, step, type, statement] = /^(sending|sent|received)\((\S+?)(?: (.+))?\)$/.exec(event) ?? [];
  return type === undefined ? undefined : { step: step as RequestStep, type, statement };
}

export const triggerText = ({ step, type, statement }: RequestTrigger): string =>
  `${step}(${type}${statement === undefined ? "" : ` ${statement}`})`;

/** `SELECT price` starts `SELECT price, stock FROM items`, but not `SELECT prices`. `POST /a` starts `POST /a/?`. */
export function startsStatement(start: string, statement: string): boolean {
  const isPrefix = statement.toLowerCase().startsWith(start.toLowerCase());
  // The prefix must end at a boundary: before a separator or the end, or with the slash of a URL's path.
  return isPrefix && (/^[ ,;()=/?]?$/.test(statement.charAt(start.length)) || /\S \/.+\/$/.test(start));
}

/** An error and its hint, if no message can ever match. */
export function problemWithTrigger({ step, type, statement }: RequestTrigger): readonly [Message, string] | undefined {
  const ofRequests: readonly string[] =
    statement === undefined ? [...REQUEST_TYPES, DISTINCT, RECOVERY] : REQUEST_TYPES;
  const knownTypes = [...new Set([...REQUEST_TYPES, DISTINCT, RECOVERY, ...OTHER_TYPES])];
  if (!knownTypes.includes(type)) {
    return [
      misspelt(`services send no message of type \`${type}\``, type, knownTypes),
      `types: ${knownTypes.join(", ")}`,
    ];
  }
  if (ofRequests.includes(type) || (statement === undefined && step !== "sending")) return undefined;
  const what = statement === undefined ? "`sending`" : "a statement";
  return [`${what} needs a type of request, and \`${type}\` is not one`, `requests: ${REQUEST_TYPES.join(", ")}`];
}
