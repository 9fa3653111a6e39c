/**
 * Runs a service's health check as Docker does, as a second process in the instance. Its result only decides when other
 * services and the test start, so the checks end once one has passed.
 *
 * Not modelled, therefore: a healthy instance that later becomes unhealthy.
 */
import { ms, seconds } from "../../protocol.ts";
import type { Orchestrator } from "../../runtime/process.ts";
import type { Command, HealthCheck } from "../../scenario/services/config.ts";
import type { Health, Instance } from "../contract/kind.ts";
import type { Boot } from "./boot.ts";
import type { Execution, ExecutionResult } from "./executions.ts";
import { signalName } from "./refusals.ts";

export const HEALTH_TIMER = "healthcheck";

/** Docker's defaults. */
const DEFAULTS = { interval: seconds(30), timeout: seconds(30), retries: 3, startPeriod: 0, startInterval: seconds(5) };
/** The least interval or timeout. It exceeds the random delay of a program's start, so that no check precedes that. */
const MIN_INTERVAL_NS = ms(10);
const MAX_OUTPUT_LENGTH = 300;
const SIGKILL = 9;

export type HealthPlan = typeof DEFAULTS & { readonly test: Command };

/** Each setting of the service overrides the image's. Undefined if there is no check. */
export function healthPlan(ofService: HealthCheck | false | undefined, ofImage?: HealthCheck): HealthPlan | undefined {
  if (ofService === false) return undefined;
  const test = ofService?.test ?? ofImage?.test;
  if (test === undefined) return undefined;

  const setting = (key: keyof typeof DEFAULTS): number => ofService?.[key] || ofImage?.[key] || DEFAULTS[key];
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

/** How a command failed, with its last line of output. */
export function failureText({ status, output }: ExecutionResult): string {
  // A status of wait(2) has a signal in the low 7 bits, or else an exit code in the second byte.
  const signal = status & 127;
  const ending = signal === 0 ? `exited with code ${status >> 8}` : `was ended by ${signalName(signal)}`;
  const line = output.trim().split("\n").at(-1)?.slice(0, MAX_OUTPUT_LENGTH);
  return line ? `${ending}: ${line}` : ending;
}

/** The checks of one boot. One timer serves as the interval while it waits, and as the timeout while a check runs. */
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

  /** After a restart, checks run only if the run is still starting its services. */
  onBoot(isFirstBoot: boolean): void {
    const { ctx, run } = this.#instance;
    this.#startedNs = ctx.machine.steadyNow;
    if (!isFirstBoot && run.isStarting !== true) return;

    const { interval, timeout, retries, startPeriod } = this.#plan;
    // The run waits this long for the service. Only the first boot asks, or a crash loop would extend the run for ever.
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
    // As in Docker, failures during the start period do not count.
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
    const { startInterval, interval } = this.#plan;
    this.#instance.ctx.setTimer(HEALTH_TIMER, this.#isInStartPeriod ? startInterval : interval);
  }
}
