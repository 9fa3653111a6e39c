import { type HistoryEvent, type Notes, type Operation, type OperationType, operationsOf } from "../check/history.ts";

const types: readonly OperationType[] = ["invoke", "ok", "fail", "info"];
const ROWS = 4096;
/** The index of the empty string, which stands for no error. */
const NONE = 0;

/** A block of events, one per row. Strings are stored as indexes into a table. */
class Block {
  readonly types = new Uint8Array(ROWS);
  readonly processes = new Int32Array(ROWS);
  readonly clients = new Uint32Array(ROWS);
  readonly functions = new Uint32Array(ROWS);
  readonly keys = new Uint32Array(ROWS);
  readonly errors = new Uint32Array(ROWS);
  readonly times = new Float64Array(ROWS);
  readonly ids = new Float64Array(ROWS);
  readonly values: unknown[] = [];
  /** This column is allocated when the first version occurs. */
  versions: HistoryEvent["version"][] | undefined;
}

/** Stores a history's events in columns. As objects, those of a million operations would take 200 MB. */
export class HistoryColumns {
  length = 0;
  #blocks: Block[] = [];
  /** The events that have been materialized as objects. They are no longer in the columns. */
  readonly #made: HistoryEvent[] = [];
  readonly #texts: string[] = [""];
  /** By the id of a dequeue's `info`: the message that it has removed, or null if it may have removed one. */
  readonly consumed = new Map<number, unknown>();
  /** The notes of each operation, by the ID of its invocation. */
  notes: ReadonlyMap<number, Notes> | undefined;
  readonly #numbers = new Map<string, number>([["", NONE]]);

  add({ type, process, client, f, key, value, time, error, event = -1 }: HistoryEvent): void {
    const row = (this.length - this.#made.length) % ROWS;
    if (row === 0) this.#blocks.push(new Block());
    const block = this.#blocks[this.#blocks.length - 1] as Block;
    block.types[row] = types.indexOf(type);
    block.processes[row] = process;
    block.clients[row] = this.#numberOf(client);
    block.functions[row] = this.#numberOf(f);
    block.keys[row] = this.#numberOf(key);
    block.errors[row] = error === undefined ? NONE : this.#numberOf(error);
    block.times[row] = time;
    block.ids[row] = event;
    block.values.push(value);
    this.length += 1;
  }

  /** Records the version that an event read or wrote, if it is the last event. */
  noteVersion(event: number, version: HistoryEvent["version"]): void {
    const block = this.#blocks.at(-1);
    const row = (block?.values.length ?? 0) - 1;
    if (block === undefined || block.ids[row] !== event) return;
    (block.versions ??= new Array<undefined>(ROWS).fill(undefined))[row] = version;
  }

  /** Materializes all events so far, and frees their columns. */
  events(): readonly HistoryEvent[] {
    const blocks = this.#blocks.reverse();
    for (let block = blocks.pop(); block !== undefined; block = blocks.pop()) {
      for (let row = 0; row < block.values.length; row += 1) this.#made.push(this.#eventAt(block, row));
    }
    return this.#made;
  }

  /** The history as operations, without materializing the events. Throws as {@link operationsOf} does. */
  operations(): Operation[] {
    return operationsOf(this);
  }

  *[Symbol.iterator](): Iterator<HistoryEvent> {
    yield* this.#made;
    for (const block of this.#blocks) {
      for (let row = 0; row < block.values.length; row += 1) yield this.#eventAt(block, row);
    }
  }

  /** Each shape has its own literal, because an object built by spreading takes three times the memory. */
  #eventAt(block: Block, row: number): HistoryEvent {
    const process = block.processes[row] as number;
    const client = this.#texts[block.clients[row] as number] as string;
    const type = types[block.types[row] as number] as OperationType;
    const f = this.#texts[block.functions[row] as number] as string;
    const key = this.#texts[block.keys[row] as number] as string;
    const value = block.values[row];
    const time = block.times[row] as number;
    const id = block.ids[row] as number;
    const event = id === (id | 0) ? id | 0 : id; // V8 stores a small integer without allocating.
    const notes = this.notes?.get(event);
    // An event carries its notes only if they have one of these two fields.
    if (notes?.servedBy ?? notes?.timesReceived) return { process, client, type, f, key, value, time, event, notes };
    const version = block.versions?.[row];
    if (version !== undefined) return { process, client, type, f, key, value, time, event, version };
    const error = block.errors[row] as number;
    const ended =
      error === NONE
        ? { process, client, type, f, key, value, time, event }
        : { process, client, type, f, key, value, time, error: this.#texts[error] as string, event };
    if (type !== "info" || !this.consumed.has(event)) return ended;
    return { ...ended, value: this.consumed.get(event), mayConsume: true };
  }

  #numberOf(text: string): number {
    const known = this.#numbers.get(text);
    if (known !== undefined) return known;
    this.#numbers.set(text, this.#texts.length);
    return this.#texts.push(text) - 1;
  }
}
