/**
 * Follows the steps of services, and starts the faults that wait for one. A step is a log line, a sync or a rename.
 *
 * A fault waits either for a pattern, as in `logged(committed)`, or for any step (`step(…)`) of one category:
 *
 * - distinct: each different step of a service counts once;
 * - new: the same, unless it also occurred between the start of the workload and the first fault;
 * - recovery: it is among an instance's first steps after a restart.
 *
 * Steps that differ only in numbers, times and ids have the same template, and count as the same.
 */
import type { Orchestrator, StepRecord } from "../../runtime/process.ts";
import type { ServiceConfig } from "../../scenario/services/config.ts";
import { isServer } from "../../scenario/services/kinds.ts";
import { anyStep, matchesStep, parseStep, templateOf, type FileStep } from "../../scenario/services/steps.ts";

/** A recovery ends after this many distinct steps. */
const RECOVERY_STEPS = 24;
const MAX_RECORDS = 50_000;

/** An event, and the key by which a fault counts it only once. */
type Occurrence = readonly [event: string, key?: string];

export class StepWatch {
  readonly #orchestrator: Orchestrator;
  /** The service of each instance whose steps `step(…)` counts. */
  readonly #services = new Map<string, string>();
  /** The instances whose steps can start a fault: all except jobs. The test's commands are not among them. */
  readonly #instances: ReadonlySet<string>;
  /** The triggers that have a pattern, such as `logged(committed)`. */
  readonly #named;
  /** Whether a fault waits for `step(…)`. */
  readonly #awaitsAny: boolean;
  /** The steps between the start of the workload and the first fault. */
  readonly #usual = new Set<string>();
  readonly #booted = new Set<string>();
  /** By instance: the distinct steps since its last restart. */
  readonly #recoveries = new Map<string, Set<string>>();
  readonly #records: StepRecord[] = [];

  constructor(orchestrator: Orchestrator, services: readonly ServiceConfig[]) {
    this.#orchestrator = orchestrator;
    this.#instances = new Set(services.flatMap(({ isJob, instances }) => (isJob ? [] : instances)));
    const targets = services.filter((service) => !service.isReliable && !service.isJob && !isServer(service));
    for (const service of targets) {
      for (const node of service.instances) this.#services.set(node, service.name);
    }

    const triggers = orchestrator.awaitedEvents.flatMap((event) => parseStep(event) ?? []);
    this.#named = triggers.filter(({ kind }) => kind !== "step");
    this.#awaitsAny = this.#named.length < triggers.length;
    if (triggers.length > 0) {
      orchestrator.onEnd(() => orchestrator.note({ type: "steps", node: "", steps: this.#records }));
    }
  }

  get awaitsAny(): boolean {
    return this.#awaitsAny;
  }

  /**
   * Whether syncs and renames must be reported. False before the workload, so startup does not depend on the faults.
   */
  watchesFiles(node: string): boolean {
    if (!this.#orchestrator.hasStarted || !this.#instances.has(node)) return false;
    return (this.#awaitsAny && this.#services.has(node)) || this.#named.some(({ kind }) => kind !== "logged");
  }

  onBoot(node: string): void {
    if (this.#booted.has(node) && this.#orchestrator.hasStarted) this.#recoveries.set(node, new Set());
    this.#booted.add(node);
  }

  /** Handles one step. `subject` is the logged line, or the file's path. Returns whether the step starts a fault. */
  onStep(node: string, kind: FileStep | "logged", subject: string): boolean {
    if (!this.#awaitsAny && this.#named.length === 0) return false;
    if (!this.#orchestrator.hasStarted || !this.#instances.has(node)) return false;

    // By the name to record: a pattern such as `logged(committed)`, or the step's template.
    const events = new Map<string, Occurrence[]>();
    for (const trigger of this.#named) {
      if (trigger.kind !== kind || !matchesStep(trigger, subject)) continue;
      const event = `${kind}(${trigger.pattern})`;
      events.set(event, [[event]]);
    }
    const countsAsAnyStep = this.#awaitsAny && this.#services.has(node) && subject.trim() !== "";
    if (countsAsAnyStep) {
      const template = templateOf(kind, subject);
      events.set(template, [...(events.get(template) ?? []), ...this.occurrencesOf(node, template)]);
    }

    let startsFault = false;
    for (const [event, occurrences] of events) {
      if (this.#trigger(node, event, occurrences)) startsFault = true;
    }
    return startsFault;
  }

  /** Records a step of an instance, and returns the `step(…)` events that it counts as. */
  occurrencesOf(node: string, step: string): Occurrence[] {
    const service = this.#services.get(node);
    if (!this.#awaitsAny || service === undefined) return [];

    const key = `${service} ${step}`;
    if (!this.#orchestrator.hasHadFault) this.#usual.add(key);
    const occurrences: Occurrence[] = [[anyStep.distinct, key]];
    if (!this.#usual.has(key)) occurrences.push([anyStep.new, key]);

    const recovery = this.#recoveries.get(node);
    if (recovery === undefined || recovery.has(step) || recovery.size >= RECOVERY_STEPS) return occurrences;
    recovery.add(step);
    return [...occurrences, [anyStep.recovery]];
  }

  /** Triggers the occurrences and records the step. Returns whether a fault started. */
  #trigger(node: string, event: string, occurrences: readonly Occurrence[]): boolean {
    const orchestrator = this.#orchestrator;
    const faults = occurrences.flatMap(([name, key]) =>
      orchestrator.trigger(name, node, key).map(({ fault }) => fault),
    );
    if (faults.length > 0 || this.#records.length < MAX_RECORDS) {
      this.#records.push({ event, operation: orchestrator.serving.operation, atNs: orchestrator.now, faults });
    }
    return faults.length > 0;
  }
}
