/**
 * Random streams: each source of chance draws from its own, named for what it decides, so that adding one leaves the
 * draws of all others as they were. The generator is Baagøe's Alea, as seedrandom ships it.
 */
import alea from "seedrandom/lib/alea.js";
import type { Alea, AleaState } from "seedrandom/lib/alea.js";

/** `ahead`: samples that were drawn and not handed out yet, the next one last. */
export type StreamState = AleaState & { readonly ahead?: readonly number[] };

/**
 * Alea mixes the last letters of its seed poorly: the first draws of `1/node/n1` to `1/node/n5` lie close together in
 * four of a hundred seeds, where independent ones do in one, and every first election would see too many split votes.
 * Draws later than the first few show nothing of it.
 */
const WARM_UP = 8;

/** How many samples are drawn at a time, at most. */
const BATCH = 32;

/** One stream. Each method takes a fixed number of draws from the generator: next() one, all others two. */
export class Stream {
  /** A seed until the first draw: seeding takes as long as hundreds of draws, and many streams of a run have none. */
  #source: Alea | string;
  #ahead: number[] | undefined;
  #sampled = 0;

  /** A stream that begins from a seed, or goes on from the state of another. */
  constructor(from: string | StreamState) {
    this.#source = typeof from === "string" ? from : alea("", { state: from });
    this.#ahead = typeof from === "string" ? undefined : from.ahead?.slice();
  }

  /** Begins anew from a seed, for all who hold it. */
  renew(seed: string): void {
    this.#source = seed;
    this.#ahead = undefined;
  }

  get #generator(): Alea {
    const source = this.#source;
    return typeof source === "string" ? (this.#source = seeded(source)) : source;
  }

  /**
   * `draw(this)`, for a stream that serves this one distribution and nothing else. A busy stream draws a batch ahead: a sample
   * is a long chain of arithmetic, and the processor can work on several at once.
   */
  sample(draw: (stream: Stream) => number): number {
    const ahead = this.#ahead;
    return ahead !== undefined && ahead.length > 0 ? (ahead.pop() as number) : this.#drawAhead(draw);
  }

  #drawAhead(draw: (stream: Stream) => number): number {
    const next = draw(this);
    if (++this.#sampled < BATCH) return next;
    const ahead = (this.#ahead ??= []);
    while (ahead.length < BATCH) ahead.push(draw(this));
    ahead.reverse();
    return next;
  }

  /** From 0 up to, and without, 1: a multiple of 2^-32. */
  next(): number {
    const generator = this.#generator;
    return generator();
  }

  /** From 0 up to, and without, 1: a multiple of 2^-53. */
  double(): number {
    return this.#generator.double();
  }

  /** A whole number from 0 up to, and without, n. RangeError unless n is a whole number from 1 to 2^53. */
  below(n: number): number {
    if (!(n >= 1 && n <= 2 ** 53 && Math.floor(n) === n)) throw new RangeError(`cannot sample a whole number below ${n}`);
    // (1 - 2^-53) × n rounds to a number below n for every n up to 2^53. A number's chance is off by at most 2^-53,
    // which is a share of n × 2^-53 of it.
    return Math.floor(this.#generator.double() * n);
  }

  /** A whole number from min to max, both included. RangeError unless they are safe integers in order, less than 2^53 apart. */
  between(min: number, max: number): number {
    if (!(Number.isSafeInteger(min) && Number.isSafeInteger(max) && min <= max && max - min < 2 ** 53)) {
      throw new RangeError(`cannot sample a whole number from ${min} to ${max}`);
    }
    return min + this.below(max - min + 1);
  }

  /** What the stream would go on from. */
  state(): StreamState {
    return this.#ahead === undefined ? this.#generator.state() : { ...this.#generator.state(), ahead: this.#ahead.slice() };
  }
}

function seeded(seed: string): Alea {
  const generator = alea(seed, { state: true });
  for (let draw = 0; draw < WARM_UP; draw += 1) generator();
  return generator;
}

/** The streams of one seed, by name. */
export class Streams {
  readonly seed: number;
  readonly #streams = new Map<string, Stream>();
  readonly #byRoot = new Map<string, Map<string, Stream>>();
  /** What streams that are in use elsewhere had come to when this was copied, until they are asked for here. */
  #copied: ReadonlyMap<string, StreamState> = new Map();

  /** What stands before the names. */
  #root: string;

  constructor(seed: number) {
    this.seed = seed;
    this.#root = String(seed);
  }

  /** From now on other luck: what has been drawn stands, and every stream goes on from another seed. */
  renew(luck: number): void {
    this.#root = `${this.#root}/luck/${luck}`;
    this.#copied = new Map();
    for (const [name, stream] of this.#streams) stream.renew(`${this.#root}/${name}`);
  }

  /** The stream of a name: the same object each time. It begins from the seed and the name alone, whenever it is first asked for. */
  get(name: string): Stream {
    let stream = this.#streams.get(name);
    if (stream === undefined) {
      stream = new Stream(this.#copied.get(name) ?? `${this.#root}/${name}`);
      this.#streams.set(name, stream);
    }
    return stream;
  }

  /** `get(`${root}/${name}`)`, for callers that ask at every message: a new string must be flattened and hashed. */
  below(root: string, name: string): Stream {
    let byName = this.#byRoot.get(root);
    if (byName === undefined) this.#byRoot.set(root, (byName = new Map()));
    let stream = byName.get(name);
    if (stream === undefined) byName.set(name, (stream = this.get(`${root}/${name}`)));
    return stream;
  }

  /** Streams that go on as these would, and their own way. A stream is built when it is asked for: a copy costs little. */
  copy(): Streams {
    const copy = new Streams(this.seed);
    const states = new Map(this.#copied);
    for (const [name, stream] of this.#streams) states.set(name, stream.state());
    copy.#copied = states;
    copy.#root = this.#root;
    return copy;
  }
}
