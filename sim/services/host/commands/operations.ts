/** Adds the operations that one command records to the run's history. */
import type { Operation, Value } from "../../../protocol.ts";
import type { Deployment } from "../../../scenario/services/config.ts";
import { commandsOf } from "../../../scenario/services/test-commands.ts";
import type { OperationRecord } from "../../../guests/contract/records.ts";
import type { ClientCtx } from "../test-process.ts";

type RecordingCtx = ClientCtx & { invoke(f: string, key: string, value: Value): Operation };

export class OperationRecorder {
  count = 0;
  readonly #ctx: RecordingCtx;
  readonly #known: readonly string[];
  /** By `process`. */
  readonly #open = new Map<string, Operation>();

  constructor(ctx: ClientCtx, deployment: Deployment) {
    this.#ctx = ctx as RecordingCtx;
    this.#known = commandsOf(deployment)?.operations ?? [];
  }

  /** Returns why the record is wrong, if it is. */
  add(record: OperationRecord): string | undefined {
    const open = this.#open.get(record.process);
    if (record.step === "invoke") {
      if (!this.#known.includes(record.f)) {
        return `the model has no operation \`${record.f}\`, only ${this.#known.join(", ")}; set \`model\` in the scenario`;
      }
      if (open !== undefined) {
        return `a ${open.f} is still in progress; complete it, or give concurrent operations different \`process\` values`;
      }
      this.count += 1;
      this.#open.set(record.process, this.#ctx.invoke(record.f, record.key, record.value ?? null));
      return undefined;
    }

    if (open === undefined) return "no operation with this `process` is in progress";
    const { step, value, error } = record;
    if (step === "ok" && value === undefined && (open.f === "read" || open.f === "txn")) {
      return `the result of a ${open.f} needs a \`value\`, which may be null`;
    }
    this.#open.delete(record.process);
    if (step === "ok") this.#ctx.complete(open, { type: step, ...(value !== undefined && { value }) });
    else this.#ctx.complete(open, { type: step, error: error ?? (step === "fail" ? "failed" : "unknown") });
    return undefined;
  }

  /** The command has ended, so the outcome of its open operations is unknown. */
  abandon(): void {
    for (const open of this.#open.values()) this.#ctx.complete(open, { type: "info", error: "the command ended" });
    this.#open.clear();
  }
}
