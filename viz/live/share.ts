/** The session as a link, and each side as a scenario. */
import { h, setText } from "../dom.ts";
import type { PageActions } from "../panels/header.ts";
import { fragmentOf } from "./address.ts";
import type { Menu } from "./menu.ts";
import type { Player } from "./player.ts";
import { button } from "./transport.ts";
import type { Exported } from "./wire.ts";
import { sideNames } from "./words.ts";

export async function share(player: Player, menu: Menu, anchor: Element, actions: PageActions): Promise<void> {
  player.play(false);
  const { exported, frame } = await player.send({ do: "export" });
  if (exported === undefined || frame === undefined) return;
  const { href } = new URL(`#${await fragmentOf(player.recording)}`, location.href);
  const link = h("input", { readonly: true, value: href, "aria-label": "Link", focus: () => link.select() });
  const copyLink = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(href);
      setText(copy, "Copied");
    } catch {
      link.focus();
      setText(copy, "Press Ctrl+C");
    }
  };
  const copy = button("Copy link", copyLink, "is-strong");
  const isLocal = ["127.0.0.1", "localhost", ""].includes(location.hostname);
  const scenarios = exported.flatMap((scenario, side) => [
    h("h3", {}, sideNames(frame.sides)[side]),
    ...scenarioParts(scenario, actions),
  ]);
  menu.show("Share this session", anchor, [
    h("div", { class: "live-row" }, link, copy),
    h(
      "p",
      {},
      `The link contains every action.${isLocal ? " It points to this machine, so send others the scenario." : ""}`,
    ),
    ...scenarios,
  ]);
}

function scenarioParts(scenario: Exported, actions: PageActions): HTMLElement[] {
  if (scenario.digest === undefined) {
    return [h("p", {}, "No scenario file repeats this continued run exactly. Use the link.")];
  }
  const digest = h("code", { class: "live-digest" }, scenario.digest);
  return [
    h("p", {}, h("code", {}, "splitbrain run"), " repeats it with the digest ", digest, "."),
    h(
      "div",
      { class: "live-row" },
      button("Download scenario", () => actions.saveText(scenario)),
      button("Open in the replay", () => actions.branch(scenario)),
    ),
  ];
}
