/**
 * Reads a trace once, block by block, and keeps what cannot be looked up for a single moment: the time of each
 * event, the messages and operations in flight, where the nodes' fields changed, and how busy each period was. The
 * events' details and the nodes' state stay in the trace. A block's "gist" is the summary that this reads instead of
 * its events. It has three levels of detail:
 *
 * - the time, cause and node of every event;
 * - a few more columns for "departures" (sent messages) and for "notes" (deliveries, operations and other key events);
 * - rare events, such as crashes, in full (`told`).
 *
 * A gist stores nodes plus one, so that "none" is 0. A "flight" is one message, from its send to its delivery or loss.
 * Call `read` for each block in order, and then `finish`.
 *
 * In the replay, `viz/worker.ts` reads the trace or runs the scenario, indexes it once (`model/indexing/`) and
 * answers the page's queries. `viz/viewer.ts` redraws the `panels/` once per frame in which something changed. The
 * replay and the live page both read one moment's state with `shownIn`, and render it with `StatePanel` and
 * `nodeParts`.
 */
import type { Trace } from "../../../sim/trace/decode.ts";
import { eventKinds, TraceEvent, type Violation } from "../../../sim/trace/event.ts";
import { Gist } from "../../../sim/trace/gist.ts";
import { EventLookup } from "../../../sim/trace/lookup.ts";
import type { Surveyable } from "../../../sim/trace/outline.ts";
import { exactly, type ChangeVisitor, type SkimmedChange } from "../../../sim/trace/skim-changes.ts";
import { Activity, type ActivityData } from "./activity.ts";
import { ClientLanes, type ClientLane } from "./clientLanes.ts";
import { Words } from "./columns.ts";
import { Causes } from "./effects.ts";
import { FieldHistory, type NodeChange } from "./fields.ts";
import { NEVER } from "./intervals.ts";
import type { Meanings } from "../../../sim/explain/meaning.ts";
import { Pairs } from "./pairs.ts";
import { PartitionLeaders, type LeaderSpan } from "./partitionLeaders.ts";
import type { Overviews } from "../../overviews/data.ts";
import { isTurnOfPart } from "../narrative/partTurns.ts";
import type { Rows } from "../rows.ts";
import { StoryTeller } from "../narrative/teller.ts";
import { outcomes, type Ending, type Outcome, type Story } from "../narrative/story.ts";

/** What the page receives once. It requests the events themselves a page of rows at a time. */
export interface RunData {
  readonly story: Story;
  /** Whether any client program shows its state. */
  readonly hasClientState?: boolean;
  readonly clientLanes?: readonly ClientLane[];
  readonly partitionLeaders?: readonly LeaderSpan[];
  /** Added by the worker. */
  readonly overviews?: Overviews;
  /** By event: virtual time in nanoseconds. */
  readonly time: Float64Array;
  readonly flights: FlightColumns;
  readonly operations: OperationColumns;
  readonly activity: ActivityData;
  /** All rows of a short run. Empty for a longer one. */
  readonly rows: readonly Rows[];
}

/** Messages in the order in which they left. */
export interface FlightColumns {
  /** The events at which each was sent, was queued at a busy node (0 if it never was), and was delivered or lost. */
  readonly start: Int32Array;
  readonly arrived: Int32Array;
  readonly end: Int32Array;
  readonly from: Int16Array;
  readonly to: Int16Array;
  /** The message's type, as an index into `names`. */
  readonly name: Uint16Array;
  readonly names: readonly string[];
  readonly isLost: Uint8Array;
  /** The types that nodes send to each other, as opposed to what goes to and from clients. */
  readonly betweenNodes: readonly string[];
}

/** Client operations in the order of their invocation. */
export interface OperationColumns {
  readonly start: Int32Array;
  readonly end: Int32Array;
  readonly outcome: Uint8Array;
  readonly client: Int16Array;
}

