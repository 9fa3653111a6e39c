/** Finds the writes with which services change what `check` has read, after it has passed. */
import type { LateWrite } from "../../runtime/process.ts";
import { abridge } from "../../wire/bytes.ts";
import { isAcknowledgement, isReceive, readsOf, writesOf, type Access, type Operation } from "../../wire/operation.ts";
import { overlaps } from "../../wire/overlap.ts";
import { isIdentifier, tokensIn } from "../cause/data/tokens.ts";

const MAX_TEXT = 60;
/** Each write is compared with each read. */
const MAX_KEPT = 2_000;

interface Write {
  readonly operation: Operation;
  readonly node: string;
  readonly atNs: number;
}

export class LateWrites {
  #stage: "workload" | "checking" | "passed" = "workload";
  #passedNs = 0;
  /** What the test has sent, whose ids tell its data from a service's housekeeping. */
  readonly #ofTest: Operation[] = [];
  /** What was read during the last attempt of `check`. */
  #reads: Operation[] = [];
  #writes: Write[] = [];
  /** The earlier writes that only assign. Repeating one is taken to change nothing, as in a periodic sync. */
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
    if (node === undefined) this.#ofTest.push(operation);
    if (this.#stage === "checking" && this.#reads.length < MAX_KEPT) this.#reads.push(operation);
    if (node === undefined || writesOf(operation).length === 0) return;
    if (this.#stage !== "passed" && onlyAssigns(operation)) this.#assigned.push(operation);
    if (this.#stage === "passed" && this.#writes.length < MAX_KEPT) this.#writes.push({ operation, node, atNs });
  }

  /** Call it at the end of the run, when it is known which writes took effect. */
  first(): LateWrite | undefined {
    if (this.#writes.length === 0) return undefined;
    const read = this.#reads.flatMap(readsOf);
    const ids = new Set(this.#ofTest.flatMap(({ values }) => tokensIn(values).filter(isIdentifier)));
    const isSameItem = (a: Access, b: Access): boolean => a.store === b.store && a.name === b.name;
    const changesRead = (operation: Operation): boolean => {
      const hasId = tokensIn(operation.values).some((token) => ids.has(token));
      // A script may only be polling, which its reply does not show.
      const isKnown = operation.script === undefined;
      return writesOf(operation).some((write) =>
        read.some((one) => (hasId ? isSameItem(write, one) : isKnown && overlaps(write, one))),
      );
    };
    const late = this.#writes.find(
      ({ operation }) =>
        operation.applied !== undefined &&
        !isReceive(operation) &&
        !isAcknowledgement(operation) &&
        changesRead(operation) &&
        !this.#isRepeat(operation),
    );
    if (late === undefined) return undefined;
    return { node: late.node, atNs: late.atNs, text: abridge(late.operation.text, MAX_TEXT), passedNs: this.#passedNs };
  }

  #isRepeat(operation: Operation): boolean {
    const isRival = (one: Operation): boolean =>
      one.applied !== undefined && writesOf(one).some((a) => writesOf(operation).some((b) => overlaps(a, b)));
    return onlyAssigns(operation) && this.#assigned.findLast(isRival)?.text === operation.text;
  }
}

const onlyAssigns = (operation: Operation): boolean => writesOf(operation).every(({ verb }) => verb === "set");
