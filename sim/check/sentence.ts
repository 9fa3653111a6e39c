/**
 * A checker's sentence, with its times and operations still typed. Times are worded last, because how far one can be
 * rounded depends on the others in the sentence.
 */
import { formatInstant } from "../text/times.ts";

/** What a piece of a sentence describes: an operation with its result, or only when it returned. */
interface Topic {
  readonly kind: "result" | "return";
  /** The operation's position in the history. */
  readonly operation: number;
}

interface Instant {
  readonly timeNs: number;
}

export type Text = string | Sentence;

export class Sentence {
  readonly #parts: readonly (Text | Instant)[];
  readonly #topic: Topic | undefined;

  constructor(parts: readonly (Text | Instant)[], topic?: Topic) {
    this.#parts = parts.filter((part) => part !== "");
    this.#topic = topic;
  }

  /** Times are rounded to the millisecond, with more digits where two would look equal. */
  toString(): string {
    return this.withoutReturns([]);
  }

  /** The text without the times at which these operations returned. */
  withoutReturns(operations: readonly number[]): string {
    const leaves = this.#leaves(operations);
    const times = leaves.flatMap((leaf) => (typeof leaf === "object" ? [leaf.timeNs] : []));
    return leaves.reduce<string>((text, leaf) => {
      if (leaf === undefined) return text.trimEnd();
      return text + (typeof leaf === "string" ? leaf : formatInstant(leaf.timeNs, times));
    }, "");
  }

  /** If the sentence starts with the result of this operation: that piece, and the rest. */
  splitAfterResult(operation: number): readonly [result: Sentence, rest: Sentence] | undefined {
    if (this.#topic?.kind === "result" && this.#topic.operation === operation) return [this, new Sentence([])];
    const [first, ...others] = this.#parts;
    const split = first instanceof Sentence ? first.splitAfterResult(operation) : undefined;
    return split && [split[0], new Sentence([split[1], ...others])];
  }

  /** An omitted time leaves `undefined`. */
  #leaves(omitted: readonly number[]): (string | Instant | undefined)[] {
    if (this.#topic?.kind === "return" && omitted.includes(this.#topic.operation)) return [undefined];
    return this.#parts.flatMap((part) => (part instanceof Sentence ? part.#leaves(omitted) : [part]));
  }
}

/** The tag for a template that contains a sentence. Without it, that sentence's times are rounded too early. */
export function say(texts: TemplateStringsArray, ...values: readonly unknown[]): Sentence {
  const partOf = (value: unknown): Text => (value instanceof Sentence ? value : String(value));
  return new Sentence(texts.flatMap((text, at) => (at < values.length ? [text, partOf(values[at])] : [text])));
}

export function joined(items: readonly Text[], separator: string): Sentence {
  return new Sentence(items.flatMap((item, at) => (at === 0 ? [item] : [separator, item])));
}
