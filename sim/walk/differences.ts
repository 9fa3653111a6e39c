/**
 * Describes each step of a walk (one explored execution) by how the node that ran now differs from the others.
 * `tree.ts` uses that to recognize new situations. It needs no hints from the protocol.
 *
 * After each handler, it takes a snapshot of the node's fields. If something relevant has changed, it compares that
 * with each other node's snapshot, and reports the differences.
 *
 * - An *atom* is one difference, such as "its term is ahead": a hash of where two values differ, plus their relation
 *   (neutral, behind, ahead or conflict). See `relations.ts`. `mix` combines two numbers into a hash.
 * - A text with a digit, such as "k1" or "n2", is an *identifier*. Any other, such as "leader", is a *word*.
 * - A record with identifiers as keys is compared only at the keys that changed last, its *subjects*. After a write
 *   to k1, `{ k1: …, k2: … }` is compared at k1 only.
 * - A host is a node or a client program.
 */
import { copyOfRecord } from "../data/copy.ts";
import { atomOf, hashOf, isIdentifier, mix, relate, RELATION, relationOf, type Fields } from "./relations.ts";
import type { Walk } from "./walk.ts";
import { isMutableRecord } from "../data/is-record.ts";

/** The atoms compare a node with one other, or with all others. */
export type Scope = "pair" | "cluster";

interface NodeSnapshot {
  /** By the position of the field. */
  readonly values: readonly unknown[];
  /** A hash of the words in its state, such as its role. */
  readonly mode: number;
  /** The keys or instances that it changed last, each of which is compared by itself. "" stands for the other fields. */
  readonly subjects: readonly string[];
}

/** With more invariants than this, their fields are not added: together they read nearly every field. */
const FEW_INVARIANTS = 3;
const MAX_SUBJECTS = 3;

/** A handler may modify a field's record or array, but nothing below it. */
function shallowCopy(value: unknown): unknown {
  if (Array.isArray(value)) return value.slice();
  return isMutableRecord(value) ? copyOfRecord(value) : value;
}

function isShallowEqual(a: unknown, b: unknown): boolean {
  if (Array.isArray(a)) return Array.isArray(b) && a.length === b.length && a.every((item, at) => item === b[at]);
  if (!isMutableRecord(a) || !isMutableRecord(b)) return false;
  for (const key in a) if (a[key] !== b[key]) return false;
  for (const key in b) if (!(key in a)) return false;
  return true;
}

const itemOf = (record: unknown, key: string): unknown => (record as Fields | undefined)?.[key];

export class Differences {
  /** The steps that have changed a state. */
  changes = 0;
  /** By host: its latest snapshot. */
  seen: NodeSnapshot[];
  readonly #walk: Walk;
  readonly #report: (scope: Scope, atoms: readonly number[]) => void;
  /** The durable fields, and those that an invariant names. Empty means all. */
  readonly #compared: Set<string>;
  /** In the order in which they were first seen. `isByKey`: it is a record whose keys are identifiers. */
  readonly #fields: { readonly name: string; readonly isCompared: boolean; isByKey: boolean }[] = [];

  constructor(walk: Walk, report: (scope: Scope, atoms: readonly number[]) => void) {
    const { topology, invariants } = walk.setup;
    const { durable = [] } = topology.protocol;
    // If at most a scalar is durable, all fields are compared.
    const hasData = durable.length > 1 || typeof walk.hosts[0]!.runtime.actor.fields()[durable[0]] === "object";
    const named = invariants.length > FEW_INVARIANTS ? [] : invariants.flatMap(({ fields = [] }) => fields);
    this.#walk = walk;
    this.#report = report;
    this.#compared = new Set(hasData ? [...durable, ...named] : []);
    this.seen = walk.hosts.map(() => ({ values: [], mode: 0, subjects: [""] }));
    for (const { index, isUp } of walk.hosts) if (isUp) this.#updateSnapshot(index);
  }

