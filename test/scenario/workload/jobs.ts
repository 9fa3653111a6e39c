/** A work queue that hands a job out again where nobody has acknowledged it in time. */
import { defineProtocol, ms, type Value } from "../../../sim/index.ts";

interface Job {
  readonly key: string;
  readonly value: Value;
  readonly free: number;
}

export const jobs = defineProtocol<
  { jobs: readonly Job[] },
  { type: "None" },
  never,
  { lease: number },
  { give(jobs: readonly Job[], job: Job, until: number): readonly Job[] }
>({
  name: "jobs",
  model: "bag",
  options: { lease: { type: "duration", default: ms(300) } },
  boot: () => ({ jobs: [] }),
  onMessage: { None: () => {} },
  rules: { give: (all, job, until) => all.map((one) => (one === job ? { ...one, free: until } : one)) },
  onRequest: {
    enqueue(state, request, ctx) {
      if (state.jobs.every(({ value }) => value !== request.value))
        state.jobs = [...state.jobs, { key: request.key, value: request.value, free: 0 }];
      ctx.reply(request, { type: "ok" });
    },
    dequeue(state, request, ctx) {
      const job = state.jobs.find(({ key, free }) => key === request.key && free <= ctx.now);
      if (job !== undefined) state.jobs = ctx.rules.give(state.jobs, job, ctx.now + ctx.options.lease);
      ctx.reply(request, { type: "ok", value: job?.value ?? null });
    },
    ack(state, request, ctx) {
      state.jobs = state.jobs.filter(({ value }) => value !== request.value);
      ctx.reply(request, { type: "ok" });
    },
  },
  takes: { ack: "dequeue" },
  promises: { delivered: true },
  mutants: {
    "at-most-once": {
      summary: "A job is forgotten when it is handed out.",
      rules: { give: (all: readonly Job[], job: Job) => all.filter((one) => one !== job) },
    },
  },
});
