/**
 * For a run that failed, on request: the probability of the failure when the run is reseeded at each point in time.
 * `Chances` runs that search. Its `found` has the measurements so far, and `failed.turns` has the events that may have
 * decided the failure.
 */
import { decidedIn, decisionIn, shareOf } from "../../../sim/explain/chances.ts";
import { countOf, formatCount, formatDuration, formatRatio } from "../../../sim/text/units.ts";
import type { Told } from "../../../sim/explain/way.ts";
import { h, iconButton, setText } from "../../dom.ts";
import { Chances } from "../../edit/chances.ts";
import type { Workshop } from "../../edit/pool.ts";
import type { Run } from "../../model/run.ts";
import type { Panel, View } from "../../view.ts";
import { ProbabilityChart } from "./probabilityChart.ts";

export class ProbabilityPanel implements Panel {
  readonly element: HTMLElement;
  readonly #view: View;
  readonly #chances: Chances;
  readonly #chart = new ProbabilityChart((timeNs) => this.#goToTime(timeNs));
  readonly #curve = h(
    "div",
    { class: "chance-curve", hidden: true },
    h("h2", {}, "Failure probability when reseeded at time t"),
    this.#chart.element,
  );
  readonly #status = h("p", { class: "chance-told", role: "status" });
  readonly #stop = iconButton("cross", "Stop", "", () => this.#chances.stop());
  readonly #start = h(
    "button",
    {
      type: "button",
      class: "link",
      title: "Rerun from earlier points in time with different seeds",
      click: () => this.#begin(),
    },
    "When did the failure become inevitable?",
  );
  readonly #show = h(
    "button",
    { type: "button", class: "link", hidden: true, click: () => this.#goToDecision() },
    "Go to this event",
  );

  constructor(view: View, shop: Workshop) {
    this.#view = view;
    const { link, run, session } = view;
    const asked = { scenario: () => link.changed(undefined), digest: run.story.digest };
    this.#chances = new Chances(asked, shop, () => session.onChange());
    this.#stop.hidden = true;
    this.element = h(
      "section",
      { class: "chances", "aria-label": "Failure probability", hidden: !hasFailed(run) },
      this.#curve,
      h("div", { class: "chance-foot" }, this.#status, this.#show, this.#start, this.#stop),
    );
    view.closed.addEventListener("abort", () => this.#chances.stop(), { once: true });
  }

  #begin(): void {
    this.#curve.hidden = false;
    this.resize();
    void this.#chances.goOn();
  }

  #goToTime(timeNs: number): void {
    const { session } = this.#view;
    session.playing = false;
    session.goToTime(timeNs);
    session.keepInView();
  }

  #goToDecision(): void {
    if (this.#decision !== undefined) this.#view.find.goTo(this.#decision.event);
  }

  /** The event after which the probability rises most, as far as it is known. */
  get #decision(): Told | undefined {
    const { failed, found } = this.#chances;
    return failed && found.length > 1 ? decisionIn(found, failed.turns)?.turn : undefined;
  }

  resize(): void {
    if (!this.#curve.hidden) this.#chart.resize(this.#curve.clientWidth);
  }

  update(): void {
    if (this.#curve.hidden) return;
    const chances = this.#chances;
    const { session, run } = this.#view;
    const points = chances.found.map((chance) => `${formatRatio(shareOf(chance))} at ${formatDuration(chance.fromNs)}`);
    this.#chart.update(chances.found, session.timeNs, run.endNs, `Failure probability: ${points.join(", ")}`);
    this.#stop.hidden = !chances.isRunning;
    this.#start.hidden = chances.isRunning || chances.isWhole || chances.problem !== undefined;
    setText(this.#start, "Continue");
    this.#show.hidden = this.#decision === undefined;
    this.#status.setAttribute("aria-busy", String(chances.isRunning));
    setText(this.#status, statusOf(chances));
  }
}

/** A truncated run has no result, so there is no failure to look for. */
const hasFailed = ({ story: { result, troubles } }: Run): boolean =>
  result !== undefined &&
  (troubles.length > 0 || result.verdict === "fail" || (result.metrics["writes.lost"] ?? 0) > 0);

function statusOf({ failed, found, done, most, isRunning, problem }: Chances): string {
  if (problem !== undefined) return problem;
  const progress = isRunning ? `${formatCount(done)} of at most ${countOf(most, "reseeded run")}… ` : "";
  return `${progress}${found.length > 1 ? (decidedIn(found, failed?.turns) ?? "") : ""}`;
}
