/**
 * Answers the page's searches in the open run. Only the worker imports this. There are four questions:
 *
 * - `matches`: the next events that match a filter.
 * - `marks`: the matches in a range of events, for drawing.
 * - `words`: the kinds, types and keys that occur in the run, for completion.
 * - `way`: the causal path from a fault to a failure.
 *
 * A `Reading` goes through the trace a slice at a time. So an answer may be partial, with a `share` below 1, and the
 * page then asks again.
 */
import { protocolOf } from "../workerRun.ts";
import { troubleOf } from "../../sim/campaign/hunt/trouble.ts";
import type { Words } from "../../sim/explain/event.ts";
import { CausalTraces } from "../../sim/explain/causes/traces.ts";
import { recordedOutages, Waits } from "../../sim/explain/wait.ts";
import type { Broken } from "../../sim/explain/way.ts";
import type { RunResult } from "../../sim/result/result.ts";
import type { Trace } from "../../sim/trace/decode.ts";
import { EventLookup } from "../../sim/trace/lookup.ts";
import { Reading } from "../find/reading.ts";
import { Search } from "../find/search.ts";
import { VocabularyOfRun } from "../find/vocabulary.ts";
import type { FindAnswers, FindQuestion, Marks, RunWords, Way } from "../find/wire.ts";
import { explainedPath, pathTo } from "./path.ts";
import { refusalsOf } from "../workerRun.ts";
import type { FailureStory } from "../../sim/explain/steps/index.ts";

export class Finds {
  readonly #trace: Trace;
  readonly #words: Words;
  readonly #reopen: () => Trace;
  /** The copy of the trace that searches use, one after the other. */
  #searched: Trace | undefined;
  #vocabulary = new VocabularyOfRun();
  #readWords: Reading | undefined;
  readonly #waits: Waits;
  readonly #causes: CausalTraces;
  #readWaits: Reading | undefined;
  readonly #events: EventLookup;
  #search: Search | undefined;
  readonly #explanation: FailureStory | undefined;

  /**
   * `reopen` returns another reader of the trace. Sequential reads are much faster if nothing else reads in between.
   */
  constructor(trace: Trace, words: Words, reopen: () => Trace, explanation?: FailureStory) {
    this.#explanation = explanation;
    this.#trace = trace;
    this.#words = words;
    this.#reopen = reopen;
    this.#waits = new Waits({
      names: trace.header,
      refusals: refusalsOf(trace.header.protocol),
      outages: recordedOutages(trace),
    });
    this.#events = new EventLookup(trace);
    this.#causes = new CausalTraces(trace);
  }

  answer(question: FindQuestion): FindAnswers[FindQuestion["ask"]] {
    switch (question.ask) {
      case "matches":
        if (this.#search?.number !== question.search) {
          this.#search = new Search(question.search, question.sought, (this.#searched ??= this.#reopen()), this.#words);
        }
        return this.#search.next();
      case "marks":
        return this.#marks(question);
      case "words":
        return this.#readOnWords();
      case "way":
        return this.#way(question.to);
    }
  }

  #readOnWords(): RunWords {
    this.#readWords ??= new Reading(this.#reopen(), this.#vocabulary, { withData: false });
    const share = this.#readWords.readOn();
    if (share < 1 || !this.#vocabulary.lacksKeys) return this.#vocabulary.words(share);
    // The first pass skipped the events' data, but a transaction's keys are in its data. Start again with it.
    this.#vocabulary = new VocabularyOfRun();
    this.#readWords = new Reading(this.#reopen(), this.#vocabulary, { withData: true });
    return this.#vocabulary.words(0);
  }

  #marks({ search, from, to }: Extract<FindQuestion, { ask: "marks" }>): Marks {
    return this.#search?.number === search
      ? this.#search.marks(from, to)
      : { from, to, count: 0, marks: undefined, counts: undefined };
  }

  /** The causal path to the failure `to`, or by default to the run's main problem: a violation, or else an outage. */
  #way(to: Broken | undefined): Way {
    const result = this.#trace.footer.result as RunResult | null;
    // The waits of the whole run matter only if no violation is known.
    const known = to ?? (result === null ? undefined : troubleOf(result, new Waits()));
    this.#readWaits ??= new Reading(this.#reopen(), this.#waits, { withData: true });
    const share = this.#readWaits.readOn(known?.event);
    if (share < 1) return { share, to: undefined, steps: [] };
    const trouble = known ?? (result === null ? undefined : troubleOf(result, this.#waits));
    if (trouble === undefined) return { share, to: undefined, steps: [] };
    const { header } = this.#trace;
    const run = { header, words: this.#words, causes: this.#causes, waits: this.#waits, events: this.#events };
    const describedSteps =
      explainedPath(trouble, this.#explanation) ??
      pathTo(trouble, { ...run, timeline: protocolOf(header.protocol)?.timeline }, this.#trace);
    const steps = describedSteps.map((step) => {
      const { node = -1, peer = -1 } = this.#events.at(step.event) ?? {};
      return { ...step, node, peer };
    });
    return { share, to: "message" in trouble ? (trouble.message as string) : trouble.name, steps };
  }
}
