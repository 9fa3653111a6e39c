/**
 * Decides what each region of a replay's page shows. There are three choices:
 *
 *     the main region    the timeline, or the failure as a sequence diagram
 *     `side`             the steps of the summary, or the list of events
 *     `selection`        the nodes' state, the current event, its source, or the operations
 *
 * The reader's own choices are stored for the next visit. A link or a shortcut changes them for this run only. Selecting
 * a node or an operation opens its tab, until it is deselected.
 */
import { SERVICES } from "../../sim/trace/service-names.ts";
import { h, isNarrow, setAttribute } from "../dom.ts";
import type { Address } from "../model/navigation/address.ts";
import type { Panel, View } from "../view.ts";
import { storedLayout, storeLayout, type PaneName } from "./layout.ts";
import { addSplitters, type Splitter } from "./splitter.ts";
import { Tabs } from "./tabs.ts";

const SELECTION_TABS = ["state", "event", "source", "operations"] as const;

type SelectionTab = (typeof SELECTION_TABS)[number];

/** The parts of the view whose changes switch panes. */
interface ViewState {
  readonly node?: number | undefined;
  readonly operation?: number | undefined;
  readonly playing?: boolean;
  readonly showsClients: boolean;
}

export class Panes {
  /** The element that holds all regions. Its classes tell the style sheet what to show. */
  readonly desk = h("main", { class: "desk" });
  /** Undefined if the run has no sequence diagram. */
  readonly sequenceButton: HTMLElement | undefined;
  readonly selection: Tabs<SelectionTab>;
  readonly side: Tabs<"steps" | "events">;
  readonly isOfServices: boolean;
  /** Checking the history takes time, so it waits until the reader opens its tab or its rows. */
  wantsVerdict = false;

  readonly #view: View;
  readonly #onResize: () => void;
  #splitters: readonly Splitter[] = [];
  #showsSequence: boolean;
  /** The tab to return to when a node or an operation is deselected. */
  #chosenTab: SelectionTab;
  #hasReaderChosenTab = false;
  #atLastUpdate: ViewState;

  constructor(view: View, onResize: () => void) {
    const { sequence, header, summary } = view.run.story;
    const { open: storedPanes } = storedLayout();
    const prefersEvents = storedPanes.includes("details");
    this.#view = view;
    this.#onResize = onResize;

    this.#chosenTab = prefersEvents ? "event" : "state";
    this.selection = new Tabs<SelectionTab>("Selection", this.#chosenTab, (tab) => {
      this.#chooseTab(tab);
      this.#rearrange();
    });

    const firstSideTab = prefersEvents || summary === undefined ? "events" : "steps";
    this.side = new Tabs<"steps" | "events">("Steps or events", firstSideTab, (tab) => {
      storeChoice("details", tab === "events");
      this.#rearrange();
    });

    this.isOfServices = header.protocol === SERVICES;
    this.desk.style.setProperty("--longest-name", String(view.run.longestLaneName));
    this.desk.classList.toggle("of-services", this.isOfServices);

    // A failure opens on its diagram, unless the reader has chosen the events. Services have their source lines there.
    const opensOnFailure = summary?.verdict === "fail" && !prefersEvents && !summary.missedWrite;
    const prefersSequence = storedPanes.includes("sequence") || this.isOfServices || opensOnFailure;
    this.#showsSequence = sequence !== undefined && prefersSequence;
    const attributes = { type: "button", class: "pane-button of-sequence", title: "The failure as a sequence diagram" };
    this.sequenceButton = sequence && h("button", { ...attributes, click: () => this.toggleSequence() }, "Sequence");

