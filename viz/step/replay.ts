/**
 * Explains one step of a replay, which is what a node's handler did at one event. `StepSection` shows it in the
 * inspector, and `openStep` in a dialog, with the changes to the state and the handler's source.
 *
 * A trace does not have all of that, so the worker reruns the scenario up to the event (see worker/step.ts). Its answer
 * is the explained step, one of the `PROBLEMS`, or undefined if there is no handler.
 */
import { h, iconButton } from "../dom.ts";
import type { Details } from "../model/wire.ts";
import type { View } from "../view.ts";
import { fieldsOf, sentenceLine, stepParts } from "./section.ts";
import { servedModules } from "./served.ts";
import type { StepAnswer } from "./wire.ts";

/** The kinds of event that call a handler, and those that a handler causes. */
const INPUTS = ["deliver", "timer", "boot", "synced", "disconnect", "diskError", "invoke"];
const EFFECTS = ["send", "persist", "write", "emit", "crash"];

const PROBLEMS = {
  pending: "Rerunning the scenario to explain this step…",
  diverged: "This step cannot be explained, because a rerun with the present code differs from the trace.",
  "too-far": "Only the first million events are explained.",
};

export class StepSection {
  readonly element = h("section", { class: "handler" });
  readonly #view: View;
  readonly #showsSource: boolean;
  /** The details of the event that is shown, or is being fetched. */
  #details: Details | undefined;

  /** With `showsSource`, it has the changes and the source too. Otherwise it has a sentence, and a link to the dialog. */
  constructor(view: View, showsSource = false) {
    this.#view = view;
    this.#showsSource = showsSource;
    if (showsSource) this.element.tabIndex = 0;
  }

  /** Explaining a step takes a rerun, so it waits until the replay is paused and `panel` is visible. */
  update(panel: HTMLElement): void {
    const { session, details } = this.#view;
    const isTabOpen = panel.closest(".tab-page:not(.is-closed)") !== null;
    const isReplacedByNode = session.selectedNode !== undefined && !this.#showsSource;
    const isWanted = isTabOpen && !session.playing && !isReplacedByNode;

    const wanted = isWanted ? details : undefined;
    if (wanted === this.#details) return;

    this.#details = wanted;
    this.element.replaceChildren();
    if (wanted !== undefined) void this.#load(wanted);
  }

  async #load(details: Details): Promise<void> {
    const target = eventToExplain(details);
    if (target === undefined) return this.element.replaceChildren(this.#noHandlerNotice());

    // The reader may move to another event while the worker is busy.
    const isStillWanted = (): boolean => details === this.#details;
    const answer = await askStep(this.#view, target.event, this.#showsSource, () => {
      if (isStillWanted()) this.element.replaceChildren(hint(PROBLEMS.pending));
      return isStillWanted();
    });
    if (isStillWanted()) this.element.replaceChildren(...this.#render(answer, target, details));
  }

  #render(answer: StepAnswer, target: EventToExplain, details: Details): (HTMLElement | string)[] {
    if (answer === undefined) return [this.#noHandlerNotice()];
    if (typeof answer === "string") return [hint(PROBLEMS[answer])];
    if (this.#showsSource) return stepParts(answer, messageContents(details));

    const header = h("header", {}, h("h3", {}, target.title), openStepButton(this.#view, details.event.id));
    return [header, sentenceLine(answer)];
  }

  #noHandlerNotice(): HTMLElement | string {
    return this.#showsSource ? hint("This page has no handler for this event.") : "";
  }
}

export function openStepButton(view: View, event: number): HTMLElement {
  const click = (): void => void openStep(view, event);
  return h("button", { type: "button", class: "link", "aria-haspopup": "dialog", click }, "Changes and source");
}

/** Pauses the replay, and opens the dialog for an event. */
export async function openStep(view: View, event: number): Promise<void> {
  view.session.playing = false;
  const details = await view.link.details(event);
  if (details === undefined) return;

  const attributes = { class: "handler", tabindex: 0, "aria-label": "Details of the step" };
  const body = h("section", attributes, hint(PROBLEMS.pending));
  const dialog = showDialog(view, details.sentence, body);

  const target = eventToExplain(details);
  const answer = target && (await askStep(view, target.event, true, () => dialog.open));
  const contents = messageContents(details);
  if (typeof answer === "object") {
    body.replaceChildren(h("h3", {}, target!.title), ...stepParts(answer, contents));
  } else {
    const problem = answer === undefined ? "This page has no handler for it." : PROBLEMS[answer];
    body.replaceChildren(hint(problem), ...fieldsOf(contents, true));
  }
}

/** Asks the worker until its rerun has reached the event, or `keepsWaiting` returns false. */
export async function askStep(
  { link, run }: View,
  event: number,
  hasSource: boolean,
  keepsWaiting: () => boolean,
): Promise<StepAnswer> {
  for (;;) {
    const answer = await link.step(event, hasSource, servedModules(run.story.header.source));
    if (answer !== "pending" || !keepsWaiting()) return answer;
  }
}

function showDialog(view: View, title: string, body: HTMLElement): HTMLDialogElement {
  const close = (): void => dialog.close();
  const header = h("header", {}, h("h2", {}, title), iconButton("cross", "Close", "Esc", close));
  const dialog = h("dialog", { class: "handler-dialog", "aria-label": title }, header, body);

  dialog.addEventListener("click", ({ target }) => {
    const isOnBackdrop = target === dialog;
    if (isOnBackdrop) close();
  });
  dialog.addEventListener("close", () => dialog.remove());
  // The replay's shortcuts must not act behind it.
  dialog.addEventListener("keydown", (key) => key.stopPropagation());
  view.closed.addEventListener("abort", close);

  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}

interface EventToExplain {
  readonly title: string;
  readonly event: number;
}

/** Only an input has a handler. A message is explained by its arrival, and any other effect by its cause. */
function eventToExplain({ event, counterpart, cause }: Details): EventToExplain | undefined {
  if (INPUTS.includes(event.kind)) return { title: "This step", event: event.id };
  if (counterpart?.kind === "deliver") return { title: "On arrival", event: counterpart.event };

  const isEffectOfHandler = EFFECTS.includes(event.kind) && cause !== undefined && INPUTS.includes(cause.kind);
  return isEffectOfHandler ? { title: "The step that caused it", event: cause.event } : undefined;
}

/** Undefined if the event is not about a message. */
function messageContents({ event, contents }: Details): Details["contents"] | undefined {
  return event.message < 0 ? undefined : contents;
}

const hint = (text: string): HTMLElement => h("p", { class: "hint" }, text);
