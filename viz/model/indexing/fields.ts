/**
 * What every node showed at every event. While a run is read through, each field of each node notes in which blocks of the trace it
 * changed; its values stay in the trace, and are read from there when somebody looks. A log notes the lengths that it had as well, so
 * that any entry is found without the others, and a record is copied now and then, so that few blocks have to be read for it.
 */
import { isRecord } from "../../../sim/data/is-record.ts";
import { addTo, getOrAdd } from "../../../sim/data/maps.ts";
import { FEW_CHANGES } from "../../../sim/trace/abridged.ts";
import type { Change, FieldChange } from "../../../sim/trace/event.ts";
import { ShownLog } from "../../../sim/trace/log.ts";
import { exactly, type SkimmedChange } from "../../../sim/trace/skim-changes.ts";
import { setField } from "../../../sim/trace/value.ts";
import { firstAbove } from "./columns.ts";
import { LogTrack, type LogAt } from "./logTrack.ts";

/** A record is copied after as many changes as it has keys, or after so many blocks in which it changed. */
const COPY_AFTER_BLOCKS = 64;
/** Blocks whose changes stay at hand: what a node shows has mostly changed lately. */
const BLOCKS_KEPT = 24;
/**
 * What changes seldom in a block is kept: among many nodes, the last change of each field stands in another block. Of all
 * nodes together so many changes are, which take some 100 bytes each.
 */
const CHANGES_KEPT = 300_000;

type PlainRecord = { readonly [key: string]: unknown };
type RecordChange = Extract<FieldChange, { type: "record" }>;

/** A change of what a node shows, after an event. */
export interface NodeChange {
  readonly event: number;
  readonly node: number;
  readonly change: Change;
}

/** Reads the changes of a block of the trace, in order. */
export type ReadChanges = (block: number) => readonly NodeChange[];

/** One field of one node, over the run. */
class FieldTrack {
  /** Blocks in which it changed, ascending. */
  readonly blocks: number[] = [];
  /** What changed it in each, where that was little. */
  readonly steps: (Step[] | undefined)[] = [];
  log: LogTrack | undefined;
  /** What a record held before the changes of some blocks, and their places in `blocks`. */
  readonly copies: PlainRecord[] = [];
  readonly copied: number[] = [];
  /** Of a record: its latest contents, changed in place while the run is read. */
  #working: Map<string, unknown> | undefined;
  #changes = 0;
  /** What a long array held before the changes of a block, by its place in `blocks`. These share their elements. */
  readonly arraysBefore = new Map<number, Elements>();
  /** Of an array: its latest elements, and those before the block that is being read. */
  #elements: Elements = NO_ELEMENTS;
  #elementsBefore: Elements = NO_ELEMENTS;

  /** `mayKeep`: whether there is room for what changes seldom. Returns how many changes more are kept than before. */
  push(block: number, event: number, change: SkimmedChange, mayKeep: boolean): number {
    if (this.blocks.at(-1) !== block) {
      this.#copyWhenDue();
      this.#elementsBefore = this.#elements;
      this.blocks.push(block);
      this.steps.push(mayKeep ? [] : undefined);
    }
    this.#note(event, change);
    const kept = this.steps.at(-1);
    if (kept === undefined) return 0;
    const exact = kept.length < FEW_CHANGES ? exactly(change) : undefined;
    if (exact !== undefined) {
      kept.push({ event, change: exact });
      return 1;
    }
    this.steps[this.steps.length - 1] = undefined;
    return -kept.length;
  }

