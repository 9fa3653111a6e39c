/**
 * What a failed assertion read, and the work that wrote it. Every search for a cause starts from a `Focus`.
 *
 * An item is a table, key, queue or service. A clue is a token of the assertion's message that also occurs in the
 * traffic, weighted by how specific it is. For "order-7 was charged 2 times", `order-7` is a strong clue and `2` a weak
 * one. The first identifiers among the clues are the subjects. The relevance of work is the sum of its clues' weights.
 *
 * A `Work` is a call of the test, a request that a service handles, or a background job. An `Exchange` is one request
 * that it sent, with the reply, and its `shape` is its text without the values. A token is a word or number. An
 * identifier is a token with a digit, other than a number of up to three digits.
 */
import { sumBy } from "../../../data/sum.ts";
import { isWrite, itemOf, type Access, type Exchange, type Work } from "../../../explain/data/exchange.ts";
import { payloadOf } from "./batches.ts";
import { serviceOf, type Recording } from "./recorder.ts";
import { isIdentifier, tokensIn } from "./tokens.ts";

/** As `ServicesResult.failures` has it. */
export interface FailedAssertion {
  /** `setup`, `client`, `check` or `always`. */
  readonly name: string;
  readonly node: string;
  readonly atNs: number;
  /** The user's own text, whose values say which rows are meant. */
  readonly message: string;
}

/** The work and all that it requested from services. */
export const treeOf = (work: Work): Work[] => [
  work,
  ...work.exchanges.flatMap(({ handler }) => (handler === undefined ? [] : treeOf(handler))),
];

/** The work and what requested it, up to a call of the test or a job. */
export const ancestryOf = (work: Work): Work[] => [work, ...(work.request ? ancestryOf(work.request.work) : [])];

export function replyValues({ reply }: Exchange): string[] {
  if (reply?.type === "rows") return reply.rows.flat().map(String);
  if (reply?.type === "value") return [reply.value ?? ""];
  return reply?.type === "status" ? [reply.body] : [];
}

export const tokensOf = (exchange: Exchange): string[] => tokensIn([...exchange.values, ...replyValues(exchange)]);

/** The work that was running the assertion when it failed. */
function failedWork({ works, names }: Recording, { name, node, atNs }: FailedAssertion): Work | undefined {
  const index = [...names.nodes, ...names.clients].indexOf(node);
  const started = works.filter(({ start }) => start.timeNs <= atNs);
  if (name === "check" || name === "setup") {
    return started.findLast(({ kind, end }) => kind === name && end?.timeNs === atNs);
  }

  const onNode = started.filter((work) => work.node === index);
  const isActive = ({ start, end, exchanges, waits }: Work): boolean => {
    const moments = [start, end, ...exchanges.map(({ received }) => received), waits.at(-1)?.until];
    return moments.some((moment) => moment?.timeNs === atNs);
  };
  return onNode.findLast(isActive) ?? onNode.at(-1);
}

/** The stem that `account`, `accounts` and `account_id` share. */
const labelOf = (word: string): string => word.toLowerCase().replace(/(_?id|s)$/, "");

/**
 * How an access names its rows. `WHERE sku = 8` gives `[sku, 8]`, and `WHERE id = 3` on `accounts` gives `[account,
 * 3]`. The key `lot:3` and the path `/lots/3` both give `[lot, 3]`.
 */
function labelsOf({ store, name, where }: Access): (readonly [label: string, value: string])[] {
  if (store === "table") {
    return Object.entries(where).map(([column, value]) => [labelOf(column) || labelOf(name), value]);
  }
  const parts = (where["path"] ?? name).split(/[:/]/);
  return parts.slice(1).map((value, index) => [labelOf(parts[index] as string), value]);
}

export class Focus {
  readonly recording: Recording;
  readonly failure: FailedAssertion;
  /** The work whose assertion failed. */
  readonly failed: Work | undefined;
  /** The failed work's exchanges before the failure, including those of the requests that it made. */
  readonly reads: readonly Exchange[];
  /** The work that wrote or tried to write an item that `reads` touched, in order of its start. */
  readonly writers: readonly Work[];
  /** All work before the failure, other than the test's `setup` and `check`. */
  readonly works: readonly Work[];
  /** The tables, keys and services that the assertion read. */
  readonly items: readonly Pick<Access, "store" | "name">[];
  readonly #items: ReadonlySet<string>;
  /** The values in the assertion's message that distinguish items of work, each with a weight. */
  readonly #clues = new Map<string, number>();
  /** The first identifiers in the message, which usually say what is wrong. */
  readonly subjects: string[] = [];
  readonly #tokens = new Map<Work, ReadonlySet<string>>();
  /** The tokens of the assertion's message. */
  readonly #words: readonly string[];
  /** The words with which the message selects rows, such as `sku` in "SKU 8". */
  readonly #labels = new Set<string>();
  /** The shapes of the exchanges that send a subject. Computed on first use. */
  #shapesOfSubjects: Set<string> | undefined;
  /** By token: the result of `authorOf`. Computed on first use. */
  #authors: Map<string, Work | undefined> | undefined;

