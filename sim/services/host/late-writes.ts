/**
 * Finds a late write: one with which a service changes data that `check` read, after `check` has passed. For example,
 * a retry that arrives late may duplicate an order that `check` has already counted.
 *
 * `onRequest` gets each decoded request. `onAttempt` and `onPass` mark the start and the success of an attempt of
 * `check`, and a new attempt starts the search again.
 */
import type { LateWrite } from "../../runtime/process.ts";
import { abridge } from "../../wire/bytes.ts";
import { isAcknowledgement, isReceive, readsOf, writesOf, type Access, type Operation } from "../../wire/operation.ts";
import { overlaps } from "../../wire/overlap.ts";
import { isIdentifier, tokensIn } from "../cause/data/tokens.ts";

const MAX_TEXT = 60;
/** Limits the reads and writes that are kept, because each write is compared with each read. */
const MAX_KEPT = 2_000;

interface Write {
  readonly operation: Operation;
  readonly node: string;
  readonly atNs: number;
}

export class LateWrites {
  #stage: "workload" | "checking" | "passed" = "workload";
  #passedNs = 0;
  /** The test's requests. Their ids distinguish the test's data from a service's housekeeping. */
  readonly #testRequests: Operation[] = [];
  /** What was read during the last attempt of `check`. */
  #reads: Operation[] = [];
  /** The services' writes since `check` passed. */
  #writes: Write[] = [];
  /** The earlier writes that only set values. Repeating one, as a periodic job may, is assumed to change nothing. */
  readonly #assigned: Operation[] = [];

  onAttempt(): void {
    this.#stage = "checking";
    this.#reads = [];
    this.#writes = [];
  }

  onPass(nowNs: number): void {
    this.#stage = "passed";
    this.#passedNs = nowNs;
  }

  /** `node` is unset for a request of the test. */
  onRequest(operation: Operation, node: string | undefined, atNs: number): void {
    if (node === undefined) this.#testRequests.push(operation);
    if (this.#stage === "checking" && this.#reads.length < MAX_KEPT) this.#reads.push(operation);
    if (node === undefined || writesOf(operation).length === 0) return;

    if (this.#stage !== "passed" && onlyAssigns(operation)) this.#assigned.push(operation);
    if (this.#stage === "passed" && this.#writes.length < MAX_KEPT) this.#writes.push({ operation, node, atNs });
  }

  /** The first late write. Call it at the end of the run, when it is known which writes took effect. */
  first(): LateWrite | undefined {
    if (this.#writes.length === 0) return undefined;

    const readAccesses = this.#reads.flatMap(readsOf);
    const testIds = new Set(this.#testRequests.flatMap(({ values }) => tokensIn(values).filter(isIdentifier)));
    const isSameItem = (a: Access, b: Access): boolean => a.store === b.store && a.name === b.name;
    const changesRead = (operation: Operation): boolean => {
      // If the write has an id that the test sent, such as `order-7`, it is enough that `check` read the same table or
      // key. Any other write must be to rows that it may have read.
      const hasTestId = tokensIn(operation.values).some((token) => testIds.has(token));
      const affects = (write: Access, read: Access): boolean => {
        if (hasTestId) return isSameItem(write, read);
        // A server-side script counts as a write, but it may only be polling.
        return operation.script === undefined && overlaps(write, read);
      };
      return writesOf(operation).some((write) => readAccesses.some((read) => affects(write, read)));
    };

    const late = this.#writes.find(({ operation }) => {
      if (operation.applied === undefined) return false;
      // Taking or acknowledging a message stores no data.
      if (isReceive(operation) || isAcknowledgement(operation)) return false;
      return changesRead(operation) && !this.#isRepeat(operation);
    });
    if (late === undefined) return undefined;
    return { node: late.node, atNs: late.atNs, text: abridge(late.operation.text, MAX_TEXT), passedNs: this.#passedNs };
  }

  /** Whether it is an assignment with the same text as the last earlier one that was applied to the same data. */
  #isRepeat(operation: Operation): boolean {
    const wroteSameData = (earlier: Operation): boolean =>
      earlier.applied !== undefined && writesOf(earlier).some((a) => writesOf(operation).some((b) => overlaps(a, b)));
    return onlyAssigns(operation) && this.#assigned.findLast(wroteSameData)?.text === operation.text;
  }
}

const onlyAssigns = (operation: Operation): boolean => writesOf(operation).every(({ verb }) => verb === "set");
