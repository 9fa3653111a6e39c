/** What the nodes show, side by side: their logs, their records, or all their fields. */
import { capitalized } from "../../sim/text/capitalized.ts";
import { h, setText } from "../dom.ts";
import { drawnIn } from "../drawing/drawing.ts";
import { GRAPH_TAB } from "../drawing/graph.ts";
import { CLIENTS_TAB, PARTITIONS_TAB } from "../drawing/partitions.ts";
import { WORKFLOWS_TAB } from "../drawing/workflows.ts";
import { clockTextAt } from "../model/narrative/evidence.ts";
import { isMembership } from "../model/layout/membership.ts";
import { ALERTS_TAB, ANOMALY_TAB, REQUESTS_TAB, TRANSACTIONS_TAB } from "../overviews/data.ts";
import type { Panel, StateView, View } from "../view.ts";
import { AlertTable } from "./tables/alertTable.ts";
import { AnomalyTable } from "./tables/anomalyTable.ts";
import { ClientTable } from "./tables/clientTable.ts";
import { FieldTable } from "./fieldTable.ts";
import { GraphTable, graphTitle } from "./tables/graphTable.ts";
import { ListTable } from "./tables/listTable.ts";
import { LogTable } from "./logTable.ts";
import { MemberMatrix } from "./tables/memberMatrix.ts";
import { PartitionTable } from "./tables/partitionTable.ts";
import { RecordTable } from "./recordTable.ts";
import type { StateTable } from "./stateTable.ts";
import { WorkflowTable } from "./tables/workflowTable.ts";
import { TABLES_TAB } from "../displays/display.ts";
import { displayOf } from "../displays/index.ts";
import { DisplayTables } from "./tables/displayTables.ts";
import { cutRowClipper } from "./fitting.ts";


type Overviews = readonly (readonly [tab: string, create: (view: StateView) => StateTable])[];

/** A tab is offered only if the run has what its table needs. */
const OVERVIEWS: Overviews = [
  [PARTITIONS_TAB, (view) => new PartitionTable(view)],
  [WORKFLOWS_TAB, (view) => new WorkflowTable(view)],
  [GRAPH_TAB, (view) => new GraphTable(view)],
  [TABLES_TAB, (view) => new DisplayTables(view)],
  [CLIENTS_TAB, (view) => new ClientTable(view)],
];

/** With the tabs that need a whole run. */
export function statePanel(view: View): Panel {
  return new StatePanel(view, [
    [ALERTS_TAB, () => new AlertTable(view, view.run.story.result!.alerts!)],
    [ANOMALY_TAB, () => new AnomalyTable(view, view.run.overviews.anomaly!)],
    [REQUESTS_TAB, () => new ListTable(view, "Requests", view.run.overviews.requests!)],
    [TRANSACTIONS_TAB, () => new ListTable(view, "Transactions", view.run.overviews.transactions!)],
  ], false);
}

export class StatePanel implements Panel {
  readonly element: HTMLElement;
  readonly #view: StateView;
  readonly #choice = h("select", { class: "state-choice", "aria-label": "State to show" });
  readonly #body = h("div", { class: "state-body" });
  readonly #clipCutRow = cutRowClipper(this.#body, ".log-scroll, .table-scroll");
  readonly #tables = new Map<string | undefined, StateTable>();
  readonly #note = h("p", { class: "state-note" });
  /** The table of all fields has a row instead. */
  readonly #clocks = h("p", { class: "state-note state-clocks" });
  readonly #overviews: Overviews;

  /** Without `showsNote`, the note about a table is the tooltip of its selector. */
  constructor(view: StateView, more: Overviews = [], showsNote = true) {
    this.#overviews = [...OVERVIEWS, ...more];
    this.#view = view;
    const fields = view.run.story.fields.filter((field) => field.shape !== "scalar");
    const names: (string | undefined)[] = [...fields.filter((field) => field.shape === "log"), ...fields.filter((field) => field.shape === "record")].map((field) => field.name);
    const { overviewTabs } = view.run;
    const { tables } = displayOf(view.run.story.header);
    const title = (tab: string | undefined): string =>
      tab === GRAPH_TAB ? graphTitle(view) : tab === TABLES_TAB ? tables!.title! : tabTitle(tab);
    this.#choice.append(...[...overviewTabs, ...names, undefined].map((tab) => new Option(title(tab), tab ?? "")));
    this.#choice.addEventListener("change", () => view.session.setTab(this.#choice.value || undefined));
    this.element = h("section", { class: "panel state", "aria-label": "Node state" },
      h("div", { class: "panel-head" }, h("h2", {}, "State"), this.#choice),
      this.#clocks,
      this.#body,
      showsNote && this.#note,
    );
  }

  resize(): void {
    this.#table().resize();
  }

  update(): void {
    const { session } = this.#view;
    if (![...this.#choice.options].some(({ value }) => value === (session.tab ?? "")))
      this.#choice.append(new Option(tabTitle(session.tab), session.tab));
    if (this.#choice.value !== (session.tab ?? "")) this.#choice.value = session.tab ?? "";
    const table = this.#table();
    if (this.#body.firstChild !== table.element) {
      this.#body.replaceChildren(table.element);
      table.resize();
    }
    setText(this.#clocks, table instanceof FieldTable ? "" : clocksText(this.#view));
    const note = this.#view.shown?.note ?? "";
    if (note !== this.#note.textContent) {
      setText(this.#note, note);
      this.#choice.title = note;
      table.resize();
    }
    table.update();
    this.#clipCutRow();
  }

  /** A protocol can declare it, which works while the field is still empty. Otherwise the contents decide. */
  #isMembership(field: string): boolean {
    const { run, shown } = this.#view;
    const { replicas } = drawnIn(run.story.header) ?? {};
    if (field === "members" && replicas?.field === field && replicas.value === "status") return true;
    return shown?.open?.field === field && isMembership(shown.open.of.map((one) => (one.type === "record" ? one.record : undefined)), run.nodes);
  }

  #table(): StateTable {
    const field = this.#view.session.tab;
    const known = this.#tables.get(field);
    const overview = this.#overviews.find(([tab]) => tab === field)?.[1];
    if (known === undefined && overview !== undefined) this.#tables.set(field, overview(this.#view));
    if (field !== undefined && !(known instanceof MemberMatrix) && this.#isMembership(field)) this.#tables.set(field, new MemberMatrix(this.#view, field));
    if (this.#tables.has(field)) return this.#tables.get(field) as StateTable;
    const shape = this.#view.run.story.fields.find((each) => each.name === field)?.shape;
    const table = field === undefined ? new FieldTable(this.#view) : shape === "log" ? new LogTable(this.#view, field) : new RecordTable(this.#view, field);
    this.#tables.set(field, table);
    return table;
  }
}

function clocksText({ run, session }: StateView): string {
  const clocks = run.nodes.flatMap((name) => {
    const text = clockTextAt(run.story, session.event, name);
    return text === undefined ? [] : `${name} ${text}`;
  });
  return clocks.length === 0 ? "" : `Clocks: ${clocks.join(", ")}.`;
}

const tabTitle = (tab: string | undefined): string =>
  tab === undefined ? "All fields" : titleOf(tab.replace(/^\((.*)\)$/, "$1"));

/** `matchIndex` as `Match index`. */
export function titleOf(field: string): string {
  const words = field.replace(/([a-z0-9])([A-Z])/g, "$1 $2").toLowerCase();
  return capitalized(words);
}
