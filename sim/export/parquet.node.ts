/**
 * Parquet tables of a run's events, messages and operations, written one row group at a time.
 *
 * `events` has a row for each event of the trace. `messages` and `operations` have a row for each *pair* of events: a
 * send and its delivery or drop, or an invocation and its completion. A missing value is null.
 */
import { join } from "node:path";
import { fileWriter, ParquetWriter, schemaFromColumnData } from "hyparquet-writer";
import { endpointName, type Names } from "../explain/names.ts";
import type { Trace } from "../trace/decode.ts";
import type { TraceEvent } from "../trace/event.ts";
import { InFlight, Recent } from "./recent.ts";
import { Ids } from "./spans/span.ts";
import type { Counts, ExportOptions } from "./stream.ts";

const ROWS_PER_GROUP = 20_000;

type Cell = string | number | bigint | Date | null;
type Column<Row> = readonly [type: "INT32" | "INT64" | "STRING" | "TIMESTAMP", read: (row: Row) => Cell];
type Columns<Row> = { readonly [name: string]: Column<Row> };

/** One Parquet file. It buffers the cells of a row group by column. */
class Table<Row> {
  count = 0;
  readonly #columns: { name: string; type: Column<Row>[0]; read: Column<Row>[1]; data: Cell[] }[];
  readonly #writer: ParquetWriter;

  constructor(path: string, columns: Columns<Row>) {
    this.#columns = Object.entries(columns).map(([name, [type, read]]) => ({ name, type, read, data: [] }));
    const columnData = this.#columns.map(({ name, type }) => ({ name, type, data: [], nullable: true }));
    this.#writer = new ParquetWriter({ writer: fileWriter(path), schema: schemaFromColumnData({ columnData }) });
  }

