/** The time bar: play, step, skip, rewind, speed and undo. */
import { formatDuration } from "../../sim/text/units.ts";
import { h, icon, iconButton, setAttribute, setText } from "../dom.ts";
import { pauseAnd } from "./keys.ts";
import { SPEEDS, type Player } from "./player.ts";
import { renderIfChanged, secondsText } from "./render.ts";
import { SKIP_NS } from "./story.ts";
import type { Frame } from "./wire.ts";

const MOST_MARKS = 60;

function speedText(speed: number): string {
  if (speed === 1) return "Real time";
  return speed < 1 ? `${1 / speed}× slower` : `${speed}× faster`;
}

export const button = (label: string, click: () => unknown, kind = ""): HTMLButtonElement =>
  h("button", { type: "button", class: `live-button ${kind}`, click }, label);

/** Builds the bar. Call its `show` with each frame. The marks above the slider are the user's latest actions. */
export function transport(player: Player): { element: HTMLElement; show(frame: Frame): void } {
  const toggle = (): void => player.play(!player.isPlaying);
  const play = h("button", { type: "button", class: "live-play", click: toggle });
  const time = h("span", { class: "live-now" });
  const marks = h("div", { class: "live-marks" });
  const slider = h("input", { type: "range", min: 0, step: "any", "aria-label": "Time", title: "Drag to rewind" });
  slider.addEventListener("input", () => void player.seek(slider.valueAsNumber));

  const options = SPEEDS.map((choice) => h("option", { selected: choice === player.speed }, speedText(choice)));
  const speed = h("select", { class: "live-select", "aria-label": "Speed" }, ...options);
  speed.addEventListener("change", () => (player.speed = SPEEDS[speed.selectedIndex]!));
  const undo = button("Undo", () => player.undo());
  const redo = button("Redo", () => player.redo());
  const next = button("Next step", () => pauseAnd(player, "skip"));
  next.title = "Skip to the next step of the story (n)";

  const element = h(
    "footer",
    { class: "live-transport" },
    play,
    iconButton("stepForward", "Next event", "→", () => pauseAnd(player, "step")),
    time,
    h("div", { class: "live-bar" }, marks, slider),
    button(`Skip ${formatDuration(SKIP_NS)}`, () => player.send({ do: "advance", by: SKIP_NS })),
    next,
    speed,
    undo,
    redo,
    button("Start over", () => player.open({ ...player.recording, actions: [], now: undefined })),
  );

  const show = ({ now, end, actions }: Frame): void => {
    renderIfChanged(play, player.isPlaying, () => [icon(player.isPlaying ? "pause" : "play")]);
    setAttribute(play, "aria-label", player.isPlaying ? "Pause" : "Play");
    setText(time, secondsText(now));
    setAttribute(slider, "max", String(end));
    setAttribute(slider, "aria-valuetext", secondsText(now));
    if (!player.isSeeking) slider.valueAsNumber = now;
    redo.disabled = !player.canRedo;
    undo.disabled = !player.canUndo;
    if (document.activeElement !== speed) speed.selectedIndex = SPEEDS.findIndex((choice) => choice === player.speed);
    const places = actions.slice(-MOST_MARKS).map(({ at }) => ((100 * at) / end).toFixed(1));
    placeMarks(marks, places);
  };
  return { element, show };
}

/** Every mark moves as the session grows, so the elements are reused. */
function placeMarks(marks: HTMLElement, percentages: readonly string[]): void {
  while (marks.children.length > percentages.length) marks.lastElementChild!.remove();
  for (const [at, left] of percentages.entries()) {
    setAttribute(marks.children[at] ?? marks.appendChild(h("i")), "style", `left:${left}%`);
  }
}
