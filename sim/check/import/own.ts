/** Our own histories: operation events as JSON objects, one a line (JSON Lines), or all in one array. */
import { isRecord } from "../../data/is-record.ts";
import type { HistoryEvent } from "../history.ts";
import { withAccounts } from "./accounts.ts";
import { Timeline } from "./by-time.ts";
import { inOrder } from "./ties.ts";
import { eventOf, FIELDS, misplacedIn } from "./event.ts";
import type { Facts, Format, PieceReader, Rename, Sink } from "./format.ts";
import { jsonCut } from "./json-cut.ts";
import { parsed, placesOf } from "./json-places.ts";
import { attempt } from "./mistake.ts";
import { Names } from "./names.ts";
import { jsonOpening } from "./opening.ts";
import type { Piece } from "./pieces.ts";
import { Processes } from "./processes.ts";
import { StrangeFields } from "./strange-fields.ts";
import { Times } from "./times.ts";

export const own: Format = {
  name: "jsonl",
  summary: "Splitbrain's own format: JSON Lines, one event per line",
  // An event may stand on several lines, as any other JSON does, which then has nothing of an event.
  recognises: (first, head) => /^\s*\{\s*["}]/.test(first) || (/^\s*\{\s*$/.test(first) && /"(process|client|type|f)"\s*:/.test(head)),
  cut: jsonCut,
  begin: (sink, rename) => new OwnReader(sink, rename),
  renames: true,
};

export const json: Format = {
  name: "json",
  summary: "a JSON array of operation events",
  recognises(_, head) {
    const opening = jsonOpening(head);
    return opening !== undefined && /^\s*(\{\s*(["}]|$)|\]|$)/.test(head.slice(opening.at));
  },
  cut: jsonCut,
  begin: (sink, rename) => new OwnReader(sink, rename),
  renames: true,
};

interface Fields {
  readonly [field: string]: unknown;
}

class OwnReader implements PieceReader {
  readonly #sink: Sink;
  readonly #rename: Rename | undefined;
  readonly #names = new Names();
  readonly #times = new Times();
  readonly #timeline = new Timeline();
  readonly #processes = new Processes();
  readonly #strange = new StrangeFields(FIELDS);
  /** What each process has invoked: a completion need not repeat it. */
  readonly #open = new Map<unknown, HistoryEvent>();

  constructor(sink: Sink, rename: Rename | undefined) {
    this.#sink = sink;
    this.#rename = rename;
  }

  take(piece: Piece): void {
    const value = parsed(piece.text);
    const event = eventOf(this.#whole(value), this.#names, this.#times);
    if (event === undefined) return this.#complain(piece);
    const strange = this.#strange.in(value as Fields, piece.line);
    const { client, value: written } = value as Fields;
    if (event.f === "write" && event.type === "invoke" && written === undefined) this.#strange.noteEmptyWrite(piece.line);
    // A completion may say who completes, and not as which process.
    if (client !== undefined) this.#processes.note(client, event.process);
    if (event.type === "invoke") this.#open.set(event.process, event);
    else this.#open.delete(event.process);
    if (strange !== undefined) return this.#complain(piece, strange);
    // An event without a time has 0, too.
    const isTimed = event.time !== 0 || piece.text.includes('"time"');
    if (!this.#timeline.goesOn(event, isTimed)) this.#sink.complain(piece.line, piece.column, `the time of process ${event.process} goes backwards; give each client its own process ids and use a monotonic clock`);
    this.#sink.event(event, piece.line);
  }

  end(): Facts {
    return { revisions: [withAccounts, ...(this.#timeline.isMixed ? [inOrder] : [])], warnings: this.#strange.warnings() };
  }

  /** With what its file leaves out: the process of a client that has no other, and what a completion completes. */
  #whole(value: unknown): unknown {
    if (!isRecord(value)) return value;
    const { process = this.#processes.of((value as Fields)["client"]), type, f, key } = value as Fields;
    const invoked = type === "invoke" || (f !== undefined && key !== undefined) ? undefined : this.#open.get(process);
    const renamed = typeof f === "string" ? this.#rename?.(f) : undefined;
    if (invoked === undefined && renamed === undefined && process === (value as Fields)["process"]) return value;
    return { ...(invoked !== undefined && { f: invoked.f, key: invoked.key }), ...value, process, ...(renamed !== undefined && { f: renamed }) };
  }

  #complain(piece: Piece, strange?: { readonly name: string; readonly meant: string }): void {
    attempt(piece, this.#sink, (complainAt) => {
      const [value, places] = [this.#whole(parsed(piece.text)), placesOf(piece.text)];
      for (const { at, message } of strange === undefined ? misplacedIn(value, places, this.#strange) : []) complainAt(at, message);
      if (strange !== undefined) complainAt(nameAt(piece.text, strange.name, places.members[strange.name]!.at), `unknown field "${strange.name}", did you mean "${strange.meant}"?`);
    });
  }
}

/** Where a member's name stands, before its value. */
function nameAt(text: string, name: string, value: number): number {
  const at = text.lastIndexOf(JSON.stringify(name), value);
  return at === -1 ? value : at;
}