  /** `wrongIds` are the ids of values that differ from a passing rerun. They count as identifiers in the message. */
  constructor(recording: Recording, failure: FailedAssertion, wrongIds: readonly string[] = []) {
    this.recording = recording;
    this.failure = failure;
    this.#words = tokensIn([failure.message.slice(0, 2_000)]);
    this.failed = failedWork(recording, failure);

    const isEarlier = ({ sent }: Exchange): boolean => sent.timeNs <= failure.atNs;
    this.reads = (this.failed ? treeOf(this.failed) : []).flatMap(({ exchanges }) => exchanges).filter(isEarlier);
    const isOfTest = (work: Work): boolean => ancestryOf(work).some(({ kind }) => kind === "check" || kind === "setup");
    this.works = recording.works.filter((work) => work.start.timeNs <= failure.atNs && !isOfTest(work));

    const accesses = this.reads.flatMap((exchange) => this.#innermost(exchange));
    this.items = [...new Map(accesses.map(({ store, name }) => [itemOf({ store, name }), { store, name }])).values()];
    this.#items = new Set(this.items.map(itemOf));

    const writers = this.works.filter((work) => this.isWriter(work));
    // A test may assert on its own variables, which any request can have influenced.
    this.writers = writers.length > 0 ? writers : this.works.filter((work) => work.kind !== "call");

    this.#weighClues(wrongIds);
    this.#findLabels();
  }

  /** Fills in `#labels`. If the message says "SKU 8" and some statement has `WHERE sku = 8`, then `sku` is a label. */
  #findLabels(): void {
    const words = this.#words;
    const pairs = new Set(words.slice(1).map((value, index) => `${labelOf(words[index] as string)} ${value}`));
    const selections = [...this.works.flatMap(({ exchanges }) => exchanges), ...this.reads]
      .flatMap(({ accesses }) => accesses)
      .filter(({ verb, store }) => verb !== "insert" || store !== "table");
    for (const [label, value] of selections.flatMap(labelsOf)) {
      if (/\d/.test(value) && pairs.has(`${label} ${value}`)) this.#labels.add(label);
    }
  }

