/** The summary of any run, also of services. `explain` and the replay both take it from here. */
import { stepsOfAccount } from "../../explain/cluster/words.ts";
import { longerRunText } from "../../explain/data/stuck-words.ts";
import { stepsOfStory, storyIn } from "../../services/cause/steps.ts";
import { storyFor } from "../../scenario/services/describe.ts";
import type { Searchable } from "../../trace/lookup.ts";
import type { Subject, Summary } from "../../explain/steps/index.ts";
import type { RunResult } from "../../result/result.ts";
import { summaryOfRun, type SummaryOptions } from "./run-summary.ts";
import { endingOf, phraseOf } from "./summary-words.ts";
import { Statements } from "../../explain/services/statements.ts";

export function summaryOf(trace: Searchable, result: RunResult, options: SummaryOptions): Summary {
  const statements = trace.header.protocol === "services" ? new Statements(trace.header) : undefined;
  const summary = summaryOfRun(trace, result, { ...options, statements }, (subject) =>
    servicesSteps(trace, result, subject),
  );
  const longer = result.services?.longerRun;
  if (longer === undefined) return summary;
  return { ...summary, definitions: [...summary.definitions, { term: "Recovery", text: longerRunText(longer) }] };
}

function servicesSteps(trace: Searchable, result: RunResult, subject: Subject) {
  const { account, failures, stall } = result.services ?? {};
  if (account?.name === subject.name) {
    const { atNs: timeNs = result.virtualTimeNs } = result.expectations.find(({ name }) => name === subject.name) ?? {};
    const [event, text] = [subject.event ?? result.events - 1, phraseOf(subject.message)];
    return { ...stepsOfAccount(account, { event, timeNs, kind: "harm", text }), account };
  }
  const stalled = subject.kind === "none" ? stall?.name : subject.name;
  const ofStall = result.services && stalled !== undefined ? storyFor(result.services, stalled) : undefined;
  if (ofStall !== undefined && failures?.some(({ name }) => name === stalled) !== true) {
    const [event, timeNs] = [result.events - 1, result.virtualTimeNs];
    const text = phraseOf(result.expectations.find(({ name }) => name === stalled)?.detail ?? "");
    return stepsOfStory(ofStall, { event, timeNs, kind: "harm", text });
  }
  const failure = failures?.find(({ name }) => name === subject.name);
  const story = storyIn(trace, failure);
  if (story === undefined || failure === undefined) return undefined;
  const [event, text] = [subject.event ?? 0, endingOf(subject, result)];
  return stepsOfStory(story, { event, timeNs: failure.atNs, kind: "harm", text });
}
