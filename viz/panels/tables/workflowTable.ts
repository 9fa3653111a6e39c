/** Workflows, each as a row of its steps with their attempts, timers and compensations. */
import { countOf, formatDuration } from "../../../sim/text/units.ts";
import { h } from "../../dom.ts";
import type { StepCell, WorkflowRow } from "../../drawing/workflows.ts";
import type { StateView } from "../../view.ts";
import type { StateTable } from "../stateTable.ts";

const NOTE = "Failed and retried workflows come first.";

export class WorkflowTable implements StateTable {
  readonly element = h("div", { class: "record-table workflow-table" });
  readonly #scroll = h("div", { class: "table-scroll", tabindex: 0, role: "group", "aria-label": "Workflows" });
  readonly #note = h("p", { class: "table-note" }, NOTE);
  readonly #view: StateView;
  #rendered = "";

  constructor(view: StateView) {
    this.#view = view;
    this.element.append(this.#scroll, h("div", { class: "log-foot" }, this.#note));
  }

  resize(): void {}

  update(): void {
    const overview = this.#view.shown?.workflows;
    const contents = JSON.stringify(overview);
    if (overview === undefined || contents === this.#rendered) return;
    this.#rendered = contents;
    const { rows, omitted } = overview;
    this.#note.textContent = omitted === 0 ? NOTE : `${NOTE} ${countOf(omitted, "other workflow")} not shown.`;
    const empty = h("p", { class: "table-note" }, "No workflows yet.");
    this.#scroll.replaceChildren(rows.length === 0 ? empty : h("ul", {}, ...rows.map(rowElement)));
  }
}

function rowElement({ name, status, reason, steps }: WorkflowRow): HTMLElement {
  let style = "is-failed";
  if (status === "completed") style = "is-done";
  else if (status === "running") style = "";

  return h(
    "li",
    {},
    h("span", { class: "workflow-name" }, h("b", {}, name), h("span", { class: style }, status)),
    h(
      "span",
      { class: "workflow-steps" },
      ...steps.map(stepElement),
      status === "stuck" && reason !== undefined ? h("span", { class: "workflow-reason" }, reason) : undefined,
    ),
  );
}

function detailOf({ kind, status, attempts, reason, durationNs = 0 }: StepCell): string {
  if (kind === "signal") return "signal received";
  if (kind === "timer") return `timer ${formatDuration(durationNs)}, ${status === "done" ? "fired" : status}`;
  if (status === "waiting") return "waiting for a worker";
  const why = attempts > 1 && reason !== undefined ? `, retried after: ${reason}` : "";
  if (status === "running") return `attempt ${attempts} running${why}`;
  if (status === "done") return attempts === 1 ? "done" : `done at attempt ${attempts}${why}`;
  return `${status} after ${countOf(attempts, "attempt")}${reason === undefined ? "" : `: ${reason}`}`;
}

function stepElement(step: StepCell): HTMLElement {
  const name = step.kind === "compensation" ? step.name.replace("undo-", "undo ") : step.name;
  return h(
    "span",
    { class: `workflow-step is-${step.status} is-${step.kind}` },
    h("b", {}, name),
    h("span", {}, detailOf(step)),
  );
}
