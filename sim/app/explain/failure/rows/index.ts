/**
 * Tells a failure in rows: one timer, request or restart, with its net effect on what the check reads. `focus.ts` chooses
 * the changes, `exchanges.ts` groups the calls, and this file keeps the rows that fit on a screen and marks the others.
 */
import type { Step, StoryRow } from "../../../../explain/steps/index.ts";
import { rowLines } from "../../../../explain/steps/rows.ts";
import { countOf } from "../../../../text/units.ts";
import { isRestart, type Call } from "../handlers/calls.ts";
import { addTo } from "../handlers/slice.ts";
import type { StoryWording } from "../handlers/words.ts";
import { pathOf } from "../handlers/entries.ts";
import { exchangesOf, isKey, isShown, type Exchange } from "./exchanges.ts";
import { endingRow, faultRow, lossRows } from "./faults.ts";
import { focusOf, isDivergence, type Findings, type Focus } from "./focus.ts";
import { hasLargeState, onlyTracksRequest } from "./values.ts";
import { ExchangeWords } from "./words.ts";

/** An exchange gets its row if the story then has at most so many lines. */
const ROOM = { failing: Infinity, central: 40, cause: 26, needed: 22, other: 20, repeat: 0 };
/** A suspect takes about three lines, and answers what further rows could only hint at. */
const ROOM_WITH_SUSPECT = { ...ROOM, central: 17, cause: 16, needed: 11, other: 0 };
/** What a hunt's indentation leaves of 80. */
const COLUMNS = 76;
/** From so many exchanges of one shape on, all but the first are repeats. */
const FEWEST_REPEATS = 4;
/** Wording a row repeats its calls, so a run that has not been shrunk gets only so many tries. */
const MOST_TRIED = 40;

interface Candidate extends Exchange {
  /** Equal for exchanges that differ only in their nodes, keys and values. */
  readonly shape: string;
  readonly fields: readonly string[];
  /** Whether it changes what the check reads. */
  readonly isChecked: boolean;
}

/** `faults` has the faults other than lost messages, and `steps` the whole explanation, with the failure last. */
export function rowsOf(findings: Findings, faults: readonly Step[], steps: readonly Step[], wording: StoryWording) {
  const { calls } = findings.failure;
  const focus = focusOf(findings, wording.messages);
  const usual = new Selection(findings, focus, faults, wording);
  if (calls.some(hasLargeState)) return usual.rows(steps);
  const all = calls.flatMap(({ writes }) => writes.filter((write) => !onlyTracksRequest(write)));
  const whole = new Selection(findings, { ...focus, shown: new Set([...focus.shown, ...all]) }, faults, wording);
  const kept = new Set(whole.calls());
  const losesNothing = usual.calls().every((call) => kept.has(call) || !findings.slice.needs.has(call));
  return (losesNothing && whole.length() <= roomFor("cause", findings) ? whole : usual).rows(steps);
}

const roomFor = (rank: keyof typeof ROOM, { suspect }: Findings): number => (suspect ? ROOM_WITH_SUSPECT : ROOM)[rank];

class Selection {
  readonly #findings: Findings;
  readonly #focus: Focus;
  readonly #wording: StoryWording;
  readonly #words: ExchangeWords;
  /** All that a row shows or counts. */
  readonly #exchanges: readonly Candidate[];
  readonly #faults: readonly StoryRow[];
  readonly #ending: StoryRow | undefined;
  /** By field: how many candidates change it. */
  readonly #changes = new Map<string, number>();
  readonly #kept = new Map<Candidate, StoryRow>();

  constructor(findings: Findings, focus: Focus, faults: readonly Step[], wording: StoryWording) {
    const { calls, isAtEnd } = findings.failure;
    this.#findings = findings;
    this.#focus = focus;
    this.#wording = wording;
    this.#words = new ExchangeWords(findings, focus, wording);
    const starts = faults.map(({ event }) => event);
    const exchanges = exchangesOf(calls, focus, starts, wording);
    const end = exchanges.findLastIndex((exchange) => isAtEnd || exchange.calls.some((call) => isKey(call, focus)));
    const isRoutine = (call: Call): boolean => call.isClient || (call.hook === "onStart" && !isRestart(call));
    this.#exchanges = exchanges
      .filter((exchange, at) => at <= end && exchange.calls.some((call) => isShown(call, focus) || !isRoutine(call)))
      .map((exchange) => candidateOf(exchange, focus));
    const last = calls.findLast(({ writes }) => writes.some((write) => focus.checked.has(write)));
    this.#ending = isAtEnd ? endingRow(Math.max(last?.event ?? 0, ...starts), wording) : undefined;
    this.#faults = [...faults.map((fault) => faultRow(fault, wording)), ...lossRows(wording)];
    this.#choose();
  }

