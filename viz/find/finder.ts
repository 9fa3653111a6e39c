/**
 * The ways to move through a replay other than playing it. A `Finder` can jump to:
 *
 * - an event number or a time that the user types;
 * - the next match of the filter, bookmark, or operation of the counterexample;
 * - the next step of the causal path from a fault to the failure (the "way"), which it highlights ("lights").
 *
 * It remembers its jumps, so that they can be undone. Events are identified by number, and -1 means none.
 */
import { formatInstant } from "../../sim/text/times.ts";
import type { Address } from "../model/navigation/address.ts";
import { nextOf, previousOf } from "../model/indexing/effects.ts";
import type { Link } from "../model/link.ts";
import type { Run } from "../model/run.ts";
import type { Session } from "../model/navigation/session.ts";
import { Bookmarks } from "./bookmarks.ts";
import { Filter } from "./filter.ts";
import { LitWay } from "./litWay.ts";
import { eventPrintedAt, targetOf } from "./target.ts";

const MAX_UNDOABLE_JUMPS = 50;
/** The margin around the causal path is the larger of these shares of its length and of the present window. */
const MARGIN_OF_PATH = 0.08;
const MARGIN_OF_WINDOW = 0.02;

/** Forwards or backwards. */
type Direction = 1 | -1;

export class Finder {
  readonly filter: Filter;
  readonly bookmarks = new Bookmarks();
  readonly way: LitWay;
  /** Whether the panel with the clients' history is open. */
  showsClients = false;
  /** The completion events of the counterexample's operations, once the history has been checked. */
  refuting: readonly number[] = [];
  /** Bookmarks the current event, and opens its note in the transcript. */
  openNote: () => void = () => {};
  readonly #run: Run;
  readonly #session: Session;
  /** The events from which jumps started, the latest last. */
  readonly #jumpOrigins: number[] = [];

  constructor(run: Run, session: Session, link: Pick<Link, "find">) {
    this.#run = run;
    this.#session = session;
    this.filter = new Filter(run, link, () => session.onChange());
    this.way = new LitWay(link, () => {
      // Playback narrates the path while it is highlighted.
      session.tell(this.way.isLit ? this.way.steps : undefined);
      session.onChange();
    });
  }

  /** Jumps to an event, and remembers the current one. */
  goTo(event: number): void {
    if (event < 0) return;

    if (event !== this.#session.event) this.#jumpOrigins.push(this.#session.event);
    if (this.#jumpOrigins.length > MAX_UNDOABLE_JUMPS) this.#jumpOrigins.shift();
    this.#pauseAt(event);
  }

  /** Returns to the position before the last jump. */
  goBack(): void {
    const origin = this.#jumpOrigins.pop();
    if (origin !== undefined) this.#pauseAt(origin);
  }

  /** Jumps to a target such as `#4112` or `7.3s`. Returns an error message if it is invalid. */
  goToTarget(text: string): string | undefined {
    const target = targetOf(text);
    if (target === undefined) return "Enter an event number such as #4112, or a time such as 7.3s";

    const { count, endNs } = this.#run;
    if ("event" in target) {
      if (target.event >= count) return `The last event of this run is #${count - 1}`;
      this.goTo(target.event);
      return undefined;
    }

    const printed = eventPrintedAt(this.#run, target);
    if (printed !== undefined) this.goTo(printed);
    else {
      if (target.timeNs > endNs) return `This run ends at ${formatInstant(endNs, [target.timeNs])}`;
      this.goTo(this.#run.eventAt(target.timeNs));
      this.#session.goToTime(target.timeNs);
    }
    return undefined;
  }

  /** After the last match comes the first. */
  goToMatch(direction: Direction): void {
    const next = this.filter.matchFrom(this.#session.event, direction);
    if (next < 0 && this.filter.share < 1) return void this.#goToMatchAfterSearch(direction);

    const otherEnd = direction > 0 ? -1 : this.#run.count;
    this.goTo(next >= 0 ? next : this.filter.matchFrom(otherEnd, direction));
  }

  /** The jump is dropped if the user has meanwhile moved, or changed the filter. */
  async #goToMatchAfterSearch(direction: Direction): Promise<void> {
    const { event } = this.#session;
    const { search } = this.filter;
    await this.filter.searching;
    if (this.#session.event === event && this.filter.search === search) this.goToMatch(direction);
  }

  goToBookmark(direction: Direction): void {
    this.goTo(this.bookmarks.from(this.#session.event, direction));
  }

  /** Jumps to the next or the previous operation of the counterexample. */
  goToRefuting(direction: Direction): void {
    const { event } = this.#session;
    this.goTo(direction > 0 ? nextOf(this.refuting, event) : previousOf(this.refuting, event));
  }

  /**
   * Steps along the highlighted path. Without one, it highlights the path to the failure at the current event, or else to
   * the run's main failure.
   */
  async walk(direction: Direction): Promise<void> {
    const { event } = this.#session;
    if (this.way.isLit) {
      const step = this.way.from(event, direction);
      this.goTo(step?.event ?? -1);
      return;
    }

    const hasFoundPath = await this.way.light(this.#failureAt(event));
    if (hasFoundPath) this.#showWholePath();
  }

  toggleClients(): void {
    this.showsClients = !this.showsClients;
    this.#session.onChange();
  }

  /** A key that changes whenever the timeline's marks do. */
  get marked(): string {
    return [...this.way.steps, ...this.bookmarks.list].map(({ event }) => event).join(" ");
  }

  /** The settings to keep in the page's URL. Those that have their default value are undefined. */
  get address(): Address {
    const { bookmarks, filter } = this;
    return {
      filter: filter.text || undefined,
      neighbours: filter.neighbours || undefined,
      bookmarks: bookmarks.list,
      clients: this.showsClients || undefined,
    };
  }

  /** Restores the settings that a URL contains. */
  visit({ bookmarks = [], clients, filter, neighbours }: Address): void {
    for (const { event, note } of bookmarks) {
      if (event < this.#run.count) this.bookmarks.put(event, note);
    }
    if (clients !== undefined) this.showsClients = clients;
    if (neighbours !== undefined) this.filter.neighbours = neighbours;
    if (filter !== undefined) this.filter.write(filter);
  }

  #pauseAt(event: number): void {
    this.#session.playing = false;
    this.#session.goTo(event);
    this.#session.keepInView();
  }

  /** A failure's kind is `violation` for an invariant, and `level` for a consistency level or another expectation. */
  #failureAt(event: number): Parameters<LitWay["light"]>[0] {
    const [failure] = this.#run.troublesAt(event);
    if (failure !== undefined) {
      return { kind: failure.type === "violation" ? "violation" : "level", name: failure.title, event };
    }
    return this.refuting.includes(event) ? { kind: "level", name: "", event } : undefined;
  }

  /** Brings the whole path into view, and jumps to its start. */
  #showWholePath(): void {
    const session = this.#session;
    const { steps } = this.way;
    const positions = steps.map((step) => session.axis.ofMoment(step.event, step.timeNs));
    const pathStart = positions[0] ?? 0;
    const pathEnd = positions.at(-1) ?? 0;

    const [windowStart, windowEnd] = session.window;
    if (pathStart < windowStart || pathEnd > windowEnd) {
      const margin = Math.max((pathEnd - pathStart) * MARGIN_OF_PATH, (windowEnd - windowStart) * MARGIN_OF_WINDOW);
      session.setWindow(pathStart - margin, pathEnd + margin);
    }
    this.goTo(steps[0]?.event ?? -1);
  }
}
