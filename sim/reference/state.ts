/** What invariants can read of a bundled protocol's state, as `npm run docs` read it from the declared types. */
import { stateTypeName } from "../scenario/protocol/state-type.ts";
import type { StateType } from "./entry.ts";
import generatedTypes from "./state-types.json" with { type: "json" };

const TYPES: { readonly [type: string]: Omit<StateType, "type"> } = generatedTypes;

export function stateOf(bundledName: string): StateType {
  const type = stateTypeName(bundledName);
  if (type === undefined) throw new RangeError(`protocols/types.ts has no state type for ${bundledName}`);
  return { type, ...TYPES[type]! };
}