  /** True if the message names a row, as in "account 3", and these exchanges name only other rows of that kind. */
  areOtherRows(exchanges: readonly Exchange[]): boolean {
    const labels = exchanges.flatMap(({ accesses }) => accesses.flatMap(labelsOf));
    const values = labels.flatMap(([label, value]) => (this.#labels.has(label) ? [value] : []));
    return values.length > 0 && !tokensIn(values).some((token) => this.#words.includes(token));
  }

  /** Whether the message has an id that is in the first exchange, and not in the second. */
  namesOnly(exchange: Exchange, other: Exchange): boolean {
    const shared = tokensOf(other);
    const isNamedId = (token: string): boolean => isIdentifier(token) && this.#words.includes(token);
    return tokensOf(exchange).some((token) => isNamedId(token) && !shared.includes(token));
  }

  /** The work that sent a value before any other had it. Undefined if a server's reply had it first. */
  authorOf(token: string): Work | undefined {
    if (this.#authors === undefined) {
      const uses = this.recording.works
        .flatMap(({ exchanges }) => exchanges)
        .flatMap((exchange) => [
          { event: exchange.sent.event, texts: exchange.values, work: exchange.work },
          { event: exchange.replied?.event ?? Infinity, texts: replyValues(exchange), work: undefined },
        ])
        .sort((a, b) => b.event - a.event);

      // The latest use comes first, so the earliest is the one that stays in the map.
      this.#authors = new Map();
      for (const { texts, work } of uses) for (const used of tokensIn(texts)) this.#authors.set(used, work);
    }
    return this.#authors.get(token);
  }

  /** The exchange's accesses. None if its handler queried a database: the accesses of those queries count instead. */
  #innermost({ accesses, handler }: Exchange): readonly Access[] {
    const isQuery = (step: Exchange): boolean =>
      /^(sql|redis|mongodb)$/.test(step.protocol) && step.accesses.length > 0;
    return handler?.exchanges.some(isQuery) ? [] : accesses;
  }

  /**
   * Whether the work writes an item that the assertion read. If that item is a service, its state is not visible in the
   * traffic, so all work of that service counts.
   */
  isWriter(work: Work): boolean {
    const isServiceReadByAssertion =
      work.kind !== "call" && this.#items.has(`service ${serviceOf(work.node, this.recording.names)}`);
    return isServiceReadByAssertion || work.exchanges.some((exchange) => this.writes(exchange));
  }

  /** Whether it accesses a table, key or service that the assertion read. */
  touches({ accesses, client }: Exchange): boolean {
    // A file counts as the state of the service that owns it.
    const owner = `service ${serviceOf(client, this.recording.names)}`;
    return accesses.some((access) => this.#items.has(access.store === "file" ? owner : itemOf(access)));
  }

  /** Whether it is a write, and accesses an item that the assertion read. */
  writes(exchange: Exchange): boolean {
    return exchange.accesses.some(isWrite) && this.touches(exchange);
  }

  /** The tokens that the work sent or received. Of a batch of messages, only the work's own message counts. */
  #tokensOf(work: Work): ReadonlySet<string> {
    const { exchanges, request, message } = work;
    if (!this.#tokens.has(work)) {
      const steps = [...exchanges, ...(request ? [request] : [])].filter((exchange) => exchange !== message?.receive);
      this.#tokens.set(work, new Set([...steps.flatMap(tokensOf), ...(message ? payloadOf(message.delivery) : [])]));
    }
    return this.#tokens.get(work) as ReadonlySet<string>;
  }

  /** The work's tokens that have a digit. A number of up to three digits counts only if it is a clue. */
  identifiersOf(work: Work): string[] {
    return [...this.#tokensOf(work)].filter((token) =>
      /^\d{1,3}$/.test(token) ? this.#clues.has(token) : /\d/.test(token),
    );
  }

  /**
   * Fills in `#clues` and `subjects`. The base weight is 4 for an identifier, 1 for a small number and 0.5 for a word.
   * It is raised if few works have the token, and a little if it comes early in the message. If `order-7` is the first
   * token and two works have it, it weighs 4 * (1 + 1/2 + 1/10) = 6.4.
   */
  #weighClues(wrongIds: readonly string[]): void {
    const works = this.works.filter(({ kind }) => kind !== "call");
    for (const [index, token] of [...new Set([...wrongIds, ...this.#words])].entries()) {
      const isWrongId = wrongIds.includes(token);
      const searched = isWrongId ? this.works : works;
      const count = searched.filter((work) => this.#tokensOf(work).has(token)).length;
      if (count === 0) continue;

      // A number may be a count that only happens to equal an id, and a word may be part of a path.
      let weight = /\d/.test(token) ? 1 : 0.5;
      if (isWrongId || isIdentifier(token)) weight = IDENTIFIER;
      this.#clues.set(token, weight * (1 + 1 / count + 1 / (10 + index)));
      if (weight === IDENTIFIER && this.subjects.length < MAX_SUBJECTS) this.subjects.push(token);
    }
  }

  /** The sum of the weights of the clues that any of the works sent or received. */
  relevanceOf(...works: Work[]): number {
    const has = (token: string): boolean => works.some((work) => this.#tokensOf(work).has(token));
    return sumBy([...this.#clues], ([token, weight]) => (has(token) ? weight : 0));
  }

  /** Whether the exchange sends or receives a clue that weighs at least 1. */
  isMentioned(exchange: Exchange): boolean {
    return this.mentions(tokensOf(exchange));
  }

  /** Whether the exchange sends an identifier that the assertion's message has. */
  names({ values }: Exchange): boolean {
    return tokensIn(values).some((token) => (this.#clues.get(token) ?? 0) >= IDENTIFIER);
  }

  /** The subjects that the exchange sends or receives. */
  subjectsOf(exchange: Exchange): string[] {
    const tokens = this.subjects.length === 0 ? [] : tokensOf(exchange);
    return this.subjects.filter((subject) => tokens.includes(subject));
  }

  /**
   * Whether the exchange is the same kind of step for another item. If the subject is `order-7` and some work sends
   * `INSERT … 'order-7'`, this is true of `INSERT … 'order-8'`.
   */
  isAboutOthers(exchange: Exchange): boolean {
    const sends = ({ values }: Exchange): boolean => tokensIn(values).some((token) => this.subjects.includes(token));
    this.#shapesOfSubjects ??= new Set(
      this.works.flatMap(({ exchanges }) => exchanges.filter(sends).map(({ shape }) => shape)),
    );

    const hasIdentifier = exchange.protocol !== "file" && tokensIn(exchange.values).some(isIdentifier);
    return hasIdentifier && this.#shapesOfSubjects.has(exchange.shape) && this.subjectsOf(exchange).length === 0;
  }

  /** The items that were read for the identifiers in the assertion's message, or all items if none were. */
  get namedItems(): Focus["items"] {
    const named = this.reads
      .filter((exchange) => this.subjectsOf(exchange).length > 0)
      .flatMap((exchange) => this.#innermost(exchange));
    const isCatalog = ({ store, name }: Focus["items"][number]): boolean => store === "table" && name.startsWith("pg_");
    const items = this.items.filter((item) => named.some((access) => itemOf(access) === itemOf(item)));
    return (items.length > 0 ? items : this.items).filter((item) => !isCatalog(item));
  }

  /** Whether the values have a clue that weighs at least 1, as every number and identifier does. */
  mentions(values: readonly string[]): boolean {
    return tokensIn(values).some((token) => (this.#clues.get(token) ?? 0) >= 1);
  }

  /** False if the message names identifiers, and neither the works nor those that requested them have any. */
  mayConcern(...works: Work[]): boolean {
    const identifiers = [...this.#clues].filter(([, weight]) => weight >= IDENTIFIER);
    if (identifiers.length === 0) return true;

    const family = works.flatMap(ancestryOf);
    return identifiers.some(([token]) => family.some((work) => this.#tokensOf(work).has(token)));
  }
}

/** The weight of a clue such as `order-7`. */
export const IDENTIFIER = 4;
const MAX_SUBJECTS = 2;