export class Indexer implements ChangeVisitor {
  readonly fields: FieldHistory;
  readonly flights: Pairs;
  readonly operations: Pairs;
  readonly count: number;
  readonly causes: Causes;
  readonly #trace: Trace;
  /** Builds the run's `Story`: its nodes' roles over time, its faults and its failures. */
  readonly #teller: StoryTeller;
  readonly #clients: ClientLanes;
  readonly #leaders: PartitionLeaders;
  readonly #meanings: Meanings;
  readonly #activity: Activity;
  readonly #time: Float64Array;
  /** The current block, and how many of its gist's notes have been processed. */
  #block = 0;
  #noted = 0;
  #hasClientState = false;
  /** The current block's changes in full, once they have been needed. */
  #changes: readonly NodeChange[] | undefined;
  readonly #gist = new Gist();
  /** Names of messages over the run, how often each was sent, and whether between nodes. */
  readonly #names = new Words();
  readonly #sent: number[] = [];
  readonly #isBetweenNodes: boolean[] = [];

  /** `meanings`: what the events of its protocol mean. */
  constructor(trace: Trace, meanings: Meanings = {}) {
    const { nodes } = trace.header;
    this.#trace = trace;
    this.#meanings = meanings;
    this.count = trace.footer.events;
    this.causes = new Causes(this.count);
    this.#time = new Float64Array(this.count);
    this.fields = new FieldHistory(
      nodes.length + trace.header.clients.length,
      (block) => changesOf(trace, block),
      (event) => trace.blockOf(event),
    );
    this.#teller = new StoryTeller(trace.header);
    this.#clients = new ClientLanes(trace.header);
    this.#leaders = new PartitionLeaders(trace.header);
    this.#activity = new Activity(nodes.length, this.count);
    this.flights = new Pairs(this.count / 2);
    this.operations = new Pairs(this.count / 8);
  }

