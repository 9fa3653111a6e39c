/**
 * A bundled protocol's declared types, as `npm run docs` read them. Only the build imports this file, and puts them into
 * the compressed catalogue.
 */
import { stateTypeName } from "../scenario/protocol/state-type.ts";
import type { MessageType, ProtocolEntry, StateType } from "./entry.ts";
import generatedHandlerTypes from "./handler-types.json" with { type: "json" };
import generatedTypes from "./state-types.json" with { type: "json" };

interface HandlerTypes extends Pick<ProtocolEntry, "timers"> {
  readonly state: StateType;
  readonly messages: readonly MessageType[];
  /** The named records that the messages mention. */
  readonly records: StateType["records"];
}

const TYPES: { readonly [type: string]: Omit<StateType, "type"> } = generatedTypes;
const HANDLER_TYPES: { readonly [protocol: string]: HandlerTypes } = generatedHandlerTypes;

/** What invariants can read. */
export function stateOf(bundledName: string): StateType {
  const type = stateTypeName(bundledName);
  if (type === undefined) throw new RangeError(`protocols/types.ts has no state type for ${bundledName}`);
  return { type, ...TYPES[type]! };
}

/** What a variant's handlers and rules get. */
export function handlerTypesOf(bundledName: string): Partial<ProtocolEntry> {
  const { state, messages, records, timers } = HANDLER_TYPES[bundledName]!;
  return { handlerState: state, messages, messageRecords: records, timers };
}
