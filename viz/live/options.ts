/** The form that changes one side's size and options. The session's actions are then repeated on it. */
import { h } from "../dom.ts";
import type { Menu } from "./menu.ts";
import type { Player } from "./player.ts";
import type { OptionView } from "./wire.ts";

type Values = { [name: string]: unknown };

export function showOptions(player: Player, menu: Menu, side: number, anchor: Element): void {
  const setup = { ...player.setups[side]! };
  const options: Values = { ...Object(setup["options"]) };
  const sideOptions = player.options[side]!;
  const { size } = sideOptions;
  const general = [
    ...(size === undefined ? [] : [{ name: "nodes", summary: "The number of nodes.", usual: String(size) }]),
    { name: "seed", summary: "The seed for all randomness.", usual: "1" },
  ];
  const submit = (event: Event): void => {
    event.preventDefault();
    menu.element.close();
    void player.setSide(side, { ...setup, options });
  };
  const fields = [
    ...general.map((option) => field(option, setup)),
    // `own` lists the options that the protocol itself declares. They go into `options`, and the general ones into
    // the setup.
    ...sideOptions.own.map((option) => field(option, options)),
  ];
  const apply = h("button", { class: "live-button is-strong" }, "Apply, and repeat my actions");
  menu.show(`Options of ${setup.protocol}`, anchor, [
    h("form", { class: "live-options", submit }, h("div", {}, ...fields), apply),
  ]);
}

/** One labelled control, which writes into `values` as it is edited. Left empty, the default (`usual`) applies. */
function field({ name, summary, usual, choices }: OptionView, values: Values): HTMLElement {
  const value = typeof values[name] === "string" ? values[name] : (JSON.stringify(values[name]) ?? "");
  const listed = choices
    ?.filter((choice) => choice !== usual)
    .map((choice) => h("option", { selected: choice === value }, choice));
  const control =
    listed === undefined
      ? h("input", { value, placeholder: usual })
      : h("select", { class: "live-select" }, h("option", { value: "" }, usual), ...listed);
  control.addEventListener("input", () => {
    if (control.value.trim() === "") delete values[name];
    else values[name] = valueOf(control.value.trim());
  });
  return h("label", { title: summary }, name, control);
}

/** `3` is a number and `true` a boolean, as in a scenario. `20ms` stays text. */
function valueOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
