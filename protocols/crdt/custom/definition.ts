/** What a user passes to `defineCrdt`. */
import type { Value } from "../../../sim/protocol.ts";

/** The third argument of an update. */
export interface CrdtUpdateContext {
  /** The replica's name, such as `n1`. */
  readonly node: string;
  /** Unique to this update: `n1:7`. */
  readonly tag: string;
  /** The node's clock in nanoseconds. It increases from one update to the next, but other nodes' clocks differ. */
  readonly now: number;
  /** Where to insert or delete, in the list that `value` returns. */
  readonly index: number;
  /** An integer from 0 to `limit - 1`, for further arguments. */
  random(this: void, limit: number): number;
}

/** An update that a replica has applied, as a specification sees it. */
export interface CrdtUpdate extends Pick<CrdtUpdateContext, "node" | "tag" | "now"> {
  /** The update's name in `updates`. */
  readonly f: string;
  readonly value: any;
  readonly index: number | undefined;
  /** The results of its calls of `random`. */
  readonly choices: readonly number[];
  /** Whether its replica had applied the other update when it made this one. */
  saw(this: void, other: CrdtUpdate): boolean;
}

export const UPDATES_OF_SPEC = {
  counter: ["increment", "decrement"],
  register: ["write"],
  "add-wins-set": ["add", "remove"],
  list: ["insert", "delete"],
};

export type SpecName = keyof typeof UPDATES_OF_SPEC;

interface Common<State> {
  readonly name: string;
  readonly summary?: string;
  /** What `value` must return. A function gets the visible updates, each after those that it saw. */
  readonly spec?: SpecName | ((updates: CrdtUpdate[]) => unknown);
  /** What a read returns, as plain data. Replicas are compared by this. */
  value(state: State): unknown;
}

/** A type whose state is immutable plain data. */
export interface CrdtDefinition<State = any> extends Common<State> {
  readonly initial: State;
  readonly updates: { readonly [name: string]: (state: State, value: any, at: CrdtUpdateContext) => NoInfer<State> };
  merge(a: State, b: State): NoInfer<State>;
}

/** A type whose state is an object that changes in place, such as a library's document. */
export interface EncodedCrdtDefinition<Doc = any, Encoded = any> extends Common<Doc> {
  /** Returns an empty document. `id` is a positive 31-bit integer for the library's client, peer or actor ID. */
  create(replica: { readonly node: string; readonly id: number }): Doc;
  readonly updates: { readonly [name: string]: (doc: Doc, value: any, at: CrdtUpdateContext) => unknown };
  /** Returns the whole state, as a `Uint8Array` or as plain data. */
  encode(doc: Doc): Encoded;
  /** Applies an encoded state to the document. */
  merge(doc: Doc, encoded: Encoded): unknown;
  /** Frees a document's WebAssembly memory. */
  dispose?(doc: Doc): void;
}

export type Definition = CrdtDefinition | EncodedCrdtDefinition;

export const isEncoded = (type: Definition): type is EncodedCrdtDefinition => "create" in type || "encode" in type;

/** An argument with a position, as a script's `index` sends it. */
export type Positioned = { readonly index: number; readonly value: Value };

function refuse(problem: string): never {
  throw new TypeError(`defineCrdt: ${problem}`);
}

/** Validates a definition at run time, because JavaScript modules are not type-checked. */
export function checkDefinition(type: Definition): void {
  if (typeof type !== "object" || type === null) refuse("it takes { name, spec, initial, updates, merge, value }");
  const stateFields = isEncoded(type) ? ["create", "encode", "dispose"] : ["initial"];
  const known = ["name", "summary", "spec", ...stateFields, "updates", "merge", "value"];
  const unknown = Object.keys(type).find((field) => !known.includes(field));
  if (unknown !== undefined) refuse(`\`${unknown}\` is not one of the fields ${known.join(", ")}`);
  if (typeof type.name !== "string" || type.name === "") refuse("`name` must be a string");
  for (const field of ["merge", "value", ...(isEncoded(type) ? ["create", "encode"] : [])]) {
    if (typeof Reflect.get(type, field) !== "function") refuse(`\`${field}\` must be a function`);
  }
  if (!isEncoded(type) && ["undefined", "function"].includes(typeof type.initial)) {
    refuse("`initial` must be the state before any update, such as {} or null");
  }
  checkUpdates(type);
}

function checkUpdates({ updates, spec }: Definition): void {
  const names = Object.keys(updates ?? {});
  if (names.length === 0 || names.some((name) => typeof updates[name] !== "function")) {
    refuse("`updates` must have a function for each update: { add: (state, value, { node }) => … }");
  }
  const reserved = names.find((name) => name === "read" || name === "txn");
  if (reserved !== undefined) refuse(`an update cannot be named \`${reserved}\``);
  if (spec === undefined || typeof spec === "function") return;
  if (!Object.hasOwn(UPDATES_OF_SPEC, spec)) {
    refuse(`\`spec\` must be ${Object.keys(UPDATES_OF_SPEC).join(", ")} or a function, not ${JSON.stringify(spec)}`);
  }
  const other = names.find((name) => !UPDATES_OF_SPEC[spec].includes(name));
  if (other !== undefined) {
    refuse(
      `the spec ${spec} defines ${UPDATES_OF_SPEC[spec].join(" and ")}, but not \`${other}\`; rename it, or use a function as \`spec\``,
    );
  }
}
