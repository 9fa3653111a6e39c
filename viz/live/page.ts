/**
 * The live page: one to three clusters ("sides"), the story of the session, and the time bar. The `Player` has all the
 * state, and calls `#show` after every change. The URL is kept up to date with the session's recording.
 */
import { h, setAttribute, setText } from "../dom.ts";
import { brand, themeButton, type PageActions } from "../panels/header.ts";
import { Splitter } from "../panes/splitter.ts";
import { scenarioOf } from "../scenarios.ts";
import { fragmentOf, isLive, recordingIn } from "./address.ts";
import { listenForKeys } from "./keys.ts";
import { showLater } from "./later.ts";
import { Menu } from "./menu.ts";
import { protocolPicker } from "./picker.ts";
import { Player } from "./player.ts";
import { reloadNotice } from "./reload.ts";
import { renderIfChanged } from "./render.ts";
import { share } from "./share.ts";
import { SidePanel } from "./side.ts";
import { StoryPanel } from "./story.ts";
import { button, transport } from "./transport.ts";
import { MOST_SIDES, type Frame } from "./wire.ts";
import { sideNames } from "./words.ts";

/** Browsers limit how often a page may change its address. */
const ADDRESS_DELAY_MS = 300;

/** The draggable dividers between panes. */
const SPLITS = {
  story: { name: "live-story", label: "Width of the story", pane: ".live-story", within: "main", edge: "left" },
  state: { name: "live-state", label: "Height of the state", pane: ".live-state-pane", within: "main", edge: "top" },
  width: {
    name: "live-state-width",
    label: "Width of the state",
    pane: ".live-state-pane",
    within: ".live-side",
    edge: "left",
  },
} as const;

