/**
 * Supports the checks that an architecture declares: `follows`, `eventually` and `assert`. It counts what each check
 * examined, and tracks the handlers in progress. A check that fails at the end of the run is skipped if such a handler
 * can still reach one of its stores, and so may yet fix the violation.
 *
 * A task is one execution of a handler, and a tick is one execution of a periodic job.
 *
 * An architecture is a design of services and stores (`defineArchitecture`). `follows` checks that a store keeps up
 * with its `source`, and "guarantees" here are the checks of `follows` and `eventually`. A `cause` is the id that all
 * work resulting from one request or tick shares.
 */
import { architectureOf, type ArchitectureFacts, type EndCheck } from "../../runtime/architecture.ts";
import type { InvariantEvidence } from "../../runtime/invariants/evidence.ts";
import type { NotAsked } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatInstant } from "../../text/times.ts";
import type { CallStarted, HandlerEnded, HandlerReceived } from "../../trace/architecture.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import type { World } from "../../world/world.ts";

interface OpenHandler {
  readonly input: HandlerReceived;
  readonly node: number;
  readonly sinceNs: number;
}

/** An input that has failed this often since the run settled counts as a poison message: no retry will succeed. */
const POISON_FAILURES = 3;

export const handlerOf = ({ service, handler }: HandlerReceived): string => `${service}.${handler}`;
const inputOf = (input: HandlerReceived): string => `${handlerOf(input)} ${input.id}`;

export class ArchitectureChecks implements TraceSink {
  // This sink needs no sends, deliveries, timers or disk events, and no annotations.
  readonly takesRoutine = false;
  readonly takesAnnotations = false;
  /** The invariant of `assert`, if a handler uses it. */
  readonly assertions: string | undefined;
  /** The handlers that are running or queued, by task. */
  readonly open = new Map<number, OpenHandler>();
  readonly #facts: ArchitectureFacts | undefined;
  readonly #guarantees: readonly (readonly [name: string, check: EndCheck])[];
  /** The number of writes to each source, by the name of its `call.written` event. */
  readonly #writes: Map<string, number>;
  /** The number of checks that each guarantee made, by its name. */
  readonly #checks = new Map<string, number>();
  /** When each tick started, by its `cause`. */
  readonly #ticks = new Map<number, number>();
  /** By input: when its last failed attempts started. */
  readonly #failures = new Map<string, number[]>();
  /** By job: of the ticks that have ended, the one that started last. */
  readonly #lastTicks = new Map<string, OpenHandler>();
  #asserted = 0;

  constructor({ protocol, invariants }: Scenario) {
    this.#facts = invariants === "on" ? architectureOf(protocol) : undefined;
    this.#guarantees = Object.entries(this.#facts?.guarantees ?? {});
    this.assertions = this.#facts?.assertions;
    this.#writes = new Map(
      this.#guarantees.flatMap(([, { source }]) => (source ? [[`${source}/call.written`, 0]] : [])),
    );
  }

  get names(): string[] {
    return this.#guarantees.map(([name]) => name);
  }

  /** The key by which a message refers to these checks: `follows` if all have a source, or else `eventually`. */
  get key(): "follows" | "eventually" {
    return this.#guarantees.every(([, { source }]) => source !== undefined) ? "follows" : "eventually";
  }

  event({ kind, name, data, node, time }: TraceEvent): void {
    if (kind === "crash") for (const [task, handler] of this.open) if (handler.node === node) this.#onEnded({ task });
    if (kind !== "emit" || this.#facts === undefined) return;

    if (this.#writes.has(name)) this.#writes.set(name, this.#writes.get(name)! + 1);
    if (name === "call.started" && (data as CallStarted).target === "assert") this.#asserted += 1;
    if (name === "handler.returned" || name === "handler.failed") this.#onEnded(data as HandlerEnded);
    if (name !== "handler.received") return;

    const input = data as HandlerReceived;
    this.open.set(input.task, { input, node, sinceNs: time });
    if (input.isTick) this.#ticks.set(input.cause, time);
  }

  #onEnded({ task, error }: HandlerEnded): void {
    const ended = this.open.get(task);
    this.open.delete(task);
    if (ended === undefined) return;

    if (ended.input.isTick) {
      const job = handlerOf(ended.input);
      const lastStartNs = this.#lastTicks.get(job)?.sinceNs ?? 0;
      if (ended.sinceNs >= lastStartNs) this.#lastTicks.set(job, ended);
    }
    if (error !== undefined) {
      const earlier = this.#failures.get(inputOf(ended.input)) ?? [];
      this.#failures.set(inputOf(ended.input), [...earlier, ended.sinceNs].slice(-POISON_FAILURES));
    }
  }

  /**
   * Evaluates the end-of-run checks. Returns those to skip: they do not hold yet, but a handler may still fix that.
   * `settledNs` is when operations and faults ended, and `quietNs` is the time allowed for settling after that.
   */
  examine(world: World, settledNs: number, quietNs: number): NotAsked[] {
    // Two kinds of task are no reason to skip a check. One is the work of a tick that started after the settling time,
    // because a periodic job may always have a tick in progress. The other is the retry of a poison message.
    const inProgress = [...this.open.values()].filter(({ input }) => {
      const isFromLateTick = (this.#ticks.get(input.cause) ?? 0) >= settledNs + quietNs;
      const isPoison = (this.#failures.get(inputOf(input))?.at(-POISON_FAILURES) ?? -1) >= settledNs;
      return !isFromLateTick && !isPoison;
    });
    // A job whose last finished tick started before `settledNs` has not seen the last rows. One slow tick causes that.
    const overdue = [...this.#lastTicks.values()].filter(({ sinceNs }) => sinceNs < settledNs);
    // Later entries win, so each handler maps to its oldest task in progress, or else to its overdue tick.
    const unfinished = new Map([...overdue, ...inProgress.toReversed()].map((task) => [handlerOf(task.input), task]));

    return this.#guarantees.flatMap(([name, { examine }]) => {
      const { checks = 0, stores = [] } = world.watch.examine(name, examine) ?? {};
      this.#checks.set(name, checks);

      // An unfinished handler that can reach a store which this check reads.
      const mayStillFix = [...unfinished].find(([, { input }]) =>
        stores.some((store) => this.#facts!.reachOf(input).has(store)),
      );
      if (mayStillFix === undefined) return [];
      const [violation] = world.watch.previewEnd([name], world.events - 1, world.now);
      if (violation === undefined) return [];

      const [handler, { sinceNs, input }] = mayStillFix;
      const running = this.open.has(input.task)
        ? `${handler} has been running since ${formatInstant(sinceNs)}`
        : `${handler} has not finished a tick that started after ${formatInstant(settledNs)}`;
      return { name, reason: `${running}, and may still fix this: ${violation.message}. Raise \`duration\`` };
    });
  }

  /** How often each check was exercised: the writes to its source, or else its evaluations. */
  evidence(): InvariantEvidence[] {
    const counts = this.#guarantees.map(([name, { source }]) => {
      const count = source ? this.#writes.get(`${source}/call.written`) : this.#checks.get(name);
      return [name, count ?? 0] as const;
    });
    if (this.assertions !== undefined) counts.push([this.assertions, this.#asserted]);
    return counts.map(([name, evaluations]) => ({ name, evaluations, fields: [], missingFields: [] }));
  }
}
