/**
 * The runs that are open, in tabs. One is shown, or two side by side. A "paper" is an open document that is not a run,
 * such as a checked history. Each is identified by its address: the URL fragment that opens it.
 *
 * A run's parent is the nearest open run that it was derived from, by a change to the scenario. Its tab follows the
 * parent's.
 */
import { addressBeside } from "./compare/address.ts";
import { compareIn } from "./compare/ask.ts";
import { Comparison } from "./compare/comparison.ts";
import { byDescent, changeOf, parentAmong, type Named } from "./compare/family.ts";
import { h, icon, iconButton } from "./dom.ts";
import type { TraceFile } from "./model/indexing/served.ts";
import type { PageActions } from "./panels/header.ts";
import type { Viewer } from "./viewer.ts";

/** Each holds a worker and its memory. */
const MOST_RUNS = 4;

interface OpenRun {
  /** The address of the run, without a time. */
  readonly address: string;
  readonly viewer: Viewer;
  readonly actions: PageActions;
  readonly trace: TraceFile;
  /** If it was opened beside another run: that run's address, and its own origins. */
  readonly origins?: readonly string[] | undefined;
  close(): void;
}

/** An open document that is not a run, such as a history. */
export interface Paper {
  readonly address: string;
  readonly title: string;
  /** The tab's subtitle. */
  readonly facts: string;
  readonly element: HTMLElement;
  close(): void;
}

export interface WorkspaceOptions {
  /** Called when something else is shown, so that the page can update its URL. */
  onShow(address: string): void;
  startWorker(): Worker;
  /** Puts the workspace into the page. */
  toFront(): void;
}

export class Workspace {
  readonly element = h("div", { class: "workspace" });
  readonly #options: WorkspaceOptions;
  readonly #tabs = h("div", { class: "run-tabs", role: "region", "aria-label": "Runs" });
  #runs: readonly OpenRun[] = [];
  /** The latest run that was shown. It stays set while a paper covers it, and is run b during a comparison. */
  #shown: OpenRun | undefined;
  #papers: readonly Paper[] = [];
  /** The paper that is shown in place of a run, if any. */
  #paper: Paper | undefined;
  /** The side-by-side comparison, while one is shown. */
  #beside: { readonly runs: readonly [OpenRun, OpenRun]; readonly comparison: Comparison } | undefined;
  /** Ends the comparison that is shown or in progress. */
  #comparing = new AbortController();

  constructor(options: WorkspaceOptions) {
    this.#options = options;
  }

  get viewer(): Viewer | undefined {
    return this.#paper !== undefined ? undefined : (this.#beside?.comparison.viewer ?? this.#shown?.viewer);
  }

  /** Returns whether a side-by-side comparison handled the key. */
  handleKey(event: KeyboardEvent): boolean {
    return this.element.isConnected && this.#beside?.comparison.handleKey(event) === true;
  }

  /**
   * Adds a run, and shows it unless it is to be compared first, with the run at the address `beside`. If too many are
   * open, the oldest is closed, but never the run that this one was derived from.
   */
  add(added: OpenRun, beside?: string): void {
    const origin = this.#runs.find(({ address }) => address === beside);
    const run = { ...added, origins: origin && [origin.address, ...(origin.origins ?? [])] };
    const same = this.#runs.filter(({ address }) => address === run.address);
    const others = this.#runs.filter((other) => !same.includes(other));
    const parent = parentAmong(run, [...others, run], nameOf);
    const evicted = others.filter((other) => other !== parent).slice(0, Math.max(0, others.length + 1 - MOST_RUNS));

    this.#leaveComparison();
    for (const gone of [...same, ...evicted]) gone.close();
    this.#runs = [...others.filter((other) => !evicted.includes(other)), run];
    if (beside === undefined) this.#showRun(run);
  }

  get isOpen(): boolean {
    return this.#shown !== undefined || this.#paper !== undefined;
  }

