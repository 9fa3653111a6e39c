/**
 * The panel beside the live clusters. It shows the challenge, if there is one; the "story", which lists each action
 * and event with what the clients got; and, for several clusters, a summary that compares them.
 *
 * A "side" is one of the compared clusters. A `Frame` is the state of all sides at the current time.
 */
import { h, icon, setAttribute } from "../dom.ts";
import { challengeOf, challenges, type Challenge } from "./challenges.ts";
import { Intro } from "./intro.ts";
import type { Player } from "./player.ts";
import { renderIfChanged, renderList, secondsText } from "./render.ts";
import { markSolved } from "./solved.ts";
import { caveatsOf, sideNames, tallyText, tradeOff, transportNotes } from "./words.ts";
import type { Frame, Outcome, Step } from "./wire.ts";

/** Long enough for a client to time out. */
export const SKIP_NS = 500e6;

const tip = (what: string, rest: string, view = ""): HTMLElement =>
  h("li", { class: view }, h("strong", {}, what), rest);

export class StoryPanel {
  readonly #player: Player;
  readonly #intro: Intro;
  readonly #challenge = h("div", { class: "live-challenge", "aria-live": "polite" });
  readonly #offer = h(
    "li",
    {},
    h("a", { class: "live-button", href: `#challenge=${challenges[0]!.id}` }, "Try a challenge"),
  );
  readonly #tips = h(
    "ul",
    { class: "live-tips" },
    tip("Click a node", " to crash it, or to write or read through its client (c1, c2, …)."),
    tip("Drag a node", " out of the shaded area to partition it, and back to heal.", "of-nodes"),
    tip("Click a message", " to drop or delay it. That is easier while paused.", "of-nodes"),
    tip("Switch to Nodes", " to partition a node, or to drop or delay a message.", "of-boxes"),
    this.#offer,
  );
  readonly #list = h("ol");
  readonly #steps = h(
    "div",
    { class: "live-steps", role: "log", "aria-label": "What happened" },
    this.#list,
    this.#tips,
  );
  readonly #summary = h("div", { class: "live-summary" });
  readonly element = h(
    "section",
    { class: "live-story", "aria-label": "Story" },
    this.#challenge,
    h("h2", {}, "What happened"),
    this.#steps,
    this.#summary,
  );
  /** When the challenge was solved. It stays solved even if a later action breaks its rules. */
  #solvedAt = Infinity;

  constructor(player: Player) {
    this.#player = player;
    this.#intro = new Intro(player);
    this.element.prepend(this.#intro.element);
  }

  show(frame: Frame): void {
    const { sides, steps, actions } = frame;
    const names = sides.length > 1 ? sideNames(sides) : [];
    // The tips are hidden after the user's second action, and in a session that started from a scenario (`takeover`).
    this.#tips.hidden = this.#player.setups[0]?.takeover !== undefined || actions.length > 1;
    this.#offer.hidden = this.#player.challenge !== undefined;
    const isSolvedNow = this.#showChallenge(frame);
    this.#intro.show(frame);

    // A side's `tally` counts its operations. There is nothing to compare until one has ended.
    const isCompared = sides.length > 1 && sides.some(({ tally }) => tally.ended > 0);
    const tallies = isCompared ? sides.map(tallyText) : [];
    const verdict = isCompared ? tradeOff(sides) : undefined;
    const caveats = [...(isCompared ? caveatsOf(sides, this.#player.setups) : []), ...transportNotes(sides)].join(" ");
    const isResized = renderIfChanged(this.#summary, [names, tallies, verdict, caveats], () => [
      ...tallies.map((text, side) => h("p", {}, h("strong", {}, names[side]), `: ${text}`)),
      verdict !== undefined && h("p", { class: "live-verdict" }, verdict),
      caveats !== "" && h("p", { class: "hint" }, caveats),
    ]);

    const hasNews = this.#showSteps(steps, names) || isResized || isSolvedNow;
    // Until the first action, the first tip matters more than the last.
    if (hasNews && (this.#tips.hidden || actions.length > 0)) this.#steps.scrollTop = this.#steps.scrollHeight;
    if (!isSolvedNow) return;
    this.element.scrollTop = 0;
    markSolved(this.#player.challenge!);
  }

  /**
   * Renders the steps, and returns whether to scroll to the end. A new step that is only an event does not scroll the
   * list while the pointer is on it.
   */
  #showSteps(steps: readonly Step[], names: readonly string[]): boolean {
    const items = steps.map((step) => ({ step, names }));
    const added = renderList(this.#list, items, ({ step }) => this.#item(step, names));
    return added.some((item) => !item.classList.contains("is-event") || !this.#steps.matches(":hover"));
  }

  #item({ at, kind, text, side, outcomes = [] }: Step, names: readonly string[]): HTMLElement {
    const click = (): void => void this.#player.seek(at - 1);
    const time = h(
      "button",
      { type: "button", class: "live-when", title: "Rewind to just before this", click },
      secondsText(at),
    );
    const title = h("p", {}, [names[side ?? -1], text].filter(Boolean).join(": "));
    return h(
      "li",
      { class: `is-${kind}` },
      title,
      time,
      ...outcomes.map((outcome, index) => outcomeLine(outcome, names[index])),
    );
  }

  /** Renders the challenge, and returns whether it has just been solved. */
  #showChallenge({ sides, actions, now }: Frame): boolean {
    const challenge = challengeOf(this.#player.challenge);
    const applied = actions.filter(({ at }) => at <= now);
    // Check again while it is unsolved, and after a rewind to before the solution or to before any action.
    if (now < this.#solvedAt || applied.length === 0) {
      this.#solvedAt = challenge?.isSolved(sides[0]!, applied) ? now : Infinity;
    }
    const isSolved = now >= this.#solvedAt;

    setAttribute(this.#challenge, "class", isSolved ? "live-challenge is-solved" : "live-challenge");
    const remaining = challenge?.remaining?.(sides[0]!);
    const build = () => {
      if (challenge === undefined) return [];
      return isSolved ? this.#solved(challenge) : taskOf(challenge, remaining);
    };
    return renderIfChanged(this.#challenge, [challenge?.id, isSolved, sides.length, remaining], build) && isSolved;
  }

  /** The lesson of a solved challenge. `contrast` is a design that the same actions do not break. */
  #solved(challenge: Challenge): HTMLElement[] {
    const { title, lesson, contrast } = challenge;
    const player = this.#player;
    const next = challenges[challenges.indexOf(challenge) + 1];
    const click = async (): Promise<void> => {
      await player.setSide(1, contrast!.setup);
      await player.send({ do: "advance", by: SKIP_NS });
    };

    const compare =
      contrast &&
      player.setups.length === 1 &&
      h("button", { type: "button", class: "live-button is-strong", click }, `Try the same on ${contrast.name}`);
    const onward = h(
      "a",
      { class: "live-button", href: next ? `#challenge=${next.id}` : "#live=raft" },
      next ? "Next challenge" : "Free play",
    );
    return [
      h("h2", {}, icon("check"), `Solved: ${title}`),
      h("p", {}, lesson),
      h("div", { class: "live-row" }, compare, onward),
    ];
  }
}

function taskOf(challenge: Challenge, remaining: string | undefined): HTMLElement[] {
  return [
    h("h2", {}, `Challenge ${challenges.indexOf(challenge) + 1}: ${challenge.title}`),
    h("p", {}, challenge.task, remaining && h("strong", {}, ` ${remaining}`)),
    h("details", {}, h("summary", {}, "Hint"), h("p", {}, challenge.hint)),
  ];
}

function outcomeLine({ state, text, why }: Outcome, side: string | undefined): HTMLElement {
  const result = h("span", { class: `live-result is-${state}` }, text);
  return h("div", { class: "live-outcome" }, side && h("b", {}, `${side} `), result, why && ` ${why}`);
}
