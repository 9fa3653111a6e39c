/** The page's end of the line to the worker that holds a run: questions with tickets, answers as promises. */
import type { FindAnswers, FindQuestion } from "../find/wire.ts";
import type { HistoryData } from "../history/data.ts";
import type { Rows } from "./rows.ts";
import type { Answer, Ask, Change, Changed, Details, Shown, Want } from "./wire.ts";
import type { StepAnswer } from "../step/wire.ts";
import type { CarriedModule } from "./navigation/carried.ts";
import type { Mechanism, MechanismQuery } from "../../sim/explain/figure/mechanism/model.ts";
import type { ValueSpan } from "../drawing/laneValues.ts";

/** Opening failed for a reason that people can act on. */
export class OpenError extends Error {
  readonly title: string;

  constructor(title: string, message: string) {
    super(message);
    this.title = title;
  }
}

/** What a run is made of: the bytes of a trace, or a scenario to run. */
export type Origin = Extract<Ask, { type: "open" | "run" }>;
/** A run that is open in the worker. */
export type Opened = Extract<Answer, { type: "opened" }>;

/** Every run has a worker of its own, so that several can be open at a time, and closing one gives all of its memory back. */
export class Link {
  readonly #worker: Worker;
  readonly #waiting = new Map<number, { readonly resolve: (answer: any) => void; readonly mayBeEmpty: boolean }>();
  /** The worker can fail before `open`, while the trace is downloaded. */
  readonly #failure: Promise<ErrorEvent>;
  #ticket = 0;
  /** Told when a run that is open can be asked no more, as when the server of its trace has gone. */
  onLost: (title: string, message: string) => void = () => {};

  constructor(worker: Worker) {
    this.#worker = worker;
    this.#failure = new Promise((resolve) => (worker.onerror = resolve));
  }

  /** Reads the trace, or runs the scenario. To be asked once. */
  open(origin: Origin, onProgress: (events: number, share: number) => void): Promise<Opened> {
    let isOpen = false;
    return new Promise((resolve, reject) => {
      void this.#failure.then(({ message }) =>
        reject(new OpenError("The background worker stopped", message || "It could not be started.")));
      this.#worker.onmessage = ({ data: answer }: MessageEvent<Answer>) => {
        if (answer.type === "progress") onProgress(answer.events, answer.share);
        else if (answer.type === "opened") {
          isOpen = true;
          resolve(answer);
        } else if (answer.type === "failed" && isOpen) this.#fail(answer);
        else if (answer.type === "failed") reject(new OpenError(answer.title, answer.message));
        else if (answer.type !== "compared") this.#settle(answer);
      };
      this.#worker.postMessage(origin);
    });
  }

  /** Ends the worker. What is still asked is never answered. */
  close(): void {
    this.#worker.terminate();
    this.#worker.onmessage = this.#worker.onerror = null;
    this.#waiting.clear();
  }

  rows(pages: readonly number[]): Promise<readonly Rows[]> {
    return this.#ask((ticket) => ({ type: "rows", ticket, pages })).then((answer) => answer.rows);
  }

  /** Undefined if the trace cannot be read there, as with `details`. */
  shown(want: Want): Promise<Shown | undefined> {
    return this.#ask((ticket) => ({ type: "shown", ticket, want }), true).then((answer) => answer.shown);
  }

  details(event: number): Promise<Details | undefined> {
    return this.#ask((ticket) => ({ type: "details", ticket, event }), true).then((answer) => answer.details);
  }

  sentences(events: readonly number[]): Promise<readonly string[]> {
    return this.#ask((ticket) => ({ type: "sentences", ticket, events }), true).then((answer) => answer.sentences ?? events.map(() => "(cannot be read)"));
  }

  step(event: number, hasSource: boolean, modules: readonly CarriedModule[]): Promise<StepAnswer> {
    return this.#ask((ticket) => ({ type: "step", ticket, event, hasSource, modules }), true).then(({ step }) => step);
  }

  grants(events: readonly number[]): Promise<readonly (boolean | undefined)[]> {
    return this.#ask((ticket) => ({ type: "grants", ticket, events }), true).then(({ grants }) => grants ?? []);
  }

  mechanism(query: MechanismQuery): Promise<Mechanism | undefined> {
    return this.#ask((ticket) => ({ type: "mechanism", ticket, query }), true).then(({ mechanism }) => mechanism);
  }

  values(key: string): Promise<readonly ValueSpan[]> {
    return this.#ask((ticket) => ({ type: "values", ticket, key }), true).then(({ values }) => values ?? []);
  }

  /** What the clients saw, and the verdict on it; a text where it cannot be judged: why. */
  history(): Promise<HistoryData | string> {
    return this.#ask((ticket) => ({ type: "history", ticket })).then((answer) => answer.history);
  }

  find<Question extends FindQuestion>(question: Question): Promise<FindAnswers[Question["ask"]]> {
    return this.#ask((ticket) => ({ type: "find", ticket, question })).then((answer) => answer.found);
  }

  /** The scenario of the run, with a change or as it is. */
  changed(change: Change | undefined): Promise<Changed> {
    return this.#ask((ticket) => ({ type: "changed", ticket, change })).then((answer) => answer.changed);
  }

  #ask(make: (ticket: number) => Ask, mayBeEmpty = false): Promise<any> {
    const ticket = ++this.#ticket;
    return new Promise((resolve) => {
      this.#waiting.set(ticket, { resolve, mayBeEmpty });
      this.#worker.postMessage(make(ticket));
    });
  }

  /** Whoever asks one question at a time gets an empty answer, and so goes on with the parts of the trace that are whole. */
  #fail({ message, title, unanswered = -1 }: Extract<Answer, { type: "failed" }>): void {
    const waiting = this.#waiting.get(unanswered);
    this.#waiting.delete(unanswered);
    if (waiting?.mayBeEmpty === true) waiting.resolve({});
    this.onLost(title, message);
  }

  #settle(answer: Extract<Answer, { ticket: number }>): void {
    this.#waiting.get(answer.ticket)?.resolve(answer);
    this.#waiting.delete(answer.ticket);
  }
}
