/**
 * One interface over both forms of a user's CRDT: a plain type, whose state is immutable data, and an encoded type,
 * whose state is a library's document that changes in place. Only this file calls the user's `updates`, `merge` and
 * `value`. An encoded type's functions run in `withAmbient`, which makes the global clock and randomness repeatable.
 */
import type { Value } from "../../../sim/protocol.ts";
import { withAmbient, type Ambient } from "../../../sim/protocol/ambient.ts";
import { elementsOf, textOf } from "../elements.ts";
import {
  isEncoded,
  type CrdtDefinition,
  type CrdtUpdateContext,
  type Definition,
  type EncodedCrdtDefinition,
} from "./definition.ts";
import { freezeState, plainCopy } from "./plain-data.ts";

/** A state as it is sent and stored. */
export type Saved = { readonly state: Value } | { readonly bytes: Uint8Array } | { readonly base64: string };

export interface Replica {
  update(f: string, value: Value, at: CrdtUpdateContext): void;
  merge(saved: Saved): void;
  save(): Saved;
  value(): Value;
  close(): void;
}

/**
 * Opens a replica. `updates` counts the node's updates so far, and gives a reloaded document the new ID that libraries
 * require.
 */
export function openReplica(type: Definition, saved: Saved | undefined, node: string, updates: number): Replica {
  if (!isEncoded(type)) return new PlainReplica(type, saved === undefined ? type.initial : contentOf(saved));
  const replica = new EncodedReplica(type, node, idOf(`${node}/${updates}`));
  if (saved !== undefined) replica.merge(saved);
  return replica;
}

/** The value of the first state after it has merged the others in turn. */
export const valueAfter = (type: Definition, first: Saved | undefined, ...others: Saved[]): Value =>
  withScratch(type, first, others, (replica) => replica.value());

export const stateAfter = (type: Definition, first: Saved | undefined, ...others: Saved[]): Saved =>
  withScratch(type, first, others, (replica) => replica.save());

/** Loads `first` into a temporary replica, merges `others` into it, and returns what `read` finds there. */
function withScratch<Result>(
  type: Definition,
  first: Saved | undefined,
  others: Saved[],
  read: (replica: Replica) => Result,
): Result {
  const replica = openReplica(type, first, "scratch", 0);
  for (const other of others) replica.merge(other);
  const result = read(replica);
  replica.close();
  return result;
}

/** Hashes a name to a positive 31-bit integer, with FNV-1a. */
function idOf(name: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < name.length; at += 1) hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193);
  return hash >>> 1 || 1;
}

/** Encodes bytes as Base64, because messages and disks hold only plain data. */
export function withoutBytes(saved: Saved): Saved {
  if (!("bytes" in saved)) return saved;
  let text = "";
  // In chunks, because a call takes a limited number of arguments.
  for (let at = 0; at < saved.bytes.length; at += 8192) {
    text += Reflect.apply(String.fromCharCode, null, saved.bytes.subarray(at, at + 8192));
  }
  return { base64: btoa(text) };
}

function contentOf(saved: Saved): unknown {
  if (!("base64" in saved)) return "state" in saved ? saved.state : saved.bytes;
  const text = atob(saved.base64);
  return new Uint8Array(text.length).map((_, at) => text.charCodeAt(at));
}

/** Copies a result of `value`. A set's elements are put in a canonical order, so that equal sets compare as equal. */
function comparable({ spec }: Definition, returned: unknown): Value {
  const value = plainCopy(returned, "value");
  return spec === "add-wins-set" && Array.isArray(value) ? elementsOf(value.map(textOf)) : value;
}

class PlainReplica implements Replica {
  readonly #type: CrdtDefinition;
  #state: unknown;

  constructor(type: CrdtDefinition, state: unknown) {
    this.#type = type;
    this.#state = state;
  }

  update(f: string, value: Value, at: CrdtUpdateContext): void {
    this.#replace(this.#type.updates[f]!(this.#state, value, at), `updates.${f}`);
  }

  merge(saved: Saved): void {
    this.#replace(this.#type.merge(this.#state, contentOf(saved)), "merge");
  }

  save(): Saved {
    return { state: this.#state as Value };
  }

  value(): Value {
    return comparable(this.#type, this.#type.value(this.#state));
  }

  close(): void {}

  #replace(state: unknown, source: string): void {
    if (state === undefined) throw new TypeError(`\`${source}\` must return the new state, but returned undefined`);
    this.#state = state;
    freezeState(state, source);
  }
}

class EncodedReplica implements Replica {
  readonly #type: EncodedCrdtDefinition;
  readonly #ambient: Ambient;
  readonly #doc: unknown;

  constructor(type: EncodedCrdtDefinition, node: string, id: number) {
    this.#type = type;
    this.#ambient = { seed: id, nowMs: 0 };
    this.#doc = withAmbient(this.#ambient, () => type.create({ node, id }));
    if (Object(this.#doc) !== this.#doc) throw new TypeError("`create` must return the new document");
  }

  update(f: string, value: Value, at: CrdtUpdateContext): void {
    this.#ambient.nowMs += 1;
    withAmbient(this.#ambient, () => this.#type.updates[f]!(this.#doc, value, at));
  }

  merge(saved: Saved): void {
    const encoded = "state" in saved ? plainCopy(saved.state, "encode") : contentOf(saved);
    withAmbient(this.#ambient, () => this.#type.merge(this.#doc, encoded));
  }

  save(): Saved {
    const encoded: unknown = withAmbient({ ...this.#ambient }, () => this.#type.encode(this.#doc));
    if (encoded === undefined) throw new TypeError("`encode` must return the state, but returned undefined");
    return encoded instanceof Uint8Array ? { bytes: new Uint8Array(encoded) } : { state: plainCopy(encoded, "encode") };
  }

  value(): Value {
    return withAmbient({ ...this.#ambient }, () => comparable(this.#type, this.#type.value(this.#doc)));
  }

  close(): void {
    withAmbient(this.#ambient, () => this.#type.dispose?.(this.#doc));
  }
}