  /** Shows the same content again, after another page took its place. */
  showAgain(): void {
    const { address } = (this.#paper ?? this.#shown)!;
    this.show(address);
    this.#options.onShow(address);
  }

  has(address: string): boolean {
    return [...this.#runs, ...this.#papers].some((open) => open.address === address);
  }

  /** Shows a run or a paper that is open. */
  show(address: string): void {
    const run = this.#runs.find((open) => open.address === address);
    const paper = this.#papers.find((open) => open.address === address);
    if (run !== undefined) this.#showRun(run);
    else if (paper !== undefined) this.#showPaper(paper);
  }

  addPaper(paper: Paper): void {
    for (const same of this.#papers.filter(({ address }) => address === paper.address)) same.close();
    this.#papers = [...this.#papers.filter(({ address }) => address !== paper.address), paper];
    this.#showPaper(paper);
  }

  /** The latest shown run, unless a paper covers it. */
  get #front(): OpenRun | undefined {
    return this.#paper === undefined ? this.#shown : undefined;
  }

  #showPaper(paper: Paper): void {
    this.#leaveComparison();
    this.#shown?.viewer.hide();
    this.#paper = paper;
    document.title = `${paper.title} · Splitbrain`;
    this.#place(paper.element);
  }

  /** Shows two open runs side by side. The page's URL must already name both. */
  async showBeside(first: string, second: string): Promise<void> {
    const a = this.#runs.find(({ address }) => address === first);
    const b = this.#runs.find(({ address }) => address === second);
    if (a === undefined || b === undefined || a === b) return;

    this.#leaveComparison();
    const { signal: abortSignal } = this.#comparing;
    const compared = await compareIn(this.#options.startWorker(), a.trace, b.trace, abortSignal).catch(
      (error: Error) => error.message,
    );
    if (abortSignal.aborted) return;
    if (typeof compared === "string") {
      this.#choose(b);
      this.#tabs.prepend(h("p", { class: "beside-note", role: "alert" }, `These runs cannot be compared: ${compared}`));
      return;
    }

    this.#shown?.viewer.hide();
    this.#shown = b;
    this.#paper = undefined;

    // Runs with the same title are told apart by their seeds.
    const choices = byDescent(this.#runs, nameOf).map((run) => {
      const title = this.#titleOf(run);
      const isAmbiguous = this.#runs.some((other) => other !== run && this.#titleOf(other) === title);
      return { address: run.address, title: isAmbiguous ? `Seed ${nameOf(run).seed}: ${title}` : title };
    });
    const comparison = new Comparison({
      a,
      b,
      compared,
      isChange: parentAmong(b, [a], nameOf) === a,
      choices,
      choose: (chosen, other) => this.#compare(chosen, other),
      closed: abortSignal,
    });
    this.#beside = { runs: [a, b], comparison };
    this.#place(comparison.element);
    comparison.show();
  }

  /** Closes every run and paper. */
  clear(): void {
    this.#leaveComparison();
    for (const open of [...this.#runs, ...this.#papers]) open.close();
    this.#runs = [];
    this.#papers = [];
    this.#paper = undefined;
    this.#shown = undefined;
    this.element.replaceChildren();
  }

  #leaveComparison(): void {
    this.#comparing.abort();
    this.#comparing = new AbortController();
    this.#beside = undefined;
  }

  #showRun(run: OpenRun): void {
    this.#leaveComparison();
    this.#shown?.viewer.hide();
    this.#shown = run;
    this.#paper = undefined;
    this.#place(run.viewer.element);
    run.viewer.show();
  }

