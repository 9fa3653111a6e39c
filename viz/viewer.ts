/** The page with a run open: panels around one session, drawn once a frame in which something changed. */
import { besideIn } from "./compare/address.ts";
import { h, setAttribute } from "./dom.ts";
import { Finder } from "./find/finder.ts";
import { addressText, parseAddress } from "./model/navigation/address.ts";
import type { Clock } from "./model/navigation/clock.ts";
import { Latest } from "./model/latest.ts";
import type { Link } from "./model/link.ts";
import { Palette } from "./model/layout/palette.ts";
import { evidenceAt } from "./model/narrative/evidence.ts";
import { Run } from "./model/run.ts";
import type { RunData } from "./model/indexing/indexer.ts";
import { Rush } from "./model/navigation/rush.ts";
import { Session } from "./model/navigation/session.ts";
import type { Details, Shown, Want } from "./model/wire.ts";
import { type PageActions } from "./panels/header.ts";
import { Panes } from "./panes/panes.ts";
import type { BundledScenario } from "./scenarios.ts";
import { onThemeChange } from "./theme.ts";
import type { Panel, View } from "./view.ts";
import { useLabelsOf } from "./labels.ts";
import { editNote } from "./compare/watch.ts";
import { fillRegions } from "./panes/regions.ts";

/** The address is written when things have settled: browsers limit how often it may change. */
const ADDRESS_MS = 250;
/** While time runs, the details of the current event come this often. */
const DETAILS_MS = 160;
/** While the moment moves, panels full of text are renewed this often, so that the pictures move with every frame. */
const TEXT_MS = 64;
/** A page that was hidden goes on from where it was, not from where the clock is. */
const LONGEST_FRAME_MS = 100;
/** If the worker is further behind than this, the panes that need it say that they are loading, and Play waits. */
const LOADING_MS = 150;

/** Their size changes with a splitter or a tab. */
const RESIZED = ".timeline, .timeline-scroll, .overview, .cluster-body, .state, .seen";

export class Viewer implements View {
  readonly run: Run;
  readonly session: Session;
  readonly palette: Palette;
  readonly link: Link;
  readonly find: Finder;
  readonly panes: Panes;
  readonly element: HTMLElement;
  readonly closed: AbortSignal;
  shown: Shown | undefined;
  details: Details | undefined;
  rows: View["rows"] = { top: "parting", count: 20 };
  key: string | undefined;
  chosenKey: string | undefined;
  showsAllMessages = false;
  readonly #panels: Panel[];
  /** Those that are mostly text, and take their time. */
  readonly #texts: Panel[];
  /** Those that follow the window: to pan and to zoom concerns no others. */
  readonly #onWindow: Panel[];
  #isAllStale = true;
  #textsAt = 0;
  #drawnEvent = -1;
  readonly #rush = new Rush();
  readonly #latestShown: Latest<Want, Shown | undefined>;
  readonly #latestDetails: Latest<number, Details | undefined>;
  #wanted = "";
  #wantedEvent = -1;
  #detailsAt = -Infinity;
  #frame = 0;
  #frameAt = 0;
  #isStarted = false;
  #addressTimer = 0;
  #address = "";
  readonly #prefix: string;
  readonly #observer: ResizeObserver;

