/**
 * The page's side of a run's event filter: its text, and which events it shows. The worker searches the run piece by
 * piece, and this class collects the results. An event is shown if it matches, or is a neighbour of a match: one of
 * the few events directly before or after it. A "word" is one condition of the filter, such as `node:n1`.
 */
import { eventKinds } from "../../sim/trace/event.ts";
import type { Link } from "../model/link.ts";
import type { Run } from "../model/run.ts";
import { Bits } from "./bits.ts";
import { readQuery, type Reading, type Vocabulary, type Word } from "./query.ts";
import type { SoughtWord } from "./wire.ts";
import { withIds } from "../labels.ts";

/** How many events around each match can be kept. */
export const neighbourhoods = [0, 3, 20] as const;

/** During a search, its results are drawn at most this often. */
const REDRAW_MS = 250;

export class Filter {
  /** The text of the input field. */
  text = "";
  /** Why the text is invalid, if it is. */
  problem: string | undefined;
  /** The last word is incomplete, and may still become valid. */
  isUnfinished = false;
  /** How many events before and after each match are shown too. */
  neighbours = 0;
  /** The values that each field can have in this run. A list's `isWhole` says that it is complete. */
  vocabulary: Vocabulary;
  /** The number of the current search, or 0 if there is none and all events are shown. */
  search = 0;
  /** How much of the run has been searched, from 0 to 1. */
  share = 1;
  /** Resolves when the current search ends. */
  searching: Promise<void> | undefined;
  matchCount = 0;
  shownCount = 0;
  readonly #run: Run;
  /** The connection to the worker. */
  readonly #link: Pick<Link, "find">;
  readonly #onChange: () => void;
  #searches = 0;
  #words: readonly Word[] = [];
  #matches = new Bits(0);
  #shown = new Bits(0);
  #isVocabularyRequested = false;
  #redrawnAt = 0;

  constructor(run: Run, link: Pick<Link, "find">, onChange: () => void) {
    this.#run = run;
    this.#link = link;
    this.#onChange = onChange;

    // The page knows the nodes and terms already. The remaining types and keys come from the worker, after `learn`.
    const terms = [...new Set(run.story.spans.flat().map(({ term }) => term))]
      .filter((term) => term >= 0)
      .sort((a, b) => a - b);
    const complete = (values: readonly string[]) => ({ values, isWhole: true });
    const partial = (values: readonly string[]) => ({ values, isWhole: false });
    this.vocabulary = {
      node: complete(run.endpoints),
      from: complete(run.endpoints),
      to: complete(run.endpoints),
      kind: complete(eventKinds),
      term: complete(terms.map(String)),
      type: partial(run.story.messageTypes.map(({ name }) => name)),
      key: partial([]),
    };
  }

  get isOn(): boolean {
    return this.search !== 0;
  }

  /** How many of the events searched so far are hidden. */
  get hiddenCount(): number {
    return Math.max(0, Math.round(this.#run.count * this.share) - this.shownCount);
  }

  /** Starts to load the run's kinds, types and keys, so that words can be completed and unknown ones reported. */
  learn(): void {
    if (this.#isVocabularyRequested) return;
    this.#isVocabularyRequested = true;
    void this.#loadVocabulary();
  }

  async #loadVocabulary(): Promise<void> {
    for (let share = 0; share < 1;) {
      // A search in progress has priority.
      await this.searching;
      const { isWhole, keys, kinds, types, ...piece } = await this.#link.find({ ask: "words" });
      share = piece.share;
      this.vocabulary = {
        ...this.vocabulary,
        ...(isWhole && { kind: { values: kinds, isWhole } }),
        type: { values: types, isWhole },
        key: { values: keys, isWhole },
      };
    }
    this.#parse();
    this.#onChange();
  }

  /** Sets the text, and starts a search if its words have changed. */
  write(text: string): void {
    if (text === this.text) return;
    this.text = text;
    if (text !== "") this.learn();
    this.#parse();
    this.#onChange();
  }

  keepNeighbours(neighbours: number): void {
    this.neighbours = neighbours;
    this.#startSearch();
    this.#onChange();
  }

  #parse(): void {
    // `withIds` replaces the nodes' labels in the text by their ids.
    const reading: Reading = readQuery(withIds(this.text), this.vocabulary);
    this.problem = reading.type === "wrong" ? reading.message : undefined;
    this.isUnfinished = reading.type === "unfinished";
    // While the text is incomplete or invalid, the previous search stays.
    if (reading.type !== "query" || JSON.stringify(reading.words) === JSON.stringify(this.#words)) return;
    this.#words = reading.words;
    this.#startSearch();
  }

  #startSearch(): void {
    this.matchCount = 0;
    this.shownCount = 0;
    this.share = 1;
    this.search = 0;
    if (this.#words.length === 0) return;

    this.search = ++this.#searches;
    this.share = 0;
    this.#matches = new Bits(this.#run.count);
    this.#shown = new Bits(this.#run.count);
    this.searching = this.#find(this.search);
  }

  /** Collects the results piece by piece, until the run has been searched or a newer search has begun. */
  async #find(search: number): Promise<void> {
    const sought = { words: this.#words.map((word) => this.#sought(word)), neighbours: this.neighbours };
    while (this.search === search && this.share < 1) {
      const { matches, neighbours, share } = await this.#link.find({ ask: "matches", search, sought });
      if (this.search !== search) return;

      for (const event of matches) this.#matches.add(event);
      for (const events of [matches, neighbours]) for (const event of events) this.#shown.add(event);
      this.matchCount += matches.length;
      this.shownCount += matches.length + neighbours.length;
      this.share = share;

      // Drawing a long run takes longer than searching a piece of it.
      const now = performance.now();
      if (share < 1 && now - this.#redrawnAt < REDRAW_MS) continue;
      this.#redrawnAt = now;
      this.#onChange();
    }
  }

  /** Adds what the worker needs for a word: the events of a node's faults or of a text's steps, or a term's spans. */
  #sought(word: Word): SoughtWord {
    const { endpoints, story } = this.#run;
    if (word.field === "node") {
      const matchingFaults = story.faults.filter(({ nodes }) =>
        nodes.some((node) => word.values.includes(endpoints[node] as string)),
      );
      return { ...word, faults: matchingFaults.flatMap(({ begin, end }) => [begin, end]) };
    }
    if (word.field === "text") {
      const text = word.values.join(" ").toLowerCase();
      const steps = story.summary?.steps.filter((step) => step.text.toLowerCase().includes(text)) ?? [];
      return { ...word, steps: steps.map(({ event }) => event) };
    }
    if (word.field !== "term") return word;
    const spans = story.spans.flat().filter(({ term }) => word.values.includes(String(term)));
    return { ...word, spans: spans.map(({ node, from, until }) => [node, from, until]) };
  }

  /** Whether an event is shown: there is no filter, or it is a match or a neighbour of one. */
  shows(event: number): boolean {
    return !this.isOn || this.#shown.has(event);
  }

  isMatch(event: number): boolean {
    return this.isOn && this.#matches.has(event);
  }

  /** The match after or before an event, or -1. */
  matchFrom(event: number, by: 1 | -1): number {
    if (!this.isOn) return -1;
    return by > 0 ? this.#matches.next(event + 1) : this.#matches.previous(event - 1);
  }

  /** The nearest shown event in a direction, starting with `event` itself, or -1. */
  shownFrom(event: number, by: 1 | -1): number {
    if (event < 0 || event >= this.#run.count) return -1;
    if (!this.isOn) return event;
    return by > 0 ? this.#shown.next(event) : this.#shown.previous(event);
  }
}