export class LivePage {
  readonly element: HTMLElement;
  readonly #player: Player;
  readonly #menu: Menu;
  readonly #story: StoryPanel;
  readonly #transport: ReturnType<typeof transport>;
  readonly #sides = h("div", { class: "live-sides" });
  /** A phone shows one side at a time. */
  readonly #tabs = h("div", { class: "live-tabs" });
  readonly #compare = h("span", { class: "live-compare" });
  readonly #problem = h("div", { class: "live-problem callout is-bad", role: "alert" });
  readonly #key = h("select", { class: "live-select", "aria-label": "Key" });
  readonly #heal = button(
    "Heal the network",
    () => this.#player.send({ do: "act", action: { type: "partition", groups: [] } }),
    "live-heal",
  );
  readonly #endFaults = button(
    "End all faults",
    () => this.#player.send({ do: "act", action: { type: "heal" } }),
    "live-end-faults",
  );
  readonly #later = h("div", { class: "live-later", role: "group", "aria-label": "Later steps" });
  readonly #notice = h("p", { class: "live-notice", role: "status" });
  #panels: readonly SidePanel[] = [];

  constructor(actions: PageActions, closed: AbortSignal) {
    const player = new Player(actions.workshop.startWorker(), actions.workshop.modulesOf);
    this.#player = player;
    this.#menu = new Menu(player, closed);
    this.#story = new StoryPanel(player);
    this.#transport = transport(player);
    this.#story.element.querySelector(".live-steps")?.after(this.#later, this.#endFaults);
    const shareButton: HTMLElement = button(
      "Share",
      () => share(player, this.#menu, shareButton, actions),
      "is-strong",
    );

    this.element = h(
      "div",
      { class: "live is-loading" },
      h(
        "header",
        { class: "live-head" },
        brand(actions.home),
        h("h1", {}, "Live cluster"),
        this.#compare,
        this.#key,
        shareButton,
        themeButton(closed),
      ),
      this.#problem,
      h("p", { class: "live-starting", role: "status" }, "Starting the cluster…"),
      h("main", {}, h("div", { class: "live-clusters" }, this.#tabs, this.#sides, this.#heal), this.#story.element),
      this.#notice,
      this.#transport.element,
      listenForKeys(player, closed),
      this.#menu.element,
      this.#menu.backdrop,
      reloadNotice(player, closed),
    );

    this.#key.addEventListener("change", () => void player.send({ do: "select", key: this.#key.value }));
    player.onChange = () => this.#show();
    closed.addEventListener("abort", () => {
      player.close();
      for (const { stage } of this.#panels) stage.close();
    });
    document.title = "Live cluster · Splitbrain";
    this.#start(closed).catch((error: Error) => player.fail(error.message));
  }

  /** A shared session opens paused, at the moment that it was shared. */
  async #start(closed: AbortSignal): Promise<void> {
    const recording = await recordingIn(location.hash, (id) => scenarioOf(id)?.source);
    const { frame } = await this.#player.open(recording);
    if (frame === undefined) return;

    // `takeover` is the time at which a scenario stops and the user takes control. It is set only if there is a
    // scenario.
    const isContinued = recording.now !== undefined && this.#player.frame?.takeover !== undefined;
    const isFresh = recording.actions.length === 0 && !isContinued;
    if (isFresh && !matchMedia("(prefers-reduced-motion)").matches) this.#player.playToTakeover();

    const writeAddress = async (): Promise<void> => {
      const fragment = await fragmentOf(this.#player.recording);
      if (!closed.aborted && isLive(location.hash)) history.replaceState(null, "", `#${fragment}`);
    };
    let timer: ReturnType<typeof setTimeout> | undefined;
    this.#player.onRecorded = () => {
      clearTimeout(timer);
      timer = setTimeout(writeAddress, ADDRESS_DELAY_MS);
    };
  }

  #show(): void {
    const { frame, problem, setups } = this.#player;
    renderIfChanged(this.#problem, problem, () =>
      problem === undefined
        ? []
        : [
            h("pre", {}, problem),
            frame === undefined && h("a", { class: "live-button", href: "#live" }, "Start a new session"),
          ],
    );
    if (frame === undefined) return;

    setAttribute(this.element, "class", frame.sides.length > 1 ? "live is-comparing" : "live");
    const focused = this.#panels.findIndex(({ element }) => element.contains(document.activeElement));
    const sizes = frame.sides.map(({ nodes }) => nodes.length);
    const wasRebuilt = renderIfChanged(this.#sides, [setups, sizes], () => this.#buildSides(frame));
    if (wasRebuilt) {
      // A rebuild keeps the side that had the focus selected, or else selects the last one.
      this.#select(this.#panels[focused] === undefined ? setups.length - 1 : focused);
      this.#panels[focused]?.element.querySelector("select")?.focus();
      this.#addSplitters();
    }
    for (const [side, panel] of this.#panels.entries()) panel.show(frame.sides[side]!);

    // `groups` has each node's side of the partition, and `cuts` are the single links that are cut.
    this.#heal.hidden = new Set(frame.groups).size < 2 && !frame.sides.some(({ cuts }) => cuts?.length);
    renderIfChanged(this.#key, frame.keys, () => frame.keys.map((key) => h("option", { value: key }, `Key ${key}`)));
    this.#key.hidden = frame.sides.every(({ clients }) => clients.length === 0);
    if (document.activeElement !== this.#key) this.#key.value = frame.key;
    this.#endFaults.hidden = !frame.controls.some(({ hasOtherFault }) => hasOtherFault);

    setText(this.#notice, this.#player.notice ?? "");
    showLater(this.#later, this.#player, frame);
    this.#transport.show(frame);
    // The story measures itself in order to scroll, so a change after it would need a second layout.
    this.#story.show(frame);
  }

  #buildSides({ sides }: Frame): HTMLElement[] {
    const player = this.#player;
    for (const { stage } of this.#panels) stage.close();
    this.#panels = sides.map((_, side) => new SidePanel(player, this.#menu, side));
    this.#compare.replaceChildren(
      sides.length < MOST_SIDES ? protocolPicker(player, sides.length, "Compare with…") : "",
    );
    const tabs = sideNames(sides).map((name, side) => button(name, () => this.#select(side)));
    this.#tabs.replaceChildren(...(sides.length > 1 ? tabs : []));
    return this.#panels.map(({ element }) => element);
  }

  /** Gives a splitter to each pane that has none yet. */
  #addSplitters(): void {
    for (const split of Object.values(SPLITS)) {
      for (const pane of this.element.querySelectorAll(`${split.pane}:not(:has(.of-${split.name}))`)) {
        const splitter = new Splitter(split, pane, this.element);
        splitter.restore();
        splitter.announce();
      }
    }
  }

  #select(chosen: number): void {
    for (const [side, { element }] of this.#panels.entries()) {
      element.classList.toggle("is-selected", side === chosen);
      this.#tabs.children[side]?.setAttribute("aria-pressed", String(side === chosen));
    }
  }
}
