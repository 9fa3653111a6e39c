/**
 * The heading above the selection: a title for the selected step, operation or event, and a detail that says what led
 * to it. The detail comes from the selection's mechanism (the messages that caused it) or from its spread (how a write
 * reached the replicas).
 *
 * A step is one line of the run's summary. A step that sums up a period has an `example`: one event that represents
 * it. A mechanism's `handler` is the event of a handler call, which a rerun can describe in a sentence.
 */
import type { Mechanism } from "../../sim/explain/figure/mechanism/model.ts";
import { mechanismText, operationText } from "../../sim/explain/figure/mechanism/words.ts";
import { mayBeStaler } from "../../sim/explain/figure/why.ts";
import { followedText, hasOwnTitle, missText, spreadDetail, spreadTitle } from "../../sim/explain/spread/words.ts";
import { capitalized } from "../../sim/text/capitalized.ts";
import { formatInstant } from "../../sim/text/times.ts";
import { h, setText } from "../dom.ts";
import { figureIn } from "../panels/plot/outline.ts";
import { askStep } from "../step/replay.ts";
import type { Panel, View } from "../view.ts";

type Heading = [title: string, detail: string];
type RunView = Pick<View, "session" | "run">;
type HandlerSentence = (handler: number) => string;

/** A shorter clause is only a label, such as a fault's name. */
const MIN_CLAUSE = 24;

/** Breaks a text for display, at its first punctuation outside brackets. The rest begins with that punctuation. */
export function firstClause(text: string): [clause: string, rest: string] {
  let depth = 0;
  for (const { 0: mark, index } of text.matchAll(/[([{)\]}]|[:;.] /g)) {
    // A match of one character is a bracket. The others are punctuation with its following space.
    if (mark.length === 1) depth += "([{".includes(mark) ? 1 : -1;
    else if (depth === 0 && index >= MIN_CLAUSE) return [text.slice(0, index), text.slice(index)];
  }
  return [text, ""];
}

/** Capitalizes a text, unless it begins with one of `names` or with an identifier such as `n1`. */
export function capital(text: string, names: readonly string[]): string {
  const startsWithName = /^[a-z]+[^a-z ]/.test(text) || names.includes(text.split(" ")[0]!);
  return startsWithName ? text : capitalized(text);
}

const sentencesOf = (text: string): string[] => text.split(/(?<=\.) /).filter(Boolean);

/** Whether the step's text already says how its operation ended. Any error but a timeout has more to add. */
function isOutcomeInStep({ operations: [operation], event, example }: Mechanism): boolean {
  if (example !== undefined || operation === undefined) return false;
  if (operation.error === "timeout") return operation.endEvent === event;
  return operation.fate === "served" && !operation.error;
}

/** Returns a cached lookup of each handler's sentence. A sentence is empty until a rerun has reached its handler. */
function handlerSentences(view: View): HandlerSentence {
  const sentences = new Map<number, string>();
  return (handler) => {
    if (!sentences.has(handler)) {
      sentences.set(handler, "");
      view.session.mechanisms.pending += 1;
      view.session.onChange();
      void askStep(view, handler, false, () => view.session.mechanism?.handler === handler).then((step) => {
        if (step === "pending") sentences.delete(handler);
        else if (typeof step === "object") sentences.set(handler, step.isDeclared ? step.sentence : "");
        view.session.mechanisms.pending -= 1;
        view.session.onChange();
      });
    }
    return sentences.get(handler)!;
  };
}

/**
 * The heading of a mechanism that has a spread. `words` is the step's own text, or undefined for an operation that was
 * selected by itself.
 */
function spreadHeading(mechanism: Mechanism, words: string | undefined, run: View["run"]): Heading {
  const { nodes } = run;
  const spread = mechanism.spread!;
  const title = capital(spreadTitle(spread), [...nodes, spread.write.key]);
  // The spread of a write or a divergence replaces the step's title. That of a stale read or a catch-up keeps it.
  if (hasOwnTitle(spread)) return [title, spreadDetail(spread)];

  const detail = followedText(spread);
  const [operation] = mechanism.operations;
  // Such as "c1's read k1 → 3, from n2, misses k1 = 4, …". Undefined if the spread is not about a read.
  const staleReadText = missText(spread, operation);
  if (words === undefined && staleReadText !== undefined) return [staleReadText, detail];

  const firstSentence = (words ?? "").split(/\.(?: |$)/)[0]!;
  if (spread.query.type === "catchUp") return [`At ${formatInstant(spread.query.untilNs)}, ${firstSentence}`, detail];

  const stepTitle = capital(firstSentence, nodes);
  if (staleReadText === undefined) return [stepTitle, detail];
  if (mechanism.example === undefined) return [stepTitle, `${staleReadText}. ${detail}`];

  // The step sums up a period, and this read is its example. Where ages are only lower bounds, another may be staler.
  const isStalest = operation!.stale?.missed !== undefined && !mayBeStaler(figureIn(run));
  return [stepTitle, `${isStalest ? "The stalest" : "For example"}: ${staleReadText}. ${detail}`];
}

