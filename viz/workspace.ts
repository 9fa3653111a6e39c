/** The runs that are open: one is shown, or two side by side; the others stay at hand in tabs, all at the same virtual time. */
import { addressBeside } from "./compare/address.ts";
import { compareIn } from "./compare/ask.ts";
import { Comparison } from "./compare/comparison.ts";
import { byDescent, changeOf, parentAmong } from "./compare/family.ts";
import { h, icon, iconButton } from "./dom.ts";
import type { TraceFile } from "./model/indexing/served.ts";
import type { PageActions } from "./panels/header.ts";
import type { Viewer } from "./viewer.ts";

/** Each holds a worker and its memory. */
const MOST_RUNS = 4;

interface OpenRun {
  /** The address of the run, without a moment. */
  readonly address: string;
  readonly viewer: Viewer;
  readonly actions: PageActions;
  /** Its trace. */
  readonly trace: TraceFile;
  close(): void;
}

/** What is open beside the runs and is none, such as a history. */
export interface Paper {
  readonly address: string;
  readonly title: string;
  /** In a few words. */
  readonly facts: string;
  readonly element: HTMLElement;
  close(): void;
}

export interface WorkspaceOptions {
  /** Told when something else is shown: its address is the page's now. */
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
  #shown: OpenRun | undefined;
  #papers: readonly Paper[] = [];
  /** The one that is shown in the place of a run. */
  #paper: Paper | undefined;
  #beside: { readonly runs: readonly [OpenRun, OpenRun]; readonly comparison: Comparison } | undefined;
  /** Ends the comparison that is shown, or under way. */
  #comparing = new AbortController();

  constructor(options: WorkspaceOptions) {
    this.#options = options;
  }

  get viewer(): Viewer | undefined {
    return this.#paper !== undefined ? undefined : (this.#beside?.comparison.viewer ?? this.#shown?.viewer);
  }

  /** True where the key was meant for two runs side by side. */
  handleKey(event: KeyboardEvent): boolean {
    return this.element.isConnected && this.#beside?.comparison.handleKey(event) === true;
  }

  /** Adds a run, and shows it unless it is to be compared first. The oldest one gives way where there are too many, but not the one that this one came from. */
  add(run: OpenRun, isShown = true): void {
    const same = this.#runs.filter(({ address }) => address === run.address);
    const others = this.#runs.filter((one) => !same.includes(one));
    const parent = parentAmong(run, [...others, run], nameOf);
    const leaving = others.filter((one) => one !== parent).slice(0, Math.max(0, others.length + 1 - MOST_RUNS));
    this.#leaveComparison();
    for (const gone of [...same, ...leaving]) gone.close();
    this.#runs = [...others.filter((one) => !leaving.includes(one)), run];
    if (isShown) this.#turnTo(run);
  }

  get isOpen(): boolean {
    return this.#shown !== undefined || this.#paper !== undefined;
  }

  /** Puts back what was shown, after another page had its place. */
  showAgain(): void {
    const { address } = (this.#paper ?? this.#shown)!;
    this.show(address);
    this.#options.onShow(address);
  }

  has(address: string): boolean {
    return [...this.#runs, ...this.#papers].some((one) => one.address === address);
  }

  /** Shows a run that is open. */
  show(address: string): void {
    const run = this.#runs.find((one) => one.address === address);
    const paper = this.#papers.find((one) => one.address === address);
    if (run !== undefined) this.#turnTo(run);
    else if (paper !== undefined) this.#turnToPaper(paper);
  }

  addPaper(paper: Paper): void {
    for (const same of this.#papers.filter(({ address }) => address === paper.address)) same.close();
    this.#papers = [...this.#papers.filter(({ address }) => address !== paper.address), paper];
    this.#turnToPaper(paper);
  }

  /** The run that is shown alone. */
  get #front(): OpenRun | undefined {
    return this.#paper === undefined ? this.#shown : undefined;
  }

  #turnToPaper(paper: Paper): void {
    this.#leaveComparison();
    this.#shown?.viewer.hide();
    this.#paper = paper;
    document.title = `${paper.title} · Splitbrain`;
    this.#place(paper.element);
  }

  /** Shows two runs that are open side by side. The page has their address by then. */
  async showBeside(first: string, second: string): Promise<void> {
    const [a, b] = [first, second].map((address) => this.#runs.find((one) => one.address === address));
    if (a === undefined || b === undefined || a === b) return;
    this.#leaveComparison();
    const { signal: closed } = this.#comparing;
    const compared = await compareIn(this.#options.startWorker(), a.trace, b.trace, closed).catch(
      (error: Error) => error.message,
    );
    if (closed.aborted) return;
    if (typeof compared === "string") {
      this.#choose(b);
      this.#tabs.prepend(h("p", { class: "beside-note", role: "alert" }, `These runs cannot be compared: ${compared}`));
      return;
    }
    this.#shown?.viewer.hide();
    this.#shown = b;
    this.#paper = undefined;
    const choices = byDescent(this.#runs, nameOf).map((run) => ({
      address: run.address,
      title: this.#runs.some((other) => other !== run && this.#titleOf(other) === this.#titleOf(run))
        ? `Seed ${nameOf(run).seed}: ${this.#titleOf(run)}`
        : this.#titleOf(run),
    }));
    const comparison = new Comparison({
      a,
      b,
      compared,
      choices,
      choose: (one, other) => this.#compare(one, other),
      closed,
    });
    this.#beside = { runs: [a, b], comparison };
    this.#place(comparison.element);
    comparison.show();
  }

