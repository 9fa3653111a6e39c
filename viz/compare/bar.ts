/** Play, steps, and the moment that both runs are at. */
import { h, icon, iconButton, setAttribute, setText } from "../dom.ts";
import { momentText } from "../../sim/text/times.ts";
import type { Session } from "../model/navigation/session.ts";

export interface BarActions {
  step(by: 1 | -1): void;
  /** Goes to the next thing that only one of the runs has, or each has otherwise. */
  difference(by: 1 | -1): void;
}

export class Bar {
  readonly element: HTMLElement;
  readonly #session: Session;
  readonly #play: HTMLButtonElement;
  readonly #back: HTMLButtonElement;
  readonly #forward: HTMLButtonElement;
  readonly #clock = h("span", { class: "compare-clock" });

  constructor(session: Session, { step, difference }: BarActions) {
    this.#session = session;
    this.#play = iconButton("play", "Play", "space", () => session.togglePlaying());
    this.#play.classList.add("play");
    this.#back = iconButton("left", "Previous difference", "N", () => difference(-1));
    this.#forward = iconButton("right", "Next difference", "n", () => difference(1));
    this.element = h(
      "section",
      { class: "compare-bar", "aria-label": "Playback" },
      h(
        "div",
        { class: "transport-steps", role: "group", "aria-label": "Play and step" },
        iconButton("stepBack", "Previous event", "←", () => step(-1)),
        this.#play,
        iconButton("stepForward", "Next event", "→", () => step(1)),
      ),
      this.#clock,
      h(
        "div",
        { class: "jump", role: "group", "aria-label": "Differences" },
        this.#back,
        h("span", { class: "jump-title" }, "Difference"),
        this.#forward,
      ),
      h(
        "div",
        { class: "head-buttons" },
        iconButton("minus", "Zoom out", "−", () => session.zoom(1.6)),
        iconButton("plus", "Zoom in", "+", () => session.zoom(1 / 1.6)),
        iconButton("fit", "Fit the whole run", "0", () => session.setWindow(0, session.axis.length)),
      ),
    );
  }

  update(isAfterOne: boolean, isBeforeOne: boolean): void {
    setText(this.#clock, momentText(this.#session.timeNs));
    this.#back.disabled = !isAfterOne;
    this.#forward.disabled = !isBeforeOne;
    const state = this.#session.playing ? "Pause" : "Play";
    if (this.#play.dataset["state"] === state) return;
    this.#play.dataset["state"] = state;
    setAttribute(this.#play, "aria-label", state);
    this.#play.replaceChildren(icon(this.#session.playing ? "pause" : "play"));
  }
}
