/**
 * Shows two runs side by side at one virtual time: both figures, both clusters and, on request, all events in one list.
 * A "side" is one of the runs. The "lead" is the longer run, whose session drives playback for both. The "parting" is
 * the point at which the runs diverge, and a "row" is a position in the merged list of their events. A run's "figure"
 * is its summary chart, and its `story` is what indexing found in its trace, such as the header and the faults.
 */
import { h, iconButton } from "../dom.ts";
import { parseAddress } from "../model/navigation/address.ts";
import { wantedBy } from "../model/navigation/origin.ts";
import { clusterPanel } from "../panels/cluster.ts";
import { brand, themeButton, type PageActions } from "../panels/header.ts";
import { summaryPanel } from "../panels/verdict/summary.ts";
import { whatIfMenu } from "../panels/what-if/whatIf.ts";
import { onThemeChange } from "../theme.ts";
import type { Panel } from "../view.ts";
import type { Viewer } from "../viewer.ts";
import { partsOf } from "./address.ts";
import { Bar } from "./bar.ts";
import type { Compared } from "./data.ts";
import { figureDifferences } from "../../sim/explain/figure/added-fault.ts";
import { figuresPanel } from "./figures.ts";
import { Merged } from "./merged.ts";
import { comparedFigures, type ComparedFigures } from "./originalPeriod.ts";
import { RowsPanel } from "./rows.ts";
import { Side } from "./side.ts";
import { stripsPanel } from "./strips.ts";
import { comparisonSummary } from "./summary.ts";
import { titlePanel, type RunChoice } from "./title.ts";
import { useLabelsOf } from "../labels.ts";
import { tradeSentences } from "../../sim/explain/figure/sentences.ts";
import { effectOf, type Effect } from "./effect.ts";
import { runNames, type RunNames } from "./settings.ts";

type Period = { readonly fromNs: number; readonly untilNs: number };

/** The URL is updated at most this often, because browsers limit how often it may change. */
const ADDRESS_MS = 250;
/** Caps the time that one frame plays, so that a page that was hidden resumes where it stopped. */
const LONGEST_FRAME_MS = 100;
/** The margin in view around the divergence or a fault, in typical message latencies. */
const AROUND = 24;

export interface ComparedRun {
  /** Identifies the run in the page's URL. */
  readonly address: string;
  readonly viewer: Viewer;
  readonly actions: PageActions;
}

export interface ComparisonOptions {
  readonly a: ComparedRun;
  readonly b: ComparedRun;
  readonly compared: Compared;
  /** Whether the second run was derived from the first. */
  readonly isChange: boolean;
  /** The runs that are open. */
  readonly choices: readonly RunChoice[];
  /** Switches the comparison to the runs with these addresses. */
  choose(first: string, second: string): void;
  readonly closed: AbortSignal;
}

