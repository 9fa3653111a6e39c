/** Play, step, speed, and where we are. */
import { momentText } from "../../sim/text/times.ts";
import { formatCount } from "../../sim/text/units.ts";
import { h, icon, iconButton, setAttribute, setText } from "../dom.ts";
import type { Panel, View } from "../view.ts";
import { whatIfMenu, type WhatIfActions } from "./what-if/whatIf.ts";
import { menu } from "./menu.ts";

/** `viewControls`: the contents of the menu View. */
export function transportPanel(view: View, actions: WhatIfActions, plot: HTMLElement, viewControls: HTMLElement): Panel {
  const { session, run } = view;
  const show = (target: number): void => session.showEvent(target);
  const play = iconButton("play", "Play", "space", () => session.togglePlaying());
  play.classList.add("play");
  const clock = { millis: h("span"), micros: h("span", { class: "clock-micros" }) };
  const speed = speedGroup(view);
  const scrub = h("input", { type: "range", class: "scrub", min: 0, max: run.count - 1, step: 1, "aria-label": "Current event", input: () => show(Number(scrub.value)) });
  const whatIf = whatIfMenu(view, actions);
  const dropdown = (name: string, title: string, label: string | Node, ...items: HTMLElement[]): HTMLElement =>
    menu({ class: `text-button of-${name}`, title }, [h("span", {}, label), icon("down")], items, view.closed);
  const pace = h("span");
  const element = h("section", { class: "transport", "aria-label": "Playback" },
    h("div", { class: "transport-steps", role: "group", "aria-label": "Play and step" },
      iconButton("left", "Previous step", "k", () => session.nextStep(-1)),
      play,
      iconButton("right", "Next step", "j", () => session.nextStep(1)),
    ),
    h("div", { class: "clock" }, clock.millis, clock.micros),
    dropdown("speed", "Speed", pace, speed.element),
    scrub, plot,
    h("div", { class: "transport-view" },
      iconButton("minus", "Zoom out", "−", () => session.zoom(2)),
      iconButton("plus", "Zoom in", "+", () => session.zoom(1 / 2)),
      dropdown("view", "Axis, messages, legend and Save SVG", "View", viewControls),
    ),
    // What if reruns the scenario, which cannot reproduce a run on real processes.
    view.run.story.header.host === "real" ? undefined : whatIf.element,
  );

  return {
    element,
    update() {
      // The microseconds and the unit are fainter.
      const now = momentText(session.timeNs);
      setText(clock.millis, now.slice(0, -"000s".length));
      setText(clock.micros, now.slice(-"000s".length));
      setText(pace, session.isStory ? "Story" : `${speedText(session.speed)}/s`);
      if (scrub !== document.activeElement || Number(scrub.value) !== session.event) scrub.value = String(session.event);
      setAttribute(scrub, "aria-valuetext", `event ${session.event}`);
      updatePlay(play, session.playing);
      for (const each of [speed, whatIf]) each.update();
    },
  };
}

export function eventStepper({ session, run }: View): Panel {
  const number = h("span", { class: "event-number" });
  return {
    element: h("div", { class: "event-stepper" },
      iconButton("stepBack", "Previous event", "←", () => session.step(-1)),
      iconButton("stepForward", "Next event", "→", () => session.step(1)),
      number,
    ),
    update: () => setText(number, `event ${formatCount(session.event)} of ${formatCount(run.count - 1)}`),
  };
}

function updatePlay(play: HTMLElement, isPlaying: boolean): void {
  setAttribute(play, "aria-label", isPlaying ? "Pause" : "Play");
  play.classList.toggle("is-playing", isPlaying);
  if (play.dataset["state"] === String(isPlaying)) return;
  play.dataset["state"] = String(isPlaying);
  play.replaceChildren(icon(isPlaying ? "pause" : "play"));
}

function speedGroup({ session }: View): Panel {
  const [virtual, per] = [h("strong"), h("span")];
  const output = h("output", { class: "speed-value", "aria-label": "Speed" }, virtual, per);
  const story = h("button", { type: "button", class: "story-button", title: "Slow down for important events and fast-forward through the rest", click: () => session.setStory(!session.isStory) }, "Story");
  story.hidden = !session.tale.isWorthTelling;
  return {
    element: h("div", { class: "transport-speed", role: "group", "aria-label": "Speed" },
      story,
      iconButton("minus", "Slower", "<", () => session.faster(-1)),
      output,
      iconButton("plus", "Faster", ">", () => session.faster(1)),
    ),
    update() {
      setText(virtual, session.isStory ? "auto" : speedText(session.speed));
      setText(per, session.isStory ? "speed" : "per second");
      output.title = session.isStory ? "Story mode sets the speed. Use − or + for a constant speed" : `Plays ${speedText(session.speed)} of virtual time per second`;
      output.classList.toggle("is-off", session.isStory);
      setAttribute(story, "aria-pressed", String(session.isStory));
    },
  };
}

/** Virtual time that passes in a second: `2 ms`. */
function speedText(speed: number): string {
  if (speed >= 1) return `${speed} s`;
  return speed >= 0.001 ? `${Number((speed * 1000).toPrecision(3))} ms` : `${Number((speed * 1e6).toPrecision(3))} µs`;
}