  /** A handler of this host has run. */
  onHandled(host: number): void {
    const before = this.seen[host]!;
    const hasChanged = this.#updateSnapshot(host);
    const isNode = host < this.#walk.setup.topology.nodeCount;
    if (!hasChanged || !isNode) return;
    for (const subject of this.seen[host]!.subjects) this.#compare(host, before, subject);
  }

  /** Returns true if a compared field or the mode has changed. It allocates nothing if no field has. */
  #updateSnapshot(host: number): boolean {
    const state = this.#walk.hosts[host]!.runtime.actor.fields();
    const last = this.seen[host]!;
    let values: unknown[] | undefined;
    let changedKeys: string[] | undefined;
    let position = -1;
    for (const name in state) {
      // The fields usually come in the same order as before.
      position = this.#fields[position + 1]?.name === name ? position + 1 : this.#positionOf(name);
      const value = state[name];
      if (value === last.values[position] || isShallowEqual(value, last.values[position])) continue;

      values ??= last.values.slice();
      values[position] = shallowCopy(value);
      if (this.#fields[position]!.isCompared) {
        changedKeys ??= [];
        this.#addChangedKeys(position, value, last.values[position], changedKeys);
      }
    }
    if (values === undefined) return false;

    let mode = 0;
    for (const value of values) if (typeof value === "string" && !isIdentifier(value)) mode = mix(mode, hashOf(value));

    // No compared field changed: keep the subjects. Some did, but at no identifier: compare the other fields ("").
    let subjects = changedKeys ?? last.subjects;
    if (changedKeys?.length === 0) subjects = [""];
    this.changes += 1;
    this.seen[host] = { values, mode, subjects };
    return changedKeys !== undefined || mode !== last.mode;
  }

  /** Adds the identifiers whose entries in this field have changed, and marks the field as being by key. */
  #addChangedKeys(field: number, value: unknown, before: unknown, keys: string[]): void {
    if (!isMutableRecord(value)) return;
    for (const key in value) {
      if (value[key] === itemOf(before, key) || !isIdentifier(key)) continue;
      this.#fields[field]!.isByKey = true;
      if (!keys.includes(key) && keys.length < MAX_SUBJECTS) keys.push(key);
    }
  }

  /** Registers the field if it is new. */
  #positionOf(name: string): number {
    const known = this.#fields.findIndex((field) => field.name === name);
    if (known >= 0) return known;

    const isCompared = this.#compared.size === 0 || this.#compared.has(name);
    this.#fields.push({ name, isCompared, isByKey: false });
    return this.#fields.length - 1;
  }

  /** Reports the atoms of this node against each other node, and then their union. */
  #compare(node: number, before: NodeSnapshot, subject: string): void {
    // A node conflicts with its own past if a number has gone down, or a list has lost entries.
    const regressions = this.#atomsOf(this.seen[node]!, before, subject)
      .filter((atom) => relationOf(atom) === RELATION.behind)
      .map((atom) => atomOf(mix(atom, 0), RELATION.conflict));

    const clusterAtoms: number[] = [];
    for (let other = 0; other < this.#walk.setup.topology.nodeCount; other += 1) {
      if (other === node) continue;
      const atoms = this.#atomsOf(this.seen[node]!, this.seen[other]!, subject);
      atoms.push(...regressions);
      for (const atom of atoms) if (!clusterAtoms.includes(atom)) clusterAtoms.push(atom);
      this.#report("pair", atoms);
    }
    this.#report("cluster", clusterAtoms);
  }

  /** How `a` differs from `b` for one subject, preceded by an atom for the pair of their modes if `a` has one. */
  #atomsOf(a: NodeSnapshot, b: NodeSnapshot, subject: string): number[] {
    const atoms = a.mode === 0 ? [] : [atomOf(mix(a.mode, b.mode), RELATION.neutral)];
    for (let at = 0; at < a.values.length; at += 1) {
      const { isCompared, isByKey } = this.#fields[at]!;
      if (!isCompared) continue;
      if (isByKey) relate(itemOf(a.values[at], subject), itemOf(b.values[at], subject), mix(at, 0), atoms);
      else if (subject === "") relate(a.values[at], b.values[at], mix(at, 0), atoms);
    }
    return atoms;
  }
}