  /** Those that it shows. */
  calls(): Call[] {
    return [...this.#kept.keys()].flatMap(({ calls }) => calls.filter((call) => isShown(call, this.#focus)));
  }

  length(): number {
    return rowLines([...this.#told().keys()], COLUMNS).length;
  }

  /** A step belongs to the row of its call, or else to the last row before it. */
  rows(steps: readonly Step[]): StoryRow[] {
    const told = [...this.#told()];
    const owners = new Map<number | undefined, number>();
    for (const [at, [, exchanges]] of told.entries())
      for (const call of exchanges.flatMap(({ calls }) => calls)) owners.set(this.#wording.positions.get(call), at);
    const positions = new Map<number, number[]>();
    for (const [position, { event }] of steps.entries())
      addTo(
        positions,
        owners.get(position) ??
          Math.max(
            0,
            told.findLastIndex(([row]) => row.event <= event),
          ),
        position,
      );
    return told.map(([row], at) => ({ ...row, steps: positions.get(at) ?? [] }));
  }

  /** The most important first. Among equals, a divergence needs the earliest, and any other failure the latest. */
  #choose(): void {
    const shapes = new Map<string, Candidate[]>();
    const candidates = this.#exchanges.filter(({ calls }) => calls.some((call) => isShown(call, this.#focus)));
    for (const one of candidates) {
      addTo(shapes, one.shape, one);
      for (const field of one.fields) this.#changes.set(field, (this.#changes.get(field) ?? 0) + 1);
    }
    const ranked = (isDivergence(this.#findings.failure) ? candidates : candidates.toReversed())
      .map((one) => ({ one, room: roomFor(this.#rankOf(one, shapes.get(one.shape)!), this.#findings) }))
      .filter(({ room }) => room > 0)
      .sort((a, b) => (a.room === b.room ? Number(b.one.isChecked) - Number(a.one.isChecked) : b.room - a.room));
    for (const { one, room } of ranked.slice(0, MOST_TRIED)) {
      const before = this.length();
      const { event } = one.calls[0]!;
      const row = { event, timeNs: this.#wording.events.at(event)!.time, kind: "event", steps: [] } as const;
      this.#kept.set(one, { ...row, text: this.#words.heading(one), lines: this.#words.lines(one) });
      if (this.length() > Math.max(room, before)) this.#kept.delete(one);
    }
  }

  #rankOf(candidate: Candidate, alike: readonly Candidate[]): keyof typeof ROOM {
    const { slice, failure, start, suspect } = this.#findings;
    const { central } = this.#focus;
    const { calls } = candidate;
    const isSide = (call: Call): boolean => !isDivergence(failure) && start.sides.includes(call);
    if (calls.some((call) => isSide(call) || call === suspect?.call)) return "failing";
    if (calls.some((call) => central.has(call))) return "central";
    const isRepeat = alike.length >= FEWEST_REPEATS && alike[0] !== candidate;
    if (isRepeat && isDivergence(failure)) return "repeat";
    if (calls.some((call) => isKey(call, this.#focus))) return "cause";
    if (isRepeat) return "repeat";
    const isNeeded = calls.some((call) => slice.needs.has(call) && isShown(call, this.#focus));
    if (isDivergence(failure)) return isNeeded && calls[0]!.hook === "onRequest" ? "cause" : "needed";
    if (isNeeded) return "needed";
    // A field that changes all the time counts heartbeats, or the like.
    return candidate.fields.every((field) => this.#changes.get(field)! >= 2 * FEWEST_REPEATS) ? "repeat" : "other";
  }

  /** Each row, with the exchanges that it shows or counts. */
  #told(): Map<StoryRow, readonly Candidate[]> {
    const rows: [StoryRow, Candidate[]][] = [];
    let omitted: Candidate[] = [];
    const add = (row: StoryRow, own: readonly Candidate[]): void => {
      const last = rows.at(-1);
      if (omitted.length > 0 && omitted.every(({ shape }) => shape === last?.[1][0]?.shape))
        rows[rows.length - 1] = [
          noted(last![0], `and ${omitted.length} more like it`),
          [...last![1], ...omitted.splice(0)],
        ];
      rows.push([omitted.length === 0 ? row : noted(row, `after ${omitted.length} omitted`), [...own, ...omitted]]);
      omitted = [];
    };
    for (const one of this.#exchanges)
      if (this.#kept.has(one)) add(this.#kept.get(one)!, [one]);
      else omitted.push(one);
    if (this.#ending !== undefined) add(this.#ending, []);
    const last = omitted.length > 0 ? rows.pop() : undefined;
    if (last) rows.push([noted(last[0], `${countOf(omitted.length, "later row")} omitted`), [...last[1], ...omitted]]);
    const faults = this.#faults.map((row): [StoryRow, Candidate[]] => [row, []]);
    return new Map([...faults, ...rows].sort(([a], [b]) => a.event - b.event));
  }
}

const noted = (row: StoryRow, note: string): StoryRow => ({ ...row, text: `${row.text} [${note}]` });

function candidateOf(exchange: Exchange, { shown, checked }: Focus): Candidate {
  const { calls, lost } = exchange;
  const writes = calls.flatMap((call) => call.writes.filter((write) => shown.has(write)));
  const paths = [...new Set(writes.map((write) => pathOf(write, "")))].sort();
  const nodes = new Set(calls.filter((call) => call.writes.some((write) => shown.has(write))).map(({ node }) => node));
  const shape = `${calls[0]!.name} ${paths.join()} ${nodes.size} ${lost.length > 0}`;
  const isChecked = writes.some((write) => checked.has(write));
  return { ...exchange, shape, isChecked, fields: [...new Set(writes.map(({ field }) => field))] };
}
