/**
 * Tracks whether all running nodes have the same state, for the convergence check. States are compared as text.
 *
 * - `WholeAgreement` compares entire states. It fits protocols in which every node stores everything.
 * - `KeyAgreement` compares key by key, and only among a key's holders: the running nodes that should store it.
 *
 * Both are updated one node at a time, and nodes are identified by their number.
 */
import { addTo } from "../data/maps.ts";

/** A node's replicated keys, as changes since the last call. */
export interface Copies {
  /** The keys that changed, with texts that are equal if the values are. The text of a deleted key is undefined. */
  readonly changes: Iterable<readonly [key: string, text: string | undefined, isTombstone?: true]>;
  /** Whether the set of keys that the node should hold may have changed. */
  readonly isRearranged: boolean;
  /** Whether the node should hold this key. */
  holds(key: string): boolean;
}

/** Tracks whether the nodes agree. A node that is down, or keeps no copy, has the state null. */
export interface Agreement<State> {
  readonly isReached: boolean;
  /** Updates a node's state, and returns whether that may affect the agreement. */
  set(node: number, state: State | null): boolean;
  /** Names the nodes that agree, for a message. */
  whoAgrees(): string;
  /** The first key that differs, if keys are compared one by one. */
  readonly differingKey?: string | undefined;
  /** How many keys differ. */
  readonly differingKeys?: number;
  /** There are keys, but no two running nodes hold the same one. */
  readonly isUnreplicated?: boolean;
  /** Some key has fewer than two running holders. */
  readonly hasUnreplicatedKey?: boolean;
  /** Lists the nodes grouped by state: `n1, n2 | n3`. */
  groups(names: readonly string[]): string;
}

export class WholeAgreement implements Agreement<string> {
  readonly #states: (string | null)[];

  constructor(nodes: number) {
    this.#states = new Array<string | null>(nodes).fill(null);
  }

  set(node: number, state: string | null): boolean {
    if (this.#states[node] === state) return false;
    this.#states[node] = state;
    return true;
  }

  /** There is no agreement while no node is running. */
  get isReached(): boolean {
    const first = this.#states.find((state) => state !== null);
    return first !== undefined && this.#states.every((state) => state === null || state === first);
  }

  whoAgrees(): string {
    const running = this.#states.filter((state) => state !== null).length;
    if (running === 1) return "the only running node";
    if (running === 2) return "both running nodes";
    return `all ${running} running nodes`;
  }

  groups(names: readonly string[]): string {
    return describeGroups(this.#states, names);
  }
}

/** All copies of one key. The lists are indexed by node. */
interface KeyCopies {
  /** The text of the node's value, or undefined if it lacks the key. */
  readonly texts: (string | undefined)[];
  /** Whether the node is running and should store the key. */
  readonly isHolder: boolean[];
  readonly isTombstone: boolean[];
  /** The result of the last comparison of its holders. */
  differs: boolean;
}

/** Compares a key again only when one of its values or holders changes, and keeps a count of the keys that differ. */
export class KeyAgreement implements Agreement<Copies> {
  readonly #keys = new Map<string, KeyCopies>();
  /** By node: its latest copies, or null if it is down. */
  readonly #running: (Copies | null)[];
  #differingKeys = 0;

  constructor(nodes: number) {
    this.#running = new Array<Copies | null>(nodes).fill(null);
  }

  get isReached(): boolean {
    return this.#differingKeys === 0 && this.#running.some((copies) => copies !== null);
  }

  set(node: number, copies: Copies | null): boolean {
    const wasRunning = this.#running[node] !== null;
    const isRunning = copies !== null;
    this.#running[node] = copies;
    if (!isRunning && !wasRunning) return false;

    let hasChangedValue = false;
    for (const [name, text, isTombstone = false] of copies?.changes ?? []) {
      const key = this.#keys.get(name) ?? this.#addKey(name);
      key.texts[node] = text;
      key.isTombstone[node] = isTombstone;
      this.#compare(key);
      hasChangedValue = true;
    }

    const mayHoldOtherKeys = !isRunning || !wasRunning || copies.isRearranged;
    if (mayHoldOtherKeys) this.#updateHolders(node, copies);
    return mayHoldOtherKeys || hasChangedValue;
  }

  #addKey(name: string): KeyCopies {
    const key: KeyCopies = {
      texts: this.#running.map(() => undefined),
      isHolder: this.#running.map((copies) => copies?.holds(name) === true),
      isTombstone: [],
      differs: false,
    };
    this.#keys.set(name, key);
    return key;
  }

  /** Finds out again which keys this node should hold. */
  #updateHolders(node: number, copies: Copies | null): void {
    for (const [name, key] of this.#keys) {
      const isHolder = copies?.holds(name) === true;
      if (key.isHolder[node] === isHolder) continue;
      key.isHolder[node] = isHolder;
      this.#compare(key);
    }
  }