  /** `prefix`: what stands in the address before the moment. */
  constructor(data: RunData, link: Link, actions: PageActions, scenarios: readonly BundledScenario[], closed: AbortSignal, clock: Clock, prefix = "") {
    this.closed = closed;
    this.#prefix = prefix;
    this.run = new Run(data, (pages) => link.rows(pages));
    useLabelsOf([this.run.story.header]);
    this.run.pages.onArrival = () => this.#invalidate();
    this.session = new Session(this.run, clock, (query) => link.mechanism(query));
    this.palette = new Palette(this.run);
    this.link = link;
    this.#reportLoss();
    this.find = new Finder(this.run, this.session, link);
    this.#latestShown = new Latest((want) => link.shown(want), (shown) => {
      this.shown = shown;
      this.element.classList.toggle("is-unreadable", shown === undefined);
      this.#invalidate();
    });
    this.#latestDetails = new Latest((event) => link.details(event), (details) => {
      this.details = details;
      this.#invalidate();
    });
    // The worker reads the opening moment while the panels are built.
    this.#askWorker(0);
    const panes = (this.panes = new Panes(this, () => this.#resize()));
    const { header, panels, onWindow, texts } = fillRegions(this, panes, actions, scenarios);
    this.#panels = panels;
    this.#onWindow = onWindow;
    this.#texts = texts;
    this.element = h("div", { class: "viewer" }, header.element, panes.desk);
    header.element.append(editNote(this, this.element) ?? "");
    this.#observer = new ResizeObserver(() => this.#resizeWithinFrame());
    this.session.onChange = (only) => this.#invalidate(only);
    onThemeChange(() => this.#resize(), closed);
    window.addEventListener("hashchange", (event) => this.#followAddress(new URL(event.newURL).hash.slice(1)), { signal: closed });
    closed.addEventListener("abort", () => this.#close(), { once: true });
  }

  /** To be called when the element stands in the page: at first, and whenever it does again. */
  show(): void {
    useLabelsOf([this.run.story.header]);
    if (!this.#isStarted && location.hash.length > 1) this.#visit(location.hash);
    this.#isStarted = true;
    this.#address = "";
    document.title = `${this.run.story.header.scenario} · Splitbrain`;
    this.#observer.observe(this.element);
    for (const pane of this.element.querySelectorAll(RESIZED)) this.#observer.observe(pane);
    this.#resize();
  }

  /** To be called when it leaves the page for a while. */
  hide(): void {
    this.session.playing = false;
    cancelAnimationFrame(this.#frame);
    this.#frame = 0;
    this.run.pages.pause(false);
    this.#observer.disconnect();
  }

  get isCalm(): boolean {
    return !this.showsAllMessages && !this.panes.isOpen("events");
  }

  effects(): readonly number[] {
    const { details, session } = this;
    return details?.event.id === session.event ? details.effects.map(({ event }) => event) : [];
  }

  #reportLoss(): void {
    const lost = h("div", { class: "callout is-bad is-lost", role: "alert" });
    this.link.onLost = (title, message) => {
      lost.replaceChildren(h("strong", {}, title), h("p", {}, message));
      this.element.append(lost);
    };
  }

  #close(): void {
    this.link.close();
    this.session.close();
    this.#observer.disconnect();
    cancelAnimationFrame(this.#frame);
    clearTimeout(this.#addressTimer);
  }

  #resize(): void {
    if (this.closed.aborted) return;
    this.panes.resize();
    for (const panel of [...this.#panels, ...this.#texts]) panel.resize?.();
    this.#invalidate();
  }

  /**
   * An observer is called after its frame's drawing, and a resize clears the canvases. So they are painted again at
   * once. During Play, that happens whenever the heading gains or loses a line.
   */
  #resizeWithinFrame(): void {
    this.#resize();
    for (const panel of this.#onWindow) panel.update();
  }

  #invalidate(only?: "window"): void {
    this.#isAllStale ||= only === undefined;
    if (this.#frame !== 0 || this.closed.aborted || !this.element.isConnected) return;
    this.#frame = requestAnimationFrame((now) => this.#draw(now));
  }

  #draw(now: number): void {
    this.#frame = 0;
    const elapsed = Math.min(LONGEST_FRAME_MS, now - this.#frameAt);
    this.#frameAt = now;
    this.#writeAddressSoon();
    if (!this.#isAllStale && !this.session.playing) return this.#onWindow.forEach((panel) => panel.update());
    this.#isAllStale = false;
    if (this.session.playing) {
      if (!this.#isLoading) this.session.advance(elapsed);
      this.#invalidate();
    }
    const isRushing = this.#rush.at(this.session.event, now) && !this.session.playing && !this.run.pages.isWhole;
    this.element.classList.toggle("is-rushing", isRushing);
    if (!isRushing) this.#askWorker(now);
    this.#followWorker();
    this.run.pages.pause(isRushing);
    for (const panel of this.#panels) panel.update();
    this.panes.update();
    setAttribute(this.element, "aria-busy", this.session.mechanisms.pending > 0 ? "true" : undefined);
    if (isRushing) return this.#invalidate();
    const isMoving = this.session.event !== this.#drawnEvent;
    this.#drawnEvent = this.session.event;
    if (isMoving && now - this.#textsAt < TEXT_MS) this.#invalidate();
    else {
      this.#textsAt = now;
      for (const panel of this.#texts) panel.update();
    }
  }

  get #isLoading(): boolean {
    return Math.max(this.#latestShown.waitedMs ?? 0, this.#latestDetails.waitedMs ?? 0) > LOADING_MS;
  }

  /** The worker answers in order, so it may work ahead only when the screen needs nothing from it. */
  #followWorker(): void {
    const isLoading = this.#isLoading;
    this.element.classList.toggle("is-loading", isLoading);
    const isWaiting = (this.#latestShown.waitedMs ?? this.#latestDetails.waitedMs) !== undefined;
    if (!isWaiting) this.session.prepareNextSteps();
    // A reply brings a new frame, but the passing of time does not.
    else if (!isLoading) this.#invalidate();
  }

  #askWorker(now: number): void {
    const { session } = this;
    const step = session.playing ? this.run.story.summary?.steps[session.playedStep ?? -1] : undefined;
    const held = step && { event: step.event, evidence: evidenceAt(this.run, step.event) };
    const want: Want = { event: session.event, field: session.tab, top: this.rows.top, rows: this.rows.count + 2, node: session.selectedNode, key: this.key, evidence: session.playing ? undefined : evidenceAt(this.run, session.event),
      crashed: this.run.crashedAt(session.event), held };
    const key = JSON.stringify(want);
    if (key !== this.#wanted) {
      this.#wanted = key;
      this.#latestShown.want(typeof this.rows.top === "number" ? want : { ...want, rows: this.rows.count });
    }
    const isDue = now - this.#detailsAt > (session.playing ? DETAILS_MS : TEXT_MS);
    if (!isDue && session.event !== this.#wantedEvent) this.#invalidate();
    if (session.event === this.#wantedEvent || !isDue) return;
    this.#wantedEvent = session.event;
    this.#detailsAt = now;
    this.#latestDetails.want(session.event);
  }

  #writeAddressSoon(): void {
    // Each new address keeps the browser busy, which a gesture would show. Play never settles.
    if (this.#addressTimer !== 0 && this.session.playing) return;
    clearTimeout(this.#addressTimer);
    const { href } = location;
    this.#addressTimer = window.setTimeout(() => {
      this.#addressTimer = 0;
      // The page may be on its way to another run or to a comparison, whose address must stand.
      if (!this.element.isConnected || location.href !== href || besideIn(location.hash) !== undefined) return;
      // A link with a window or an axis opens the timeline.
      const omitted = this.panes.isOpen("timeline")
        ? { window: this.session.folded ? undefined : this.session.window }
        : { window: undefined, axis: undefined, step: undefined };
      const chosen = { pane: this.panes.linkedTab, key: this.chosenKey };
      const text = this.#prefix + addressText({ ...this.session.address, ...this.find.address, ...chosen, ...omitted });
      if (text === this.#address) return;
      this.#address = text;
      history.replaceState(null, "", `#${text}`);
    }, ADDRESS_MS);
  }

  /** Somebody has typed or followed a link to another moment of the same run. Our own address may stand there by now. */
  #followAddress(text: string): void {
    if (text === this.#address || !this.element.isConnected) return;
    this.#address = text;
    this.session.playing = false;
    this.#visit(text);
  }

  #visit(text: string): void {
    const address = parseAddress(text);
    this.find.visit(address);
    this.session.visit(address);
    this.panes.visit(address);
    if (address.key !== undefined) this.key = this.chosenKey = address.key;
  }
}
