/** Random streams whose choices and timer delays can be pinned. A stream's name says whose samples it supplies. */
import { Stream, Streams } from "../kernel/stream.ts";
import type { Sample, SampleSubject, Timing } from "./timing.ts";

/** The streams of handlers (`node/n1`, `node/n1/config`), and those by which clients and the operator choose nodes and backoffs. */
const OF_HANDLERS = /^node\/([^/]+)(?:\/(.+))?$/;
const OF_CLIENTS = /^(?:workload\/)?([^/]+)\/(retry|hedge|target|received)$/;

/** The subject of a stream's choices; undefined if they cannot be pinned. */
export function choiceOf(stream: string): SampleSubject | undefined {
  const [, node, purpose = "pick"] = OF_HANDLERS.exec(stream) ?? OF_CLIENTS.exec(stream) ?? [];
  return node === undefined ? undefined : { kind: "choice", node, name: purpose };
}

/** The subject of a timer whose delay a handler's stream samples. */
export function timerOf(stream: string, timer: string): SampleSubject {
  const [, node = "", part] = OF_HANDLERS.exec(stream) ?? [];
  return { kind: "timer", node, name: part === undefined ? timer : `${part}/${timer}` };
}

/** Streams whose choices and timer delays go through a {@link Timing}. */
export class PinnedStreams extends Streams {
  readonly #streams: Streams;
  readonly #timing: Timing;
  readonly #pinned = new Map<string, Stream>();

  constructor(streams: Streams, timing: Timing) {
    super(streams.seed);
    this.#streams = streams;
    this.#timing = timing;
  }

  override get(name: string): Stream {
    const known = this.#pinned.get(name);
    if (known !== undefined) return known;

    const stream = this.#streams.get(name);
    const [, node, purpose] = OF_HANDLERS.exec(name) ?? OF_CLIENTS.exec(name) ?? [];
    const pinned = node === undefined ? stream : new PinnedStream(stream, this.#timing, node, purpose);
    this.#pinned.set(name, pinned);
    return pinned;
  }

  override renew(luck: number): void {
    this.#streams.renew(luck);
  }

  override copy(): Streams {
    return this.#streams.copy();
  }
}

class PinnedStream extends Stream {
  readonly #stream: Stream;
  readonly #timing: Timing;
  readonly #choice: SampleSubject;
  readonly #timerPrefix: string;

  constructor(stream: Stream, timing: Timing, node: string, purpose: string | undefined) {
    super(stream.state());
    this.#stream = stream;
    this.#timing = timing;
    this.#choice = { kind: "choice", node, name: purpose ?? "pick" };
    this.#timerPrefix = purpose === undefined ? "" : `${purpose}/`;
  }

  override double(): number {
    return this.#timing.sample(this.#choice, { value: this.#stream.double() }).value;
  }

  override below(n: number): number {
    return Math.floor(this.double() * n);
  }

  /** A pinned delay stays within the range that the protocol asks for. */
  override between(min: number, max: number, timer?: string): number {
    if (timer === undefined) return min + this.below(max - min + 1);
    const subject = { kind: "timer", node: this.#choice.node, name: `${this.#timerPrefix}${timer}` } as const;

    const clamp = ({ value }: Sample): Sample => ({ value: Math.min(max, Math.max(min, value)) });
    return this.#timing.sample(subject, { value: this.#stream.between(min, max) }, clamp).value;
  }
}
