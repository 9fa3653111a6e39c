/**
 * An experiment in the viewer: its controls and progress, above the report that `sweep` would write. A "cell" is one
 * combination of the experiment's settings, and runs once with each seed. The runs start when the page is constructed.
 */
/// <reference types="vite/client" />
import { countOf, formatCount } from "../../sim/text/units.ts";
import { h, setText } from "../dom.ts";
import { save } from "../download.ts";
import { Pool, type Workshop } from "../edit/pool.ts";
import type { Wanted } from "../model/navigation/origin.ts";
import { brand, themeButton } from "../panels/header.ts";
import documentStyle from "../style/document.css?inline";
import { onPointChosen } from "../sweep/points.ts";
import { footer, introduction, sections } from "../sweep/report.ts";
import reportStyle from "../sweep/sweep.css?inline";
import { Runner } from "./runner.ts";
import type { ExperimentPlan, ExperimentSource } from "./wire.ts";

/** The page keeps every outcome in memory. */
const MOST_RUNS = 100_000;
/** The figures so far are shown whenever the number of seeds has grown by this factor. */
const GROWTH = 3;

export interface ExperimentActions {
  readonly workshop: Workshop;
  home(): void;
  saveText(scenario: ExperimentSource["scenario"]): void;
  openRun(run: Wanted): void;
}

export class ExperimentPage {
  readonly element: HTMLElement;
  readonly #actions: ExperimentActions;
  readonly #runner: Runner;
  readonly #closed = new AbortController();
  /** The report has its own style sheet, whose class names overlap with the viewer's. */
  readonly #report = h("div").attachShadow({ mode: "open" });
  readonly #seeds = h("input", { class: "seed", type: "number", min: 1, step: 1, required: true });
  readonly #button = h("button", { type: "button", class: "primary-button", click: () => this.#press() });
  readonly #download = h("button", { type: "button", class: "link", hidden: true }, "Download all runs as CSV");
  readonly #progress = h("progress", { "aria-label": "Finished runs" });
  readonly #count = h("span", { class: "experiment-count" });
  readonly #status = h("p", { class: "experiment-status", role: "status" });
  /** One worker, so that reports arrive in order. */
  readonly #reporter: Pool;
  /** The workers of the runs in progress. Closing this pool cancels them. */
  #running: Pool | undefined;
  /** How many seeds the latest report was asked for. */
  #reported = 0;

  constructor(source: ExperimentSource, planned: ExperimentPlan, reporter: Pool, actions: ExperimentActions) {
    this.#actions = actions;
    this.#reporter = reporter;
    this.#runner = new Runner(source, planned);

    const sheet = new CSSStyleSheet();
    sheet.replaceSync(documentStyle + reportStyle);
    this.#report.adoptedStyleSheets = [sheet];

    const most = Math.max(1, Math.floor(MOST_RUNS / this.#runner.cells));
    Object.assign(this.#seeds, { max: most, value: Math.min(most, planned.sweep.repeat) });
    this.#seeds.addEventListener("keydown", ({ key }) => {
      if (key === "Enter") this.#press();
    });

    const controls = [h("label", {}, "Seeds per cell ", this.#seeds), this.#button, this.#progress, this.#count];
    // The report's commands name this file, which may exist only in the link.
    const click = (): void => actions.saveText({ ...source.scenario, name: "scenario" });
    const file = h("button", { type: "button", class: "link", click }, "Download scenario.yaml");
    this.element = h(
      "div",
      { class: "paper" },
      h("header", { class: "welcome-bar" }, brand(actions.home), themeButton(this.#closed.signal)),
      h(
        "main",
        { class: "experiment" },
        h("h1", {}, planned.title),
        h("div", { class: "experiment-controls" }, ...controls, file, this.#download),
        this.#status,
        this.#report.host,
      ),
    );
    void this.#run();
  }

  close(): void {
    this.#closed.abort();
    this.#running?.close();
    this.#reporter.close();
  }

  /** The one button is Cancel while runs are in progress, and otherwise Run. */
  #press(): void {
    if (this.#running !== undefined) this.#running.close();
    else if (this.#seeds.reportValidity()) void this.#run();
  }

  /** Runs every cell with the number of seeds in the field, and shows interim reports on the way. */
  async #run(): Promise<void> {
    const wanted = this.#seeds.valueAsNumber;
    const pool = new Pool(this.#actions.workshop);
    if (this.#runner.isSearch) return this.#search(pool, wanted);

    const problems: string[] = [];
    const stopWithProblem = ({ message }: Error): void => {
      problems.push(message);
      pool.close();
    };
    this.#setRunning(
      pool,
      `Running ${countOf(this.#runner.cells, "cell")} in this browser. The figures are not final.`,
    );
    const onProgress = (): void => {
      const { seeds, cells, finished } = this.#runner;
      Object.assign(this.#progress, { max: wanted * cells, value: finished });
      setText(this.#count, `${formatCount(this.#progress.value)} of ${countOf(wanted * cells, "run")}`);
      if (seeds < wanted && seeds >= Math.max(1, GROWTH * this.#reported)) this.#show(seeds).catch(stopWithProblem);
    };

    onProgress();
    await this.#runner.run(pool, wanted, onProgress).catch(stopWithProblem);
    pool.close();
    const seeds = Math.min(wanted, this.#runner.seeds);
    if (seeds > 0) await this.#show(seeds).catch(stopWithProblem);

    let ending = seeds < wanted ? "Cancelled." : "Finished.";
    if (problems.length > 0) ending = `Stopped: ${problems[0]}.`;
    const rest = ` Every cell has finished ${formatCount(seeds)} of ${countOf(wanted, "seed")}, and only those count.`;
    this.#setRunning(undefined, seeds < wanted ? ending + rest : ending);
  }

  /** Replaces the rest of `#run` if the experiment searches among designs. It shows one report, at the end. */
  async #search(pool: Pool, seeds: number): Promise<void> {
    this.#setRunning(pool, `Searching ${countOf(this.#runner.cells, "design")} in this browser.`);
    this.#progress.hidden = false;
    const onProgress = (): void => setText(this.#count, countOf(this.#runner.runs, "run"));
    let status: string;
    try {
      const isComplete = await this.#runner.run(pool, seeds, onProgress);
      await this.#show(seeds);
      status = isComplete ? "Finished." : "Cancelled. Press Run to continue.";
    } catch (error) {
      status = `Stopped: ${(error as Error).message}.`;
    }
    pool.close();
    this.#progress.hidden = true;
    this.#setRunning(undefined, status);
  }

  #setRunning(pool: Pool | undefined, status: string): void {
    this.#running = pool;
    this.#seeds.readOnly = pool !== undefined;
    setText(this.#button, pool === undefined ? "Run" : "Cancel");
    setText(this.#status, status);
  }

  /** Renders the report on the first `seeds` seeds of each cell. */
  async #show(seeds: number): Promise<void> {
    this.#reported = seeds;
    const report = await this.#runner.report(this.#reporter, seeds);
    if (report === undefined) return;
    const { page, table } = report;
    const content = h("div", {}, introduction(page), ...sections(page), footer(page));
    onPointChosen(content, page, this.#actions.openRun);
    this.#report.replaceChildren(content);
    this.#download.hidden = false;
    this.#download.onclick = () => save(new Blob([table], { type: "text/csv" }), `${page.title} runs`, "csv");
  }
}