    view.find.showsClients = storedPanes.includes("history");
    this.#atLastUpdate = { showsClients: view.find.showsClients };
  }

  fill(...regions: readonly (HTMLElement | undefined)[]): void {
    this.desk.append(...regions.filter((region) => region !== undefined));
    this.#splitters = addSplitters(this.desk);
    this.update();
  }

  isOpen(name: "timeline" | "events"): boolean {
    return name === "timeline" ? !this.#showsSequence : this.side.current === "events";
  }

  /** Wraps a panel, so that it does no work while it is hidden. */
  whileOpen(name: "timeline" | "events", panel: Panel): Panel {
    return {
      element: panel.element,
      update: () => {
        if (this.isOpen(name)) panel.update();
      },
      resize: () => {
        if (this.isOpen(name)) panel.resize?.();
      },
    };
  }

  toggleSequence(): void {
    this.#showsSequence = !this.#showsSequence;
    storeChoice("sequence", this.#showsSequence);
    this.#rearrange();
    if (this.#showsSequence) this.#scrollTo(".sequence");
  }

  /** Opens a pane without storing the choice. Services keep their sequence diagram. */
  reveal(name: "timeline" | "events"): void {
    if (this.isOpen(name)) return;

    if (name === "events") this.side.current = name;
    else if (!this.isOfServices) this.#showsSequence = false;
    this.#rearrange();
  }

  /** The open tab, if the reader chose it. Any other follows from the rest of the link. */
  get linkedTab(): SelectionTab | undefined {
    const { current } = this.selection;
    return this.#hasReaderChosenTab && current === this.#chosenTab ? current : undefined;
  }

  #chooseTab(tab: SelectionTab): void {
    this.#hasReaderChosenTab = true;
    this.#chosenTab = tab;
    this.selection.current = tab;
    if (tab === "operations") this.wantsVerdict = true;
  }

  /** Opens what a link refers to. */
  visit({ window, axis, step, filter, neighbours, bookmarks, tab, pane, selected, operation }: Address): void {
    if (isAnySet(window, axis, step)) this.reveal("timeline");
    if (isAnySet(filter, neighbours, bookmarks, axis)) this.reveal("events");

    // `tab` is one of the state panel's tabs. A selection has priority.
    if (tab !== undefined && !isAnySet(selected, operation)) {
      this.#chosenTab = "state";
      this.selection.current = "state";
    }

    const linkedTab = SELECTION_TABS.find((name) => name === pane);
    if (linkedTab === undefined || !this.selection.has(linkedTab)) return;
    // The link's selection opens its own tab first.
    this.update();
    this.#chooseTab(linkedTab);
  }

  resize(): void {
    for (const splitter of this.#splitters) splitter.restore();
    for (const splitter of this.#splitters) splitter.announce();
  }

  /** Reacts to what has changed since the last call. */
  update(): void {
    const { session, find, isCalm } = this.#view;
    const { selectedNode: node, operation, playing } = session;
    const before = this.#atLastUpdate;
    const now = { node, operation, playing, showsClients: find.showsClients };
    this.#atLastUpdate = now;

    const hasOpenedClients = now.showsClients && !before.showsClients;
    const hasStartedPlaying = now.playing && !before.playing;
    if (now.showsClients !== before.showsClients) storeChoice("history", now.showsClients);
    this.#followSelection(before, now, hasOpenedClients);

    // The diagram takes the place of the cluster, which is what moves.
    if (hasOpenedClients || (hasStartedPlaying && !this.isOfServices)) this.#showsSequence = false;

    this.desk.classList.toggle("shows-sequence", this.#showsSequence);
    this.desk.classList.toggle("is-calm", isCalm);
    this.desk.classList.toggle("is-playing", playing);
    if (this.sequenceButton) setAttribute(this.sequenceButton, "aria-pressed", String(this.#showsSequence));
    this.selection.update();
    this.side.update();

    if (hasStartedPlaying) this.#scrollTo(".cluster");
  }

  #followSelection(before: ViewState, now: ViewState, hasOpenedClients: boolean): void {
    const hasNodeChanged = now.node !== before.node;
    const hasOperationChanged = now.operation !== before.operation;
    const hasSelectedNode = hasNodeChanged && now.node !== undefined;
    const hasSelectedOperation = hasOperationChanged && now.operation !== undefined;

    if (hasSelectedNode) this.selection.current = "event";
    else if (hasSelectedOperation || hasOpenedClients) this.selection.current = "operations";
    else if (hasNodeChanged || hasOperationChanged) this.selection.current = this.#chosenTab;
  }

  #rearrange(): void {
    this.update();
    this.#onResize();
  }

  /** Only a phone's page scrolls. `scrollIntoView` would also scroll a page that embeds the replay. */
  #scrollTo(selector: string): void {
    if (!isNarrow()) return;

    const pane = this.desk.querySelector(selector)!.getBoundingClientRect();
    const playbackBar = this.desk.querySelector(".transport")!.getBoundingClientRect();
    const isPartlyHidden = pane.top < 0 || pane.bottom > playbackBar.top;
    if (isPartlyHidden) scrollBy(0, pane.top);
  }
}

function storeChoice(name: PaneName, isOpen: boolean): void {
  const others = storedLayout().open.filter((pane) => pane !== name);
  storeLayout({ open: isOpen ? [...others, name] : others });
}

const isAnySet = (...settings: unknown[]): boolean => settings.some((setting) => setting !== undefined);