  /** Puts the content into the page, below the tabs if more than one thing is open. */
  #place(content: HTMLElement): void {
    this.#options.toFront();
    const tabs = h(
      "nav",
      { class: "run-tab-list", "aria-label": "Open runs" },
      ...byDescent(this.#runs, nameOf).map((run) => this.#tab(run)),
      ...this.#papers.map((paper) => this.#paperTab(paper)),
    );
    this.#tabs.replaceChildren(tabs, ...(this.#runs.length > 1 ? [this.#besideButton()] : []));
    this.element.replaceChildren(...(this.#runs.length + this.#papers.length > 1 ? [this.#tabs] : []), content);
  }

  /** The button that starts or ends the side-by-side comparison. */
  #besideButton(): HTMLElement {
    const isOn = this.#beside !== undefined;
    const click = (): void => {
      const [a, b] = this.#pairToCompare();
      if (this.#beside !== undefined) this.#choose(this.#beside.runs[1]);
      else if (a !== undefined && b !== undefined) {
        button.disabled = true;
        button.lastElementChild!.textContent = "Comparing…";
        this.#compare(a.address, b.address);
      }
    };
    const button = h(
      "button",
      {
        type: "button",
        class: "text-button beside-button",
        "aria-pressed": String(isOn),
        title: "Compare two runs and see where they diverge",
        click,
      },
      icon("halves"),
      h("span", {}, "Side by side"),
    );
    return button;
  }

  #compare(first: string, second: string): void {
    if (!this.has(first) || !this.has(second)) return;
    this.#options.onShow(addressBeside(first, second));
    void this.showBeside(first, second);
  }

  /**
   * The runs to compare: the shown run with its parent, or else with its latest child, or else with the latest
   * other.
   */
  #pairToCompare(): readonly [OpenRun | undefined, OpenRun | undefined] {
    const shown = this.#shown as OpenRun;
    const parent = parentAmong(shown, this.#runs, nameOf);
    if (parent !== undefined) return [parent, shown];
    const others = this.#runs.filter((other) => other !== shown);
    return [shown, others.findLast((other) => parentAmong(other, this.#runs, nameOf) === shown) ?? others.at(-1)];
  }

  /** Shows a run because the user chose it, and so also updates the URL. */
  #choose(run: OpenRun): void {
    this.#showRun(run);
    this.#options.onShow(run.address);
  }

  /** The title of a run's tab. Runs that would have the same title and seed are numbered, in the order of opening. */
  #titleOf(run: OpenRun): string {
    const title = this.#plainTitleOf(run);
    const isAlike = (other: OpenRun): boolean =>
      this.#plainTitleOf(other) === title && nameOf(other).seed === nameOf(run).seed;
    const position = this.#runs.filter(isAlike).indexOf(run);
    return position === 0 ? title : `${title} (${position + 1})`;
  }

  /**
   * If the run's parent is open, the title says only what was changed. Otherwise the protocol is
   * put in front if the open runs differ in it, and the scenario's name does not start with it.
   */
  #plainTitleOf(run: OpenRun): string {
    const parent = parentAmong(run, this.#runs, nameOf);
    const { protocol } = nameOf(run);
    // A module's path would push the name of a sweep's cell out of the tab.
    const isPath = /[\\/.]/.test(protocol);
    const hasNamesake = this.#runs.some((other) => other !== run && nameOf(other).scenario === nameOf(run).scenario);
    const namesProtocol =
      parent === undefined &&
      (hasNamesake || !isPath) &&
      !nameOf(run).scenario.startsWith(`${protocol}:`) &&
      this.#runs.some((other) => nameOf(other).protocol !== protocol);
    return `${namesProtocol ? `${protocol}: ` : ""}${changeOf(nameOf(run), parent && nameOf(parent))}`;
  }

  #tab(run: OpenRun): HTMLElement {
    const { header, result } = run.viewer.run.story;
    const parent = parentAmong(run, this.#runs, nameOf);
    // 0 for run a of the comparison, 1 for run b, and -1 for a run that is not compared.
    const comparedIndex = this.#beside?.runs.indexOf(run) ?? -1;
    const isShown = this.#beside === undefined ? run === this.#front : comparedIndex >= 0;
    const facts = [`seed ${header.seed}`, ...(result?.mutant === undefined ? [] : [result.mutant])].join(", ");
    const from =
      parent === undefined
        ? undefined
        : h("span", { class: "run-from", title: `Derived from: ${parent.viewer.run.story.header.scenario}` }, "↳");
    return h(
      "div",
      { class: `run-tab${isShown ? " is-open" : ""}` },
      h(
        "button",
        { type: "button", "aria-current": isShown && "true", title: header.scenario, click: () => this.#choose(run) },
        from,
        comparedIndex >= 0 && h("span", { class: `run-side of-${"ab"[comparedIndex]}` }, "ab"[comparedIndex]),
        h("strong", {}, this.#titleOf(run)),
        h("span", {}, facts),
      ),
      iconButton("cross", `Close ${header.scenario}, ${facts}`, "", () => this.#close(run)),
    );
  }

  #paperTab(paper: Paper): HTMLElement {
    const isShown = paper === this.#paper;
    const choose = (): void => {
      this.#showPaper(paper);
      this.#options.onShow(paper.address);
    };
    return h(
      "div",
      { class: `run-tab${isShown ? " is-open" : ""}` },
      h(
        "button",
        { type: "button", "aria-current": isShown && "true", click: choose },
        h("strong", {}, paper.title),
        h("span", {}, paper.facts),
      ),
      iconButton("cross", `Close ${paper.title}`, "", () => this.#closePaper(paper)),
    );
  }

  #closePaper(paper: Paper): void {
    paper.close();
    this.#papers = this.#papers.filter((other) => other !== paper);
    if (paper !== this.#paper) {
      return this.#place((this.#beside?.comparison ?? this.#paper ?? this.#shown!.viewer).element);
    }
    const next = this.#shown ?? this.#papers.at(-1);
    if (next === undefined) return;
    this.show(next.address);
    this.#options.onShow(next.address);
  }

  /** Closes a run, and chooses what to show next. The last run stays open unless there is a paper. */
  #close(run: OpenRun): void {
    const remaining = this.#runs.filter((other) => other !== run);
    const next = remaining.at(-1);
    const paper = this.#paper ?? (next === undefined ? this.#papers.at(-1) : undefined);
    // A paper stays in front, or comes to the front if this was the last run.
    if (paper !== undefined) {
      run.close();
      this.#runs = remaining;
      if (run === this.#shown) this.#shown = next;
      this.#showPaper(paper);
      return this.#options.onShow(paper.address);
    }
    if (next === undefined) return;
    // A comparison of two other runs stays open.
    const isCompared = this.#beside?.runs.includes(run) === true;
    if (this.#beside !== undefined && !isCompared) {
      run.close();
      this.#runs = remaining;
      return this.#place(this.#beside.comparison.element);
    }

    // If the run was compared, show its counterpart. If it was shown alone, show the newest remaining run.
    const other = this.#beside?.runs.find((candidate) => candidate !== run);
    this.#leaveComparison();
    run.close();
    this.#runs = remaining;
    if (run !== this.#shown && !isCompared) return this.#showRun(this.#shown as OpenRun);
    this.#shown = undefined;
    this.#choose(isCompared && other !== undefined ? other : next);
  }
}

const nameOf = ({ viewer, address, origins }: OpenRun): Named => ({ ...viewer.run.story.header, address, origins });
