/**
 * The programs' output that a failure's report shows. `LogLines` keeps three views of it: the first distinct lines
 * since the test's first call, the last lines before each failure, and (only if a failure is to be explained) all
 * lines, from which it selects those that were logged during a story's steps. Lines are distinct if they differ in
 * more than digits.
 */
import type { DataStory } from "../../../explain/data/story.ts";
import type { StuckJob } from "../../../explain/data/stuck.ts";
import { LOG_DELAY_NS } from "../data/suspects.ts";
import type { LogLine, ProgramErrorResult } from "../../../result/services.ts";
import type { TimedNote } from "../../../world/node/supervisor.ts";

const LAST_LINES = 10;
const FIRST_LINES = 12;
const MAX_RELATED_LINES = 8;
const MAX_KEPT_LINES = 100_000;
/** A part of a traceback, which the report shows in its own form. */
const TRACEBACK_LINE = /^(\s|-{10}|Traceback \(|During handling of|The above exception|goroutine \d|Caused by: |$)/;
/** A line of a Python traceback that is outside Python's library folder. */
const USER_FRAME_LINE = /^\s+File "(?!.*\/lib\/python)/;
/** How many characters of a worker's line are compared. */
const DISTINCT_LENGTH = 80;
/** The story shows each response already. */
const ACCESS_LOG_LINE = /"[A-Z]+ \S+ HTTP\/\d\.\d" [1-4]\d\d\b/;
/** The retries of `check` would fill the last lines with these. */
const SUCCESSFUL_GET_LINE = /"GET \S+ HTTP\/\d\.\d" 2\d\d\b/;

const isDuring = ({ node, atNs }: Pick<LogLine, "node" | "atNs">, { lanes }: DataStory): boolean =>
  lanes.some((lane) => {
    if (lane.node !== node || lane.spanNs === undefined) return false;
    const [fromNs, untilNs] = lane.spanNs;
    return fromNs <= atNs && atNs <= untilNs + LOG_DELAY_NS;
  });

export class LogLines {
  /** The latest lines. */
  #last: LogLine[] = [];
  /** All lines, if a failure is to be explained. */
  readonly #kept: LogLine[] | undefined;
  /** By failure: the latest lines at that time. */
  readonly #before = new Map<TimedNote, readonly LogLine[]>();
  #seenNotes = 0;
  /** The first distinct lines, by their text without digits. Undefined until the test's first call. */
  #first: Map<string, LogLine> | undefined;

  /** `keepsAll`: a failure is to be explained. */
  constructor(keepsAll: boolean) {
    this.#kept = keepsAll ? [] : undefined;
  }

  onCall(): void {
    this.#first ??= new Map();
  }

  /** The first distinct lines since the test's first call. If there are none, the last ones before it. */
  get duringCalls(): LogLine[] {
    return this.#first?.size ? [...this.#first.values()] : this.#last.slice(-LAST_LINES);
  }

  add(line: LogLine): void {
    if (this.#kept !== undefined && this.#kept.length < MAX_KEPT_LINES) this.#kept.push(line);
    if (SUCCESSFUL_GET_LINE.test(line.text)) return;

    if (this.#first !== undefined && this.#first.size < FIRST_LINES) {
      const key = line.text.replace(/\d+/g, "");
      if (!this.#first.has(key)) this.#first.set(key, line);
    }

    this.#last.push(line);
    if (this.#last.length > 2 * LAST_LINES) this.#last = this.#last.slice(-LAST_LINES);
  }

  /** Keeps the last lines for each failure that is new among the notes. */
  keepBefore(notes: readonly TimedNote[]): void {
    for (; this.#seenNotes < notes.length; this.#seenNotes += 1) {
      const note = notes[this.#seenNotes] as TimedNote;
      if (note.type === "failed") this.#before.set(note, this.#last.slice(-LAST_LINES));
    }
  }

  before(failure: TimedNote): readonly LogLine[] {
    return this.#before.get(failure) ?? [];
  }

  /** The lines that instances logged during the requests of a story, which is the diagram that explains a failure. */
  during(story: DataStory, failedNs: number): LogLine[] {
    if (story.job !== undefined && story.pattern === undefined) return this.#ofWorkers(story.job, failedNs);

    const errors = story.steps.flatMap((step) => (step.type === "error" ? [step.message] : []));
    return (this.#kept ?? [])
      .filter((line) => line.atNs <= failedNs && isDuring(line, story))
      .filter(({ text }) => !TRACEBACK_LINE.test(text) && !ACCESS_LOG_LINE.test(text) && !errors.includes(text))
      .slice(-MAX_RELATED_LINES);
  }

  /**
   * The first distinct lines since a queued job got stuck, from the worker that took it (`holder`) or else from the
   * queue's consumers. Traceback lines in the user's code are kept, because they say where the job was.
   */
  #ofWorkers({ holder, consumers, lastWrite }: StuckJob, failedNs: number): LogLine[] {
    const nodes = holder === undefined ? (consumers?.nodes ?? []) : [holder.node];
    const fromNs = Math.min(lastWrite.atNs, consumers?.fault?.atNs ?? Infinity);
    const untilNs = holder?.end?.atNs ?? failedNs;

    const distinct = new Map<string, LogLine>();
    for (const line of this.#kept ?? []) {
      const { node, atNs, text } = line;
      if (!nodes.includes(node) || atNs < fromNs || atNs > untilNs) continue;
      const isLibraryTraceback = TRACEBACK_LINE.test(text) && !USER_FRAME_LINE.test(text);
      if (isLibraryTraceback || ACCESS_LOG_LINE.test(text)) continue;

      const key = text.replace(/\d+/g, "").slice(0, DISTINCT_LENGTH);
      if (!distinct.has(key)) distinct.set(key, line);
    }
    return [...distinct.values()].slice(0, LAST_LINES);
  }
}

/** Errors that no fault excuses (`defects`) come first, and then those that the story has as steps. */
export function byRelevance(
  errors: readonly ProgramErrorResult[],
  story: DataStory | undefined,
): readonly ProgramErrorResult[] {
  const places = story?.steps.flatMap(({ type, frames }) => (type === "error" ? frames : [])) ?? [];
  const rankOf = ({ defects, place = "" }: ProgramErrorResult): number => {
    if (defects > 0) return 0;
    return places.includes(place) ? 1 : 2;
  };
  return errors.toSorted((a, b) => rankOf(a) - rankOf(b));
}
