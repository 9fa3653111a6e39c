/** The kinds of value that the fields of a protocol and of its invariants must have. */
import { isRecord } from "../../data/is-record.ts";

export type Check = (value: unknown) => boolean;

export const isFunction: Check = (value) => typeof value === "function";
export const isTable: Check = (value) => isRecord(value) && Object.values(value).every(isFunction);
export const isTextList: Check = (value) => Array.isArray(value) && value.every((item) => typeof item === "string");
export const isText: Check = (value) => typeof value === "string";

const INVARIANT_FIELDS: readonly (readonly [names: string, check: Check, must: string])[] = [
  ["begin onChange onReply onEnd", isFunction, "a function"],
  ["fields", isTextList, "a list of field names"],
  ["onceShown", isText, "a field's name"],
  ["onEvent", isTable, "an object of functions by event"],
];

/** Why an item of a list of invariants is not a valid invariant. Undefined if it is one. */
export function invariantMistake(value: unknown, index: number): string | undefined {
  if (!isRecord(value) || !isText(value["name"])) {
    return `item ${index + 1} is not an invariant, because it has no \`name\`: use defineInvariant`;
  }
  for (const [names, check, must] of INVARIANT_FIELDS) {
    for (const name of names.split(" ")) {
      if (value[name] != null && !check(value[name])) return `\`${name}\` of “${value["name"]}” must be ${must}`;
    }
  }
  // Without this, { name, check } would be an invariant that always holds.
  return ["begin", "onChange", "onClientChange", "onEvent", "onReply", "onEnd"].some((name) => value[name])
    ? undefined
    : `“${value["name"]}” checks nothing: it needs \`onChange\`, \`onEvent\`, \`onReply\` or \`onEnd\``;
}

export const isInvariant: Check = (value) => invariantMistake(value, 0) === undefined;