  /** Closes every run. */
  clear(): void {
    this.#leaveComparison();
    for (const one of [...this.#runs, ...this.#papers]) one.close();
    this.#runs = [];
    this.#papers = [];
    this.#shown = this.#paper = undefined;
    this.element.replaceChildren();
  }

  #leaveComparison(): void {
    this.#comparing.abort();
    this.#comparing = new AbortController();
    this.#beside = undefined;
  }

  #turnTo(run: OpenRun): void {
    this.#leaveComparison();
    this.#shown?.viewer.hide();
    this.#shown = run;
    this.#paper = undefined;
    this.#place(run.viewer.element);
    run.viewer.show();
  }

  #place(content: HTMLElement): void {
    this.#options.toFront();
    const tabs = h(
      "nav",
      { class: "run-tab-list", "aria-label": "Open runs" },
      ...byDescent(this.#runs, nameOf).map((one) => this.#tab(one)),
      ...this.#papers.map((one) => this.#paperTab(one)),
    );
    this.#tabs.replaceChildren(tabs, ...(this.#runs.length > 1 ? [this.#besideButton()] : []));
    this.element.replaceChildren(...(this.#runs.length + this.#papers.length > 1 ? [this.#tabs] : []), content);
  }

  #besideButton(): HTMLElement {
    const isOn = this.#beside !== undefined;
    const click = (): void => {
      const [a, b] = this.#pair();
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

  /** The run that is shown and the one that it came from; else one that came from it; else the one that was opened last beside it. */
  #pair(): readonly [OpenRun | undefined, OpenRun | undefined] {
    const shown = this.#shown as OpenRun;
    const parent = parentAmong(shown, this.#runs, nameOf);
    if (parent !== undefined) return [parent, shown];
    const others = this.#runs.filter((one) => one !== shown);
    return [shown, others.findLast((one) => parentAmong(one, this.#runs, nameOf) === shown) ?? others.at(-1)];
  }

  #choose(run: OpenRun): void {
    this.#turnTo(run);
    this.#options.onShow(run.address);
  }

  /** By what is different, where the run that it came from is open as well. */
  #titleOf(run: OpenRun): string {
    const parent = parentAmong(run, this.#runs, nameOf);
    const { protocol } = nameOf(run);
    const isNamed =
      parent === undefined &&
      !nameOf(run).scenario.startsWith(`${protocol}:`) &&
      this.#runs.some((other) => nameOf(other).protocol !== protocol);
    return `${isNamed ? `${protocol}: ` : ""}${changeOf(nameOf(run), parent && nameOf(parent))}`;
  }

  #tab(run: OpenRun): HTMLElement {
    const { header, result } = run.viewer.run.story;
    const parent = parentAmong(run, this.#runs, nameOf);
    const side = this.#beside?.runs.indexOf(run) ?? -1;
    const isOpen = this.#beside === undefined ? run === this.#front : side >= 0;
    const facts = [`seed ${header.seed}`, ...(result?.mutant === undefined ? [] : [result.mutant])].join(", ");
    const from =
      parent === undefined
        ? undefined
        : h("span", { class: "run-from", title: `Derived from: ${parent.viewer.run.story.header.scenario}` }, "↳");
    return h(
      "div",
      { class: `run-tab${isOpen ? " is-open" : ""}` },
      h(
        "button",
        { type: "button", "aria-current": isOpen && "true", title: header.scenario, click: () => this.#choose(run) },
        from,
        side >= 0 && h("span", { class: `run-side of-${"ab"[side]}` }, "ab"[side]),
        h("strong", {}, this.#titleOf(run)),
        h("span", {}, facts),
      ),
      iconButton("cross", `Close ${header.scenario}, ${facts}`, "", () => this.#close(run)),
    );
  }

  #paperTab(paper: Paper): HTMLElement {
    const isOpen = paper === this.#paper;
    const choose = (): void => {
      this.#turnToPaper(paper);
      this.#options.onShow(paper.address);
    };
    return h(
      "div",
      { class: `run-tab${isOpen ? " is-open" : ""}` },
      h(
        "button",
        { type: "button", "aria-current": isOpen && "true", click: choose },
        h("strong", {}, paper.title),
        h("span", {}, paper.facts),
      ),
      iconButton("cross", `Close ${paper.title}`, "", () => this.#closePaper(paper)),
    );
  }

  #closePaper(paper: Paper): void {
    paper.close();
    this.#papers = this.#papers.filter((one) => one !== paper);
    if (paper !== this.#paper)
      return this.#place((this.#beside?.comparison ?? this.#paper ?? this.#shown!.viewer).element);
    const next = this.#shown ?? this.#papers.at(-1);
    if (next === undefined) return;
    this.show(next.address);
    this.#options.onShow(next.address);
  }

  #close(run: OpenRun): void {
    const left = this.#runs.filter((one) => one !== run);
    const next = left.at(-1);
    const paper = this.#paper ?? (next === undefined ? this.#papers.at(-1) : undefined);
    if (paper !== undefined) {
      run.close();
      this.#runs = left;
      if (run === this.#shown) this.#shown = next;
      this.#turnToPaper(paper);
      return this.#options.onShow(paper.address);
    }
    if (next === undefined) return;
    const isCompared = this.#beside?.runs.includes(run) === true;
    if (this.#beside !== undefined && !isCompared) {
      run.close();
      this.#runs = left;
      return this.#place(this.#beside.comparison.element);
    }
    const other = this.#beside?.runs.find((one) => one !== run);
    this.#leaveComparison();
    run.close();
    this.#runs = left;
    if (run !== this.#shown && !isCompared) return this.#turnTo(this.#shown as OpenRun);
    this.#shown = undefined;
    this.#choose(isCompared && other !== undefined ? other : next);
  }
}

const nameOf = ({ viewer }: OpenRun): { scenario: string; protocol: string; seed: number } => viewer.run.story.header;
