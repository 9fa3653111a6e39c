/** What client programs show: a row for each client, with its fields. */
import { h } from "../../dom.ts";
import { inWords } from "../../drawing/fields.ts";
import { isViolatedAt } from "../../model/narrative/evidence.ts";
import type { FieldShown } from "../../model/wire.ts";
import type { StateView } from "../../view.ts";
import type { StateTable } from "../stateTable.ts";
import { plainText } from "../../model/layout/plainText.ts";

const NOTE = "A client that is down shows its last state.";

export class ClientTable implements StateTable {
  readonly element: HTMLElement;
  readonly #view: StateView;
  readonly #body = h("tbody");
  #rendered: unknown;

  constructor(view: StateView) {
    this.#view = view;
    this.element = h(
      "div",
      { class: "record-table client-table" },
      h(
        "div",
        { class: "table-scroll", tabindex: 0, role: "group", "aria-label": "Clients" },
        h("table", {}, this.#body),
      ),
      h("div", { class: "log-foot" }, h("p", { class: "table-note" }, NOTE)),
    );
  }

  resize(): void {}

  update(): void {
    const { shown, run, session } = this.#view;
    if (shown?.clients === undefined || shown === this.#rendered) return;
    this.#rendered = shown;
    const fieldOf = (client: string, { name, value, since }: FieldShown): HTMLElement => {
      const element = h("span", { class: since === shown.event ? "is-changed" : "" });
      element.append(h("i", {}, inWords(name)), ` ${plainText(value, name)}`);
      element.toggleAttribute("data-violated", isViolatedAt(run.story, session.event, client, name));
      return element;
    };
    const rows = shown.clients.flatMap((fields, client) => {
      const name = run.story.header.clients[client]!;
      const cell = h("td", {}, ...fields.map((field) => fieldOf(name, field)));
      return fields.length === 0 ? [] : [h("tr", {}, h("th", { scope: "row" }, name), cell)];
    });
    this.#body.replaceChildren(...rows);
  }
}
