import { describe, expect, test } from "vitest";
import { run } from "../../sim/index.ts";

const scenario = {
  version: 1,
  protocol: "work-queue",
  nodes: 2,
  duration: "4s",
  network: { latency: "1ms" },
  options: { work: "20ms" },
  workload: {
    clients: 1,
    until: "3s",
    script: [
      { at: "1s", client: "c1", enqueue: "k1" },
      { at: "2s", client: "c1", dequeue: "k1" },
    ],
  },
} as const;
const question = { asks: "How long does a job take?", answer: "{jobs.time.max}, and {jobs.dead.count} died." };

describe("a scenario that answers a question", () => {
  test("does so with the figures of its run, and of a run with another setting", () => {
    expect(run({ ...scenario, question }).question).toEqual({ asks: question.asks, answer: "1.03s, and 0 died." });
    const { question: told, verdict } = run({
      ...scenario,
      question: { ...question, change: { "options.work": "1s" } },
    });
    expect(told).toEqual({
      asks: question.asks,
      answer: "1.03s, and 0 died.",
      change: { "options.work": "1s" },
      changed: "2.01s, and 0 died.",
    });
    expect(verdict).toBe("pass");
  });

  test.each([
    [
      "a figure that no metric gives",
      { answer: "It took {jobs.tme.max}." },
      /unknown metric 'jobs.tme.max', did you mean `jobs.time.max`/,
    ],
    ["no figure", { answer: "Long." }, /an answer must quote at least one metric/],
    ["a plural without a singular", { answer: "{jobs.dead.count jobs}" }, /needs two alternatives separated by \|/],
    ["a choice without branches", { answer: "{jobs.dead.count?}" }, /needs two alternatives separated by \|/],
    ["a second answer and no change", { changed: "{jobs.dead.count}" }, /the question has no `change`/],
    [
      "an unknown metric in the second answer",
      { change: { "options.work": "1s" }, changed: "{jobs.ded.count}" },
      /unknown metric 'jobs.ded.count'/,
    ],
    ["a change of nothing", { change: {} }, /expected a map from setting paths to values/],
    ["a change of what there is not", { change: { "options.wrk": "1s" } }, /with the change: .*did you mean `work`/],
  ])("is refused with %s", (_what, wrong, message) => {
    expect(() => run({ ...scenario, question: { ...question, ...wrong } })).toThrow(message);
  });
});

describe("an answer stays true", () => {
  /** The only job has the value 1, so `poison: 1` sends it to the dead-letter queue and `poison: 0` does not. */
  function answers(poison: number, changedPoison: number, templates: object, expected?: object): unknown[] {
    const { question: result } = run({
      ...scenario,
      options: { poison, limit: 1 },
      question: { asks: "Do jobs fail?", change: { "options.poison": changedPoison }, ...templates },
      ...(expected !== undefined && { expect: expected }),
    } as never);
    return [result?.answer, result?.changed];
  }
  const someFail = { "jobs.dead.count": "> 0" };
  const fixed = { answer: "Yes. {jobs.dead.count} times.", changed: "No. {jobs.dead.count} times." };

  test("by choosing its wording and its plurals from the run", () => {
    const answer = "{jobs.dead.count? Yes|No}: {jobs.dead.count job|jobs} failed{jobs.dead.count? , sadly|}.";
    expect(answers(1, 0, { answer }, someFail)).toEqual(["Yes: 1 job failed, sadly.", "No: 0 jobs failed."]);
    expect(answers(0, 1, { answer }, someFail)).toEqual(["No: 0 jobs failed.", "Yes: 1 job failed, sadly."]);
  });

  test("by using a separate sentence for the change", () => {
    expect(answers(1, 0, fixed, someFail)).toEqual(["Yes. 1 time.", "No. 0 times."]);
  });

  test("by printing only the figures when a run contradicts a fixed Yes or No", () => {
    expect(answers(0, 1, fixed, someFail)).toEqual([
      "In this run, jobs.dead.count was 0.",
      "In this run, jobs.dead.count was 1.",
    ]);
  });

  test.each(["Yes. {jobs.dead.count} times.", "It failed {jobs.dead.count} times because of the poison."])(
    "by not reusing '%s' when the change removes the problem",
    (answer) => expect(answers(1, 0, { answer })[1]).toBe("In this run, jobs.dead.count was 0."),
  );

  test("by saying that a metric was not measured", () => {
    expect(answers(1, 0, question)[0]).toBe("In this run, jobs.time.max was not measured and jobs.dead.count was 1.");
  });
});