  #compare(key: KeyCopies): void {
    const differs = holdersDiffer(key);
    if (differs === key.differs) return;
    key.differs = differs;
    this.#differingKeys += differs ? 1 : -1;
  }

  whoAgrees(): string {
    return this.#keys.size === 0 ? "all running nodes" : "all replicas";
  }

  get isUnreplicated(): boolean {
    for (const key of this.#keys.values()) {
      if (isReplicated(key)) return false;
    }
    return this.#keys.size > 0;
  }

  get hasUnreplicatedKey(): boolean {
    for (const key of this.#keys.values()) {
      const exists = key.texts.some((text) => text !== undefined);
      if (exists && !isReplicated(key)) return true;
    }
    return false;
  }

  get differingKeys(): number {
    return this.#differingKeys;
  }

  get differingKey(): string | undefined {
    const names: string[] = [];
    for (const [name, key] of this.#keys) {
      if (key.differs) names.push(name);
    }
    return names.sort()[0];
  }

  /** Describes the first key that differs, such as `k1 (n1, n2 | n3; missing on n3), and 2 more`. */
  groups(names: readonly string[]): string {
    const keyName = this.differingKey!;
    const { texts, isHolder } = this.#keys.get(keyName)!;
    const states = texts.map((text, node) => (isHolder[node] === true ? (text ?? MISSING) : null));

    const lacking = names.filter((_, node) => states[node] === MISSING);
    const missingOn = lacking.length === 0 ? "" : `; missing on ${lacking.join(", ")}`;
    const otherKeys = this.#differingKeys === 1 ? "" : `, and ${this.#differingKeys - 1} more`;
    return `${keyName} (${describeGroups(states, names)}${missingOn})${otherKeys}`;
  }
}

/** Stands for the text of a holder that lacks the key. */
const MISSING = "";

const isReplicated = ({ isHolder }: KeyCopies): boolean => isHolder.filter(Boolean).length >= 2;

/** Compares each holder with the first one that has the key. Lacking the key is the same as having a tombstone. */
function holdersDiffer({ texts, isHolder, isTombstone }: KeyCopies): boolean {
  const reference = texts.findIndex((text, node) => isHolder[node] === true && text !== undefined);
  const isDeleted = isTombstone[reference] === true;
  const agrees = (text: string | undefined): boolean => text === texts[reference] || (text === undefined && isDeleted);
  return texts.some((text, node) => isHolder[node] === true && !agrees(text));
}

/** Lists the nodes grouped by state, such as `n1, n2 | n3`. Nodes whose state is null are left out. */
function describeGroups(states: readonly (string | null)[], names: readonly string[]): string {
  const namesByState = new Map<string, string[]>();
  states.forEach((state, node) => {
    if (state !== null) addTo(namesByState, state, names[node]!);
  });

  const groups = [...namesByState.values()].map((group) => joinAbridged(group, ", "));
  return joinAbridged(groups, " | ");
}

/** The number of items that an abridged list shows. */
const MAX_LISTED = 20;

/** Ends a long list with "5 more". It never says "1 more", but shows that item. */
function joinAbridged(items: readonly string[], separator: string): string {
  const omitted = items.length - MAX_LISTED;
  if (omitted <= 1) return items.join(separator);
  return [...items.slice(0, MAX_LISTED), `${omitted} more`].join(separator);
}