  #note(event: number, change: SkimmedChange): void {
    if (change.type === "log") (this.log ??= new LogTrack()).push(event, this.blocks.length - 1, change.from, change.prints.length, change.base);
    else if (change.type === "record") this.#changeRecord(change, change.standsFor ?? 1);
    else if (change.type === "array") this.#changeArray(change);
    else this.#begin(change.value);
  }

  #begin(value: unknown): void {
    this.log?.clear();
    this.#working = isRecord(value) ? new Map(Object.entries(value)) : undefined;
    this.#elements = Array.isArray(value) ? value : NO_ELEMENTS;
  }

  #changeArray(change: FieldChange): void {
    this.arraysBefore.set(this.blocks.length - 1, this.#elementsBefore);
    this.#elements = elementsAfter(this.#elements, change);
  }

  #changeRecord({ gone, set }: RecordChange, changes: number): void {
    const record = (this.#working ??= new Map());
    this.#changes += changes;
    for (const key of gone) record.delete(key);
    for (const key in set) record.set(key, set[key]);
  }

  #copyWhenDue(): void {
    if (this.#working === undefined || this.#changes === 0) return;
    const place = this.blocks.length;
    if (this.#changes < this.#working.size && place - (this.copied.at(-1) ?? 0) < COPY_AFTER_BLOCKS) return;
    this.copies.push(Object.fromEntries(this.#working));
    this.copied.push(place);
    this.#changes = 0;
  }
}

type Elements = readonly unknown[] | ShownLog;
const NO_ELEMENTS: Elements = [];

function elementsAfter(before: Elements, change: FieldChange): Elements {
  if (change.type === "set" && Array.isArray(change.value)) return change.value;
  if (change.type !== "array") return NO_ELEMENTS;
  const shared = before instanceof ShownLog ? before : ShownLog.of(before);
  return shared.changed(change.from, change.entries);
}

/** `steps`: what changed it in the block at `place`, up to the moment. */
function arrayAt(track: FieldTrack, place: number, steps: readonly Step[]): unknown[] {
  let elements: Elements = track.arraysBefore.get(place) ?? NO_ELEMENTS;
  for (const { change } of steps) elements = elementsAfter(elements, change);
  return elements.slice();
}

/** One node's field at a moment. */
export interface FieldAt {
  readonly field: string;
  /** A log is a {@link LogAt}. */
  readonly value: unknown;
  /** The event at which it came to this value. */
  readonly since: number;
}

/** One change of one field. */
interface Step {
  readonly event: number;
  readonly change: FieldChange;
}

/** What all nodes showed, over the run. */
export class FieldHistory {
  readonly #nodes: Map<string, FieldTrack>[];
  /** How many changes are in memory for good. */
  #changes = 0;
  readonly #read: ReadChanges;
  readonly #blockOf: (event: number) => number;
  /** Those used last at the end. */
  readonly #kept = new Map<number, ReadonlyMap<number, readonly NodeChange[]>>();

  constructor(nodes: number, read: ReadChanges, blockOf: (event: number) => number) {
    this.#nodes = Array.from({ length: nodes }, () => new Map<string, FieldTrack>());
    this.#read = read;
    this.#blockOf = blockOf;
  }

  /** Notes a change of a field, to be called for all of them in order. */
  push(block: number, event: number, node: number, field: string, change: SkimmedChange): void {
    const tracks = this.#nodes[node];
    if (tracks === undefined) return;
    const track = getOrAdd(tracks, field, () => new FieldTrack());
    this.#changes += track.push(block, event, change, this.#changes < CHANGES_KEPT);
  }

  /** The names of a node's fields, in the order in which they were first shown. */
  fieldsOf(node: number): string[] {
    return [...(this.#nodes[node]?.keys() ?? [])];
  }

  valueAt(event: number, node: number, field: string): unknown {
    return this.#at(event, node, field)?.value;
  }

  sinceAt(event: number, node: number, field: string): number {
    return this.#at(event, node, field)?.since ?? -1;
  }

  /** Everything that a node showed after an event; fields that were gone or not yet there are left out. */
  nodeAt(event: number, node: number): FieldAt[] {
    return this.fieldsOf(node).flatMap((field) => {
      const at = this.#at(event, node, field);
      return at?.value === undefined ? [] : [at];
    });
  }

  /** The fields that changed with an event. */
  changedAt(event: number, node: number): string[] {
    const changed = this.#changesOf(this.#blockOf(event), node).filter((one) => one.event === event);
    return [...new Set(changed.flatMap(({ change }) => Object.keys(change)))];
  }

  /** Undefined before its first change. */
  #at(event: number, node: number, field: string): FieldAt | undefined {
    const track = this.#nodes[node]?.get(field);
    if (track === undefined) return undefined;
    let place = firstAbove(track.blocks, this.#blockOf(event)) - 1;
    let steps: Step[] = [];
    // In the event's own block it may have changed later only.
    for (; place >= 0 && steps.length === 0; place -= 1) steps = this.#stepsOf(track, place, node, field, event);
    const last = steps.at(-1);
    if (last === undefined) return undefined;
    const { change, event: since } = last;
    if (change.type === "set") return { field, value: change.value, since };
    if (change.type === "array") return { field, value: arrayAt(track, place + 1, steps), since };
    return { field, value: change.type === "log" ? this.#logAt(track, event, node, field) : this.#recordAt(track, place + 1, steps, node, field), since };
  }

  #logAt(track: FieldTrack, event: number, node: number, field: string): LogAt | undefined {
    // Neighbouring entries mostly came in the same block.
    const byPlace = new Map<number, Step[]>();
    return track.log?.at(event, (place, ordinal) => {
      if (!byPlace.has(place)) byPlace.set(place, this.#stepsOf(track, place, node, field).filter(({ change }) => change.type === "log"));
      const step = byPlace.get(place)?.[ordinal];
      return step?.change.type === "log" ? step.change.entries : [];
    });
  }

  /** `steps`: what changed it in the block at `place`, up to the moment. */
  #recordAt(track: FieldTrack, place: number, steps: readonly Step[], node: number, field: string): PlainRecord {
    const copy = firstAbove(track.copied, place) - 1;
    let record: Record<string, unknown> = { ...track.copies[copy] };
    const apply = ({ change }: Step): void => {
      if (change.type === "record") applyInPlace(record, change);
      else if (change.type === "set") record = isRecord(change.value) ? { ...change.value } : {};
    };
    for (let before = track.copied[copy] ?? 0; before < place; before += 1) this.#stepsOf(track, before, node, field).forEach(apply);
    steps.forEach(apply);
    return record;
  }

  /** What changed a field in one of its blocks, up to an event. */
  #stepsOf(track: FieldTrack, place: number, node: number, field: string, until = Infinity): Step[] {
    const kept = track.steps[place];
    if (kept !== undefined) return kept.filter(({ event }) => event <= until);
    const steps: Step[] = [];
    for (const { change, event } of this.#changesOf(track.blocks[place] as number, node)) {
      if (event <= until && Object.hasOwn(change, field)) steps.push({ event, change: change[field] as FieldChange });
    }
    return steps;
  }

  #changesOf(block: number, node: number): readonly NodeChange[] {
    const changes = this.#kept.get(block) ?? byNode(this.#read(block));
    this.#kept.delete(block);
    this.#kept.set(block, changes);
    if (this.#kept.size > BLOCKS_KEPT) this.#kept.delete(this.#kept.keys().next().value as number);
    return changes.get(node) ?? [];
  }
}

function byNode(changes: readonly NodeChange[]): Map<number, NodeChange[]> {
  const nodes = new Map<number, NodeChange[]>();
  for (const one of changes) {
    addTo(nodes, one.node, one);
  }
  return nodes;
}

function applyInPlace(record: Record<string, unknown>, { gone, set }: RecordChange): void {
  for (const key of gone) delete record[key];
  for (const key of Object.keys(set)) setField(record, key, set[key]);
}