  add(row: Row): void {
    for (const { data, read } of this.#columns) data.push(read(row));
    this.count += 1;
    if (this.count % ROWS_PER_GROUP === 0) this.#flush();
  }

  finish(): void {
    this.#flush();
    void this.#writer.finish();
  }

  /** Writes the buffered rows. A file writer is synchronous, so there is no promise to await. */
  #flush(): void {
    const columnData = this.#columns.map(({ name, data }) => ({ name, data, offsetIndex: false }));
    void this.#writer.write({ columnData, rowGroupSize: ROWS_PER_GROUP });
    for (const column of this.#columns) column.data = [];
  }
}

/** A message or an operation: its first event, and its last one unless the run ended before. */
interface Pair {
  readonly first: TraceEvent;
  readonly last?: TraceEvent;
}

// The trace marks a missing value by a negative number or an empty string.
const id = (number: number | undefined): Cell => (number === undefined || number < 0 ? null : number);
const text = (string: string | undefined): Cell => (string === undefined || string === "" ? null : string);
const json = (value: unknown): Cell => (value === null || value === undefined ? null : JSON.stringify(value));
const nameOf = (node: number, names: Names): Cell => (node < 0 ? null : endpointName(node, names));
const dateOf = (startMs: number, { time }: TraceEvent): Date => new Date(startMs + Math.floor(time / 1e6));

const eventColumns = (names: Names, startMs: number): Columns<TraceEvent> => ({
  event: ["INT32", (event) => event.id],
  time: ["TIMESTAMP", (event) => dateOf(startMs, event)],
  time_ns: ["INT64", (event) => BigInt(event.time)],
  kind: ["STRING", (event) => event.kind],
  cause: ["INT32", (event) => id(event.cause)],
  node: ["STRING", (event) => nameOf(event.node, names)],
  peer: ["STRING", (event) => nameOf(event.peer, names)],
  operation: ["INT32", (event) => id(event.operation)],
  message: ["INT32", (event) => id(event.message)],
  fault: ["INT32", (event) => id(event.fault)],
  name: ["STRING", (event) => text(event.name)],
  key: ["STRING", (event) => text(event.key)],
  reason: ["STRING", (event) => text(event.reason)],
  bytes: ["INT32", (event) => event.bytes || null],
  data: ["STRING", (event) => json(event.data)],
});

const pairColumns = (startMs: number): Columns<Pair> => ({
  time: ["TIMESTAMP", ({ first }) => dateOf(startMs, first)],
  start_ns: ["INT64", ({ first }) => BigInt(first.time)],
  end_ns: ["INT64", ({ last }) => (last === undefined ? null : BigInt(last.time))],
  latency_ns: ["INT64", ({ first, last }) => (last && last.kind !== "drop" ? BigInt(last.time - first.time) : null)],
  reason: ["STRING", ({ last }) => text(last?.reason)],
  start_event: ["INT32", ({ first }) => first.id],
  end_event: ["INT32", ({ last }) => id(last?.id)],
});

function messageOutcome({ last }: Pair): string {
  if (last === undefined) return "unfinished";
  return last.kind === "drop" ? "dropped" : "delivered";
}

const messageColumns = (names: Names, startMs: number): Columns<Pair> => ({
  message: ["INT32", ({ first }) => first.message],
  type: ["STRING", ({ first }) => first.name],
  sender: ["STRING", ({ first }) => nameOf(first.node, names)],
  receiver: ["STRING", ({ first }) => nameOf(first.peer, names)],
  bytes: ["INT32", ({ first }) => first.bytes],
  operation: ["INT32", ({ first }) => id(first.operation)],
  attempt: ["INT32", ({ first }) => first.attempt || null],
  duplicate_of: ["INT32", ({ first }) => id(first.of)],
  outcome: ["STRING", messageOutcome],
  ...pairColumns(startMs),
});

const operationColumns = (names: Names, startMs: number, ids: Ids): Columns<Pair> => ({
  operation: ["INT32", ({ first }) => first.operation],
  client: ["STRING", ({ first }) => nameOf(first.node, names)],
  process: ["INT32", ({ first }) => first.process],
  f: ["STRING", ({ first }) => first.name],
  key: ["STRING", ({ first }) => text(first.key)],
  argument: ["STRING", ({ first }) => json(first.data)],
  result: ["STRING", ({ last }) => (last?.kind === "ok" ? json(last.data) : null)],
  outcome: ["STRING", ({ last }) => last?.kind ?? "unfinished"],
  ...pairColumns(startMs),
  trace_id: ["STRING", ({ first }) => ids.trace(first.id)],
});

/** Writes three files into an existing folder. It yields after each block, so that the caller can be interrupted. */
export function* parquet(trace: Trace, { startMs }: ExportOptions, folder: string): Generator<void, Counts> {
  const { header } = trace;
  // Generates the `trace_id` column from the run's digest.
  const ids = new Ids(trace.footer.digest);
  const events = new Table(join(folder, "events.parquet"), eventColumns(header, startMs));
  const messages = new Table(join(folder, "messages.parquet"), messageColumns(header, startMs));
  const operations = new Table(join(folder, "operations.parquet"), operationColumns(header, startMs, ids));

  // These hold each send or invocation until its last event arrives. Their size is limited, and the callback gets
  // the entries that are evicted or cleared at the end. Those get a row with the outcome `unfinished`.
  const inFlight = new InFlight<TraceEvent>((first) => messages.add({ first }));
  const pendingOperations = new Recent<number, TraceEvent>((first) => operations.add({ first }));
  const addPair = (table: Table<Pair>, first: TraceEvent | undefined, last: TraceEvent): void => {
    if (first !== undefined) table.add({ first, last });
  };
  const onEvent = (event: TraceEvent): void => {
    const { kind, message, of, operation } = event;
    events.add(event);
    if (kind === "send") inFlight.sent(event, { ...event, data: null });
    // A duplicate gets a separate row: the original's send with a new message id. `of` is the original's id.
    if (kind === "duplicate") inFlight.duplicated(event, (original) => ({ ...original, message, of }));
    if (kind === "deliver" || kind === "drop") addPair(messages, inFlight.take(message), event);
    if (kind === "invoke") pendingOperations.set(operation, { ...event });
    if (kind === "ok" || kind === "fail" || kind === "info") {
      addPair(operations, pendingOperations.take(operation), event);
    }
  };

  for (let block = 0; block < trace.blocks.length; block += 1) {
    yield trace.forEach({ event: onEvent }, block, block + 1);
  }

  inFlight.clear();
  pendingOperations.clear();
  for (const table of [events, messages, operations]) table.finish();
  return { event: events.count, message: messages.count, operation: operations.count };
}