  /** To be called for every block, in order. `from` is the block's outline (a stored summary) if it has one. */
  read(block: number, from: Surveyable = this.#trace): void {
    this.#block = block;
    this.#noted = 0;
    this.#changes = undefined;

    from.gist(block, this.#gist);
    this.#noteTimes();
    this.causes.add(this.#gist);
    this.#activity.add(this.#gist);
    this.#noteDepartures();
    from.skimChanges(block, this);
    this.#noteUpTo(this.#gist.count);
  }

  /**
   * Called during `read`, for each state field that an event changed. The notes before `position` are processed first,
   * so that events and changes are seen in order.
   */
  field(position: number, event: number, node: number, field: string, change: SkimmedChange, isLast: boolean): void {
    this.#noteUpTo(position);
    this.fields.push(this.#block, event, node, field, change);
    if (node >= this.#trace.header.nodes.length) {
      this.#hasClientState = true;
      return this.#clients.field(event, node, field, change);
    }
    this.#leaders.field(event, node, field, change);
    this.#teller.field(event, node, field, change, isLast);
    if (isTurnOfPart(field)) this.#turnOfPart(event, node, field, change);
  }

  /**
   * Records a change ("turn") of the role or term of a part, which is an embedded protocol. An outline merges such
   * changes if a block has many; then the block itself is read.
   */
  #turnOfPart(event: number, node: number, field: string, change: SkimmedChange): void {
    const { parts } = this.#teller;
    if (exactly(change) !== undefined) return parts.change(event, node, field, change);
    this.#changes ??= changesOf(this.#trace, this.#block);
    for (const nodeChange of this.#changes) {
      if (nodeChange.node === node) {
        parts.change(nodeChange.event, node, field, nodeChange.change[field] as SkimmedChange | undefined);
      }
    }
  }

  /** What one of the protocol's events means, if it says. */
  meaningOf(name: string): string | undefined {
    return Object.hasOwn(this.#meanings, name) ? this.#meanings[name] : undefined;
  }

  violation(_: number, violation: Violation): void {
    this.#teller.violation(violation);
  }

  /** Everything that the page needs. Its arrays are not shared, so that they can be transferred. */
  finish(ending: Ending): Omit<RunData, "rows"> {
    const flights = this.flights.columns();
    const operations = this.operations.columns();
    const messageTypes = this.#sent
      .map((count, code) => ({ name: this.#names.list[code] as string, count }))
      .filter(({ count }) => count > 0)
      .sort((a, b) => b.count - a.count);
    const story = this.#teller.story(ending, this.#time, flights, messageTypes);
    const betweenNodes = this.#names.list.filter((_, code) => this.#isBetweenNodes[code]);
    const operationColumns = {
      start: operations.start,
      end: operations.end,
      outcome: operations.mark,
      client: operations.from,
    };
    const events = new EventLookup(this.#trace);

    return {
      story,
      ...(this.#hasClientState && { hasClientState: true }),
      clientLanes: this.#clients.lanes(this.count, (event) => events.at(event)),
      partitionLeaders: this.#leaders.spans(this.count),
      time: this.#time,
      flights: {
        start: flights.start,
        arrived: flights.arrived,
        end: flights.end,
        from: flights.from,
        to: flights.to,
        name: flights.word,
        names: this.#names.list,
        isLost: flights.mark,
        betweenNodes,
      },
      operations: operationColumns,
      activity: this.#activity.data(),
    };
  }

  #noteTimes(): void {
    const { count, first, gap } = this.#gist;
    const time = this.#time;
    let timeNs = 0;
    for (let at = 0; at < count; at += 1) {
      timeNs += gap[at] as number;
      time[first + at] = timeNs;
    }
  }

  /** Begins a flight for each message that the block sends, and counts the messages by type. */
  #noteDepartures(): void {
    const {
      departures: { at, count, detail, id, peer, text },
      first,
      node,
      texts,
    } = this.#gist;
    const nodes = this.#trace.header.nodes.length;

    // These are indexed like the block's texts. A code is 0 until it is known.
    const codes = new Uint16Array(texts.length);
    const sent = new Int32Array(texts.length);
    const betweenNodes = new Uint8Array(texts.length);
    for (let row = 0; row < count; row += 1) {
      const event = first + (at[row] as number);
      const from = (node[at[row] as number] as number) - 1;
      const to = (peer[row] as number) - 1;
      const name = text[row] as number;
      codes[name] ||= this.#names.code(texts[name] as string);
      const code = codes[name]!;
      this.flights.begin(
        id[row] as number,
        event,
        from,
        to,
        code,
        detail[row] === 0 ? NEVER : event + (detail[row] as number),
      );
      sent[name]! += 1;
      if (from < nodes && to < nodes) betweenNodes[name] = 1;
    }

    codes.forEach((code, name) => {
      this.#sent[code] = (this.#sent[code] ?? 0) + (sent[name] as number);
      this.#isBetweenNodes[code] ||= betweenNodes[name] === 1;
    });
  }

  /** Processes the notes on the block's events before this position. */
  #noteUpTo(position: number): void {
    const { at, count } = this.#gist.notes;
    while (this.#noted < count && (at[this.#noted] as number) < position) this.#note(this.#noted++);
  }

  /** Processes one note. Its `id` is a message's or an operation's, and its `detail` is the event's kind. */
  #note(row: number): void {
    const { first, node, notes, texts, told } = this.#gist;
    const at = notes.at[row] as number;
    const event = first + at;
    const id = notes.id[row] as number;
    const text = texts[notes.text[row] as number] as string;
    switch (eventKinds[notes.detail[row] as number]) {
      case "deliver":
        // The last argument is the flight's `isLost`.
        return this.flights.finish(id, event, 0);
      case "invoke":
        return this.operations.begin(id, event, (node[at] as number) - 1, -1, 0);
      case "ok":
        return this.#complete(id, event, "ok");
      case "info":
        return this.#complete(id, event, "info");
      case "fail":
        return this.#complete(id, event, text === "mismatch" ? "mismatch" : "fail");
      case "emit":
        return this.#clients.emit(text, event);
      case "duplicate":
        // A duplicate counts as a departure, but no node sent it.
        this.#sent[this.#names.code(text)]! -= 1;
        return;
      case "arrive":
        return this.flights.arrive(id, event);
      case "drop":
        this.#activity.lose(event, (node[at] as number) - 1);
        return this.flights.finish(id, event, 1);
      default:
        // Every other noted event is a rare one, and `told` has those in the same order.
        this.#forwardEvent(told.shift() ?? new TraceEvent(), event);
    }
  }

  #forwardEvent(fullEvent: TraceEvent, event: number): void {
    this.#teller.event(fullEvent, event);
    this.#clients.event(fullEvent, event);
    if (fullEvent.kind === "crash") this.#leaders.crash(event, fullEvent.node);
  }

  #complete(operation: number, event: number, outcome: Outcome): void {
    this.operations.finish(operation, event, outcomes.indexOf(outcome));
  }
}

function changesOf(trace: Trace, block: number): NodeChange[] {
  const changes: NodeChange[] = [];
  trace.annotations(block, (annotation) => {
    if (annotation.type === "change") changes.push(annotation);
  });
  return changes;
}