export class Comparison {
  readonly element: HTMLElement;
  /** The viewer of the lead: the longer run, or the second if they are equally long. */
  readonly viewer: Viewer;
  readonly #sides: readonly [Side, Side];
  readonly #lead: Side;
  readonly #merged: Merged;
  readonly #compared: Compared;
  readonly #isChange: boolean;
  readonly #panels: Panel[];
  readonly #rows: RowsPanel;
  readonly #bar: Bar;
  readonly #strips: Panel;
  readonly #desk = h("main", { class: "compare-desk shows-figures" });
  readonly #toggle = h(
    "button",
    {
      type: "button",
      class: "pane-button",
      "aria-pressed": "false",
      click: () => this.#showEvents(!this.#showsEvents),
    },
    "Event differences",
  );
  readonly #closed: AbortSignal;
  readonly #observer = new ResizeObserver(() => this.#resize());
  /** The selected node and the drawn key, as last shared between the sides. A side that differs has just changed. */
  #selected: number | undefined;
  #key: string | undefined;
  #frame = 0;
  #lastFrameMs = 0;
  #addressTimer = 0;

  /** Call this once the URL names both runs. */
  constructor(options: ComparisonOptions) {
    const { a, b, compared, closed } = options;
    const invalidate = (): void => this.#invalidate();

    this.#closed = closed;
    this.#compared = compared;
    this.#isChange = options.isChange;
    this.#merged = new Merged(compared);
    this.#sides = [new Side("a", a.viewer, closed, invalidate), new Side("b", b.viewer, closed, invalidate)];
    for (const side of this.#sides) useTimeAxisUntil(closed, side);

    const [first, second] = this.#sides;
    const isFirstLonger = first.run.endNs > second.run.endNs;
    this.#lead = isFirstLonger ? first : second;
    this.viewer = isFirstLonger ? a.viewer : b.viewer;
    this.#selected = this.#lead.session.selectedNode;

    // The clusters, the timelines, the list of events, and the playback controls.
    const stages = this.#sides.map((side) => stageOf(side, options));
    this.#strips = stripsPanel(this.#sides, this.#lead.session, this.#merged, compared.parting?.timeNs);
    this.#rows = new RowsPanel({
      merged: this.#merged,
      a: first,
      b: second,
      go: (row) => this.#goToRow(row),
      onChange: invalidate,
    });
    this.#bar = new Bar(this.#lead.session, {
      step: (by) => this.#step(by),
      difference: (by) => this.#goToDifference(by),
    });
    const stories = storiesOf(this.#sides);

    const names = runNames(compared.differences);
    const counted = comparedFigures(first.run, second.run, originalUntilOf(a) ?? originalUntilOf(b));
    const effect = this.#effect(names, counted);
    const figures = figuresPanel(this.#sides, counted, this.#lead.session, names, tradeSentences(effect.differences));

    const storyPanels = stories?.panels ?? [];
    const stagePanels = stages.flatMap(({ panels }) => panels);
    this.#panels = [figures, ...storyPanels, ...stagePanels];

    const stage = h("div", { class: "compare-stage" }, ...stages.map(({ element }) => element));
    this.#bar.element.append(this.#toggle);
    this.#desk.append(figures.element, stage, this.#bar.element, this.#strips.element, (stories ?? this.#rows).element);
    this.element = h("div", { class: "viewer comparison" }, this.#header(a.actions, effect), this.#desk);

    onThemeChange(() => this.#resize(), closed);
    window.addEventListener("hashchange", () => this.#followAddress(), { signal: closed });
    closed.addEventListener("abort", () => this.#close(), { once: true });
  }

  /** Whether the second run turned out better. Each run's outcome includes the checks that the comparison added. */
  #effect(names: RunNames, { figures }: ComparedFigures): Effect {
    const [first, second] = this.#sides;
    const outcomeOf = ({ run: { outcome }, name }: Side) => ({
      ...outcome,
      checks: [...outcome.checks, ...this.#compared.added[name]],
    });
    const { parting, addsFault } = this.#compared;
    return effectOf(
      outcomeOf(first),
      outcomeOf(second),
      figureDifferences(...figures, addsFault),
      this.#isChange,
      names,
      parting?.timeNs,
      addsFault,
    );
  }

  /** Call this once the element is in the page. */
  show(): void {
    const [a, b] = this.#sides;
    useLabelsOf([a.run.story.header, b.run.story.header]);
    document.title = `${a.run.story.header.scenario} and ${b.run.story.header.scenario} · Splitbrain`;

    // Each later move overrides the earlier ones, so a time in the URL wins.
    this.#goToDivergence();
    const fault = this.#firstFault();
    if (fault !== undefined) this.#goToFault(fault);
    else if (this.#isChange) this.#goToFailure();
    this.#followAddress();

    this.#observer.observe(this.element);
    this.#resize();
  }

  /** Goes to the time in the URL, if it has one. */
  #followAddress(): void {
    const { timeNs } = parseAddress(location.hash);
    const { session } = this.#lead;
    if (timeNs === undefined || timeNs === Math.round(session.timeNs)) return;
    session.playing = false;
    session.goToTime(timeNs);
    session.keepInView();
  }

  /** Returns whether the comparison handled the key. Other keys are for the lead's viewer. */
  handleKey(event: KeyboardEvent): boolean {
    const isPlain = !event.ctrlKey && !event.metaKey && !event.altKey && !event.shiftKey;
    if (!isPlain && event.key !== "N") return false;
    if (event.target instanceof HTMLElement && event.target.matches("input, select, textarea")) return false;
    if (document.querySelector("dialog[open]") !== null) return false;

    const shortcuts: { readonly [key: string]: () => void } = {
      ArrowRight: () => this.#step(1),
      ArrowLeft: () => this.#step(-1),
      n: () => this.#goToDifference(1),
      N: () => this.#goToDifference(-1),
      p: () => this.#showDivergence(),
      // Swallowed, so that the lead's viewer does not act on it.
      x: () => {},
    };
    const act = shortcuts[event.key];
    act?.();
    return act !== undefined;
  }

  #close(): void {
    this.#observer.disconnect();
    cancelAnimationFrame(this.#frame);
    clearTimeout(this.#addressTimer);
  }

  #header({ home, showHelp }: PageActions, effect: Effect): HTMLElement {
    const [{ run: a }, { run: b }] = this.#sides;
    const summary = comparisonSummary({
      a: a.outcome,
      b: b.outcome,
      isChange: this.#isChange,
      compared: this.#compared,
      effect,
      goToDivergence: () => this.#showDivergence(),
    });
    const buttons = [themeButton(this.#closed), iconButton("question", "Keyboard shortcuts", "?", showHelp)];
    return h("header", { class: "header" }, brand(home), summary, h("div", { class: "header-actions" }, ...buttons));
  }

  get #showsEvents(): boolean {
    return !this.#desk.classList.contains("shows-figures");
  }

  #showEvents(isShown: boolean): void {
    if (isShown === this.#showsEvents) return;
    this.#desk.classList.toggle("shows-figures", !isShown);
    this.#toggle.ariaPressed = String(isShown);
    this.#resize();
  }

  #showDivergence(): void {
    this.#showEvents(true);
    this.#goToDivergence();
  }

  #goToDivergence(): void {
    const { parting } = this.#compared;
    if (parting === undefined) return;
    const { session, run } = this.#lead;
    const half = AROUND * run.story.typicalFlightNs;
    this.#goToRow(this.#merged.from);
    // The divergence lies 30% from the left edge, so most of the window shows what follows it.
    session.setWindow(parting.timeNs - half * 0.6, parting.timeNs + half * 1.4);
  }

  /** The earliest fault of either run that took effect after time zero. */
  #firstFault(): Period | undefined {
    const faults = this.#sides.flatMap(({ run }) =>
      run.story.faults
        .filter(({ did }) => did)
        .map(({ begin, end }) => ({ fromNs: run.timeOf(begin), untilNs: run.timeOf(Math.min(end, run.count - 1)) })),
    );
    return faults.filter(({ fromNs }) => fromNs > 0).sort((a, b) => a.fromNs - b.fromNs)[0];
  }

  /**
   * Goes to the start of the fault, and fits the time window around it. It does nothing if the fault begins before the
   * runs diverge: both runs are still the same then, so the divergence stays in view.
   */
  #goToFault(fault: Period): void {
    if (fault.fromNs <= (this.#compared.parting?.timeNs ?? 0)) return;
    const { session, run } = this.#lead;
    const margin = Math.max((fault.untilNs - fault.fromNs) / 4, AROUND * run.story.typicalFlightNs);
    session.goToTime(fault.fromNs);
    session.setWindow(fault.fromNs - margin, fault.untilNs + margin);
  }

  /** Without a fault, a run and its changed copy open at the failure, if they have diverged by then. */
  #goToFailure(): void {
    const failing = this.#sides.find(({ run }) => run.story.summary !== undefined && run.story.summary.kind !== "none");
    // `focus` is the index of the summary's main step.
    const { steps = [], focus = -1 } = failing?.run.story.summary ?? {};
    const failure = steps[focus];
    if (failing === undefined || failure === undefined) return;
    if (failure.timeNs < (this.#compared.parting?.timeNs ?? 0)) return;

    failing.session.showOpening();
    this.#lead.session.setWindow(...failing.session.window);
  }

  get #row(): number {
    const [a, b] = this.#sides;
    return this.#merged.rowOf(a.session.event, b.session.event);
  }

  #step(by: 1 | -1): void {
    this.#goToRow(Math.min(this.#merged.count - 1, Math.max(0, this.#row + by)));
  }

  #goToDifference(by: 1 | -1): void {
    const row = this.#merged.difference(this.#row, by);
    this.#showEvents(true);
    if (row >= 0) this.#goToRow(row);
  }

  /** Moves both runs to a row. Later rows with the same timestamp have not happened yet. */
  #goToRow(row: number): void {
    const [a, b] = this.#sides;
    const at = this.#merged.at(row);
    const latest = this.#merged.latest(row);
    const { session } = this.#lead;
    session.playing = false;
    // `at` has each run's event in this row, or -1 for none. `latest` has each run's last event up to this row.
    session.goToTime(at.a >= 0 ? a.run.timeOf(at.a) : b.run.timeOf(at.b));
    a.session.event = Math.max(0, latest.a);
    b.session.event = Math.max(0, latest.b);
    session.keepInView();
    this.#invalidate();
  }

  #resize(): void {
    if (this.#closed.aborted) return;
    for (const panel of this.#panels) panel.resize?.();
    if (this.#showsEvents) for (const panel of [this.#strips, this.#rows]) panel.resize?.();
    this.#invalidate();
  }

  #invalidate(): void {
    if (this.#frame !== 0 || this.#closed.aborted || !this.element.isConnected) return;
    this.#frame = requestAnimationFrame((now) => this.#draw(now));
  }

  /** Draws one animation frame, after advancing the lead if it is playing. */
  #draw(now: number): void {
    this.#frame = 0;
    const { session } = this.#lead;
    const elapsed = Math.min(LONGEST_FRAME_MS, now - this.#lastFrameMs);
    this.#lastFrameMs = now;
    if (session.playing) {
      session.advance(elapsed);
      this.#invalidate();
    }

    this.#selectInBoth();
    for (const side of this.#sides) side.askWorker();
    for (const panel of this.#panels) panel.update();
    this.#drawKeyInBoth();

    const row = this.#row;
    if (this.#showsEvents) {
      this.#strips.update();
      this.#rows.update(row);
    }
    this.#bar.update(this.#merged.difference(row, -1) >= 0, this.#merged.difference(row, 1) >= 0);
    this.#writeAddressSoon();
  }

  /** A node that is selected in one run is selected in the other, too. */
  #selectInBoth(): void {
    const changedSide = this.#sides.find(({ session }) => session.selectedNode !== this.#selected);
    if (changedSide === undefined) return;
    this.#selected = changedSide.session.selectedNode;
    for (const { session, run } of this.#sides) {
      session.selectedNode =
        this.#selected !== undefined && this.#selected < run.nodes.length ? this.#selected : undefined;
    }
  }

  /** If the user has chosen a data key in one run, both runs show the replicas of that key. */
  #drawKeyInBoth(): void {
    const changedSide = this.#sides.find(({ key }) => key !== this.#key);
    if (changedSide === undefined) return;
    this.#key = changedSide.key;
    for (const side of this.#sides) side.key = this.#key;
    this.#invalidate();
  }

  #writeAddressSoon(): void {
    if (this.#addressTimer !== 0) return;
    this.#addressTimer = window.setTimeout(() => {
      this.#addressTimer = 0;
      if (!this.element.isConnected) return;
      const parts = new URLSearchParams(location.hash.slice(1));
      parts.set("t", String(Math.round(this.#lead.session.timeNs)));
      const text = `#${parts.toString()}`;
      if (text !== location.hash) history.replaceState(null, "", text);
    }, ADDRESS_MS);
  }
}

/** The address carries it, so that a link to the comparison shows the same figures. */
function originalUntilOf({ address }: ComparedRun): number | undefined {
  const wanted = wantedBy(partsOf(address));
  return wanted.type === "scenario" ? wanted.originalUntilNs : undefined;
}

/** Switches a run to the time axis, and restores its own axis when the comparison closes. */
function useTimeAxisUntil(closed: AbortSignal, { session }: Side): void {
  const { kind } = session.axis;
  session.setAxis("time");
  closed.addEventListener("abort", () => session.setAxis(kind), { once: true });
}

/** Different protocols have no events in common, so their stories replace the list of events. */
function storiesOf(
  sides: readonly [Side, Side],
): { readonly element: HTMLElement; readonly panels: Panel[] } | undefined {
  const [a, b] = sides.map(({ run }) => run.story.header.protocol);
  const panels =
    a === b
      ? []
      : sides.flatMap((side) => summaryPanel(side, `What happened to ${side.run.story.header.protocol}`) ?? []);
  if (panels.length < 2) return undefined;
  return { element: h("div", { class: "compare-stories" }, ...panels.map(({ element }) => element)), panels };
}

/** One run's half of the stage: its title, its What if menu and its cluster. */
function stageOf(side: Side, options: ComparisonOptions): { readonly element: HTMLElement; readonly panels: Panel[] } {
  const { name } = side;
  const { address, actions } = options[name];
  const other = options[name === "a" ? "b" : "a"].address;
  // Choosing the run that is on the other side swaps the two.
  const choose = (chosen: string): void => {
    const opposite = chosen === other ? address : other;
    options.choose(name === "a" ? chosen : opposite, name === "a" ? opposite : chosen);
  };
  const cluster = clusterPanel(side);
  cluster.element.setAttribute("aria-label", `Cluster of run ${name}`);
  const menu = whatIfMenu(side, actions);
  const title = titlePanel({ side, address, choices: options.choices, choose, menu: menu.element });
  const attributes = { class: `compare-run of-${name}`, "aria-label": `Run ${name}` };
  return { element: h("section", attributes, title.element, cluster.element), panels: [cluster, title, menu] };
}