/** What led to the selection. With `hasOutcome`, it begins with how the operation ended. */
function causesText(mechanism: Mechanism, hasOutcome: boolean, handlerSentence: HandlerSentence): string {
  const { cause, operations, handler, isLostElection, example, event } = mechanism;
  const text = mechanismText(mechanism, hasOutcome);
  if (handler === undefined) return text;

  // The handler's sentence goes last if it ran after the selected event of a lost election.
  const isHandlerLater = isLostElection && handler > (example ?? event);
  if (isHandlerLater) return `${text} ${handlerSentence(handler)}`.trim();
  if (cause !== undefined || operations.length > 0) return text;
  return `${handlerSentence(handler)} ${text}`.trim();
}

/** When the outage starts, if that is the selected step or the one that Play has reached. */
function outageStepNs({ session, run }: RunView): number | undefined {
  const step = run.story.summary?.steps[session.playedStep ?? session.currentStep];
  if (step?.kind !== "harm") return undefined;
  return figureIn(run)?.outages.find(({ fromNs }) => fromNs === step.timeNs)?.fromNs;
}

/** The title and the detail for the current selection. `words` is the text of the step, or else of the event. */
export function headingOf(view: RunView, words: string, handlerSentence: HandlerSentence): Heading {
  const { session, run } = view;
  const { mechanism, playing, event, caption } = session;
  const isStep = caption !== undefined;

  // While paused, a mechanism describes the selection only at its own event or at its example.
  const isCurrent = mechanism !== undefined && (playing || mechanism.event === event || mechanism.example === event);
  if (isCurrent && mechanism.spread) {
    const isOperation = !isStep || session.operation !== undefined;
    const isReadWithoutStep = isOperation && mechanism.spread.query.type === "read";
    return spreadHeading(mechanism, isReadWithoutStep ? undefined : words, run);
  }

  // A step's first clause is the title, and the rest begins the detail. An event's sentence is all title.
  // `rest` starts with a punctuation mark and a space, which `slice(2)` drops.
  const [clause, rest] = isStep ? firstClause(words) : [words, ""];
  const title = capital(clause, run.nodes);
  const restOfStep = rest === "" ? "" : `${capital(rest.slice(2), run.nodes)}.`;
  if (!isCurrent) return [title, restOfStep];

  // The headline and the list of steps already give the outage's length. So the title names the example operation,
  // which the diagram shows.
  const hasExample = mechanism.example !== undefined;
  const exampleText = hasExample ? operationText(mechanism) : undefined;
  const outageNs = outageStepNs(view);
  if (isStep && exampleText !== undefined && outageNs !== undefined) {
    const isEarlier = mechanism.operations[0]!.sentNs < outageNs;
    const sentWhen = isEarlier ? "before the outage" : "during the outage";
    const detail = `${restOfStep} ${causesText(mechanism, false, handlerSentence)}`;
    return [`Sent ${sentWhen}, ${exampleText}`, detail.trim()];
  }

  // An operation's outcome is a better title than its last event. The detail states it only if no title does.
  const outcomeTitle = isStep ? undefined : operationText(mechanism);
  const needsOutcome = outcomeTitle === undefined && !isOutcomeInStep(mechanism);
  const causes = sentencesOf(causesText(mechanism, needsOutcome, handlerSentence));

  // A step that sums up a period may quote its example already.
  const newCauses = causes.filter((sentence) => !restOfStep.toLowerCase().includes(sentence.toLowerCase()));
  const introduction = hasExample && newCauses.length > 0 ? "Shown below:" : "";
  return [outcomeTitle ?? title, [restOfStep, introduction, ...newCauses].filter(Boolean).join(" ")];
}

/** While time runs between steps, the sentences of single events would only flicker. */
export function headingOfPlay({ session, run }: RunView): Heading {
  const latest = session.tale.at(session.event);
  if (latest === undefined) return ["Before the first step", ""];
  return [
    capital(firstClause(latest.text)[0], run.nodes),
    `The latest step, at ${formatInstant(run.timeOf(latest.event))}.`,
  ];
}

export function headingPanel(view: View): Panel {
  const title = h("h2");
  const detail = h("p");
  const handlerSentence = handlerSentences(view);
  const element = h("div", { class: "now", tabindex: 0, role: "status" }, title, " ", detail);
  return {
    element,
    update() {
      const { session, details } = view;
      const { caption, playing, event } = session;
      const words = caption ?? (details?.event.id === event ? details.sentence : undefined);
      const isBetweenSteps = playing && (caption === undefined || !session.isStory);
      // Until the worker has described the event, the last heading stays.
      element.classList.toggle("is-outdated", words === undefined && !isBetweenSteps);
      if (words === undefined && !isBetweenSteps) return;

      const [titleText, detailText] = isBetweenSteps ? headingOfPlay(view) : headingOf(view, words!, handlerSentence);
      setText(title, titleText);
      setText(detail, detailText);
    },
  };
}
