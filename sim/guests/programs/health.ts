/**
 * Runs a service's health check as Docker does, as a second process in the instance. Its result only decides when other
 * services and the test start, so the checks end once one has passed.
 */
import { ms, seconds } from "../../protocol.ts";
import type { Orchestrator } from "../../runtime/process.ts";
import type { Command, HealthCheck } from "../../scenario/services/config.ts";
import type { Health, Instance } from "../contract/kind.ts";
import type { Boot } from "./boot.ts";
import type { Execution, ExecutionResult } from "./executions.ts";
import { signalName } from "./refusals.ts";

export const HEALTH_TIMER = "healthcheck";

/** Docker's. */
const DEFAULTS = { interval: seconds(30), timeout: seconds(30), retries: 3, startPeriod: 0, startInterval: seconds(5) };
/** Longer than a program's start is delayed, so that no check precedes it. */
const MIN_INTERVAL_NS = ms(10);
const MAX_OUTPUT_LENGTH = 300;
const SIGKILL = 9;

export type HealthPlan = typeof DEFAULTS & { readonly test: Command };

/** Each setting of the service overrides the image's. Undefined if there is no check. */
export function healthPlan(own: HealthCheck | false | undefined, image?: HealthCheck): HealthPlan | undefined {
  const test = own === false ? undefined : (own?.test ?? image?.test);
  if (own === false || test === undefined) return undefined;
  const setting = (key: keyof typeof DEFAULTS): number => own?.[key] || image?.[key] || DEFAULTS[key];
  const duration = (key: keyof typeof DEFAULTS): number => Math.max(MIN_INTERVAL_NS, setting(key));
  return {
    test,
    interval: duration("interval"),
    timeout: duration("timeout"),
    retries: setting("retries"),
    startPeriod: setting("startPeriod"),
    startInterval: duration("startInterval"),
  };
}

export function failureText({ status, output }: ExecutionResult): string {
  const ending = (status & 127) === 0 ? `exited with code ${status >> 8}` : `was ended by ${signalName(status & 127)}`;
  const line = output.trim().split("\n").at(-1)?.slice(0, MAX_OUTPUT_LENGTH);
  return line ? `${ending}: ${line}` : ending;
}

export class HealthWatch {
  health: Health = { state: "starting" };
  readonly #plan: HealthPlan;
  readonly #instance: Instance;
  readonly #boot: Boot;
  #check: Execution | undefined;
  #startedNs = 0;
  #failures = 0;
  #phase: "waiting" | "running" | "timedOut" = "waiting";

  constructor(plan: HealthPlan, instance: Instance, boot: Boot) {
    this.#plan = plan;
    this.#instance = instance;
    this.#boot = boot;
  }

  onBoot(isFirstBoot: boolean): void {
    const { ctx, run } = this.#instance;
    this.#startedNs = ctx.machine.steadyNow;
    if (!isFirstBoot && run.isStarting !== true) return;
    const { interval, timeout, retries, startPeriod } = this.#plan;
    // Restarts do not prolong the run, or one that restarts for ever would never end.
    if (isFirstBoot) this.#orchestrator.awaitStart(startPeriod + retries * (interval + timeout));
    this.#wait();
  }

  onTimer(): void {
    const { test, timeout } = this.#plan;
    if (this.#phase !== "waiting") {
      this.#phase = "timedOut";
      return this.#check?.signal(SIGKILL);
    }
    this.#phase = "running";
    this.#instance.ctx.setTimer(HEALTH_TIMER, timeout);
    const argv = typeof test === "string" ? ["/bin/sh", "-c", test] : test;
    this.#check = this.#boot.execute({ argv, onExit: (result) => this.#onResult(result) });
  }

  #onResult(result: ExecutionResult): void {
    const { ctx, run } = this.#instance;
    const hasTimedOut = this.#phase === "timedOut";
    this.#phase = "waiting";
    ctx.cancelTimer(HEALTH_TIMER);
    if (result.status === 0 && !hasTimedOut) {
      this.health = { state: "healthy" };
      return ctx.log("info", `${ctx.self} is healthy`);
    }
    const failure = hasTimedOut ? "timed out" : failureText(result);
    if (!this.#isInStartPeriod) this.#failures += 1;
    this.health = { state: this.#failures >= this.#plan.retries ? "unhealthy" : "starting", failure };
    if (this.#failures === this.#plan.retries) {
      ctx.log("warn", `${ctx.self} is unhealthy: its check ${failure}`);
      this.#orchestrator.note({ type: "unhealthy", node: ctx.self, failure });
    } else ctx.log("debug", `the health check ${failure}`);
    if (this.health.state === "starting" || run.isStarting === true) this.#wait();
  }

  get #orchestrator(): Orchestrator {
    return this.#instance.ctx.machine.orchestrator as Orchestrator;
  }

  get #isInStartPeriod(): boolean {
    return this.#instance.ctx.machine.steadyNow - this.#startedNs < this.#plan.startPeriod;
  }

  #wait(): void {
    this.#instance.ctx.setTimer(HEALTH_TIMER, this.#plan[this.#isInStartPeriod ? "startInterval" : "interval"]);
  }
}
