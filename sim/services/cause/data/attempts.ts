/**
 * Records the connections that a real program fails to establish while it serves a request. Each `connect` call
 * becomes one of the request's `waits`, and is removed again when its SYN-ACK arrives. The waits that remain are the
 * failed attempts. A mark is the record of a system call, and a `Work` is here the request being served.
 */
import type { TraceEvent } from "../../../trace/event.ts";
import type { Names } from "../../../explain/names.ts";
import type { Mark, Moment, Wait, Work } from "../../../explain/data/exchange.ts";

/** Two failed attempts are enough to show a loop of retries. */
const MAX_FAILURES = 2;

type Attempt = readonly [Work, Wait];

export class Attempts {
  readonly #names: Names;
  /** By node and local port. */
  readonly #open = new Map<string, Attempt>();
  /** Those keys, by the SYN-ACK. A paused server's kernel sends it before the attempt's mark has been read. */
  readonly #accepted = new Map<number, string>();

  constructor(names: Names) {
    this.#names = names;
  }

  /** For the mark of a `connect`. `work` is the request that its thread read last. */
  onMark(mark: Mark, work: Work | undefined, at: Moment): void {
    const unreached = this.#names.nodes.indexOf(mark.peer ?? "");
    if (work === undefined || unreached < 0) return;
    const hasEnded = work.end !== undefined || work.abandoned !== undefined;
    if (hasEnded) return;
    if (work.waits.filter((wait) => wait.unreached !== undefined).length >= MAX_FAILURES) return;

    const wait = { from: at, until: at, frames: [], mark, unreached };
    work.waits.push(wait);
    this.#open.set(`${work.node} ${mark.port}`, [work, wait]);
  }

  /** For a SYN-ACK that is sent to `port`. */
  onAccepted({ peer, message }: TraceEvent, port: number): void {
    this.#accepted.set(message, `${peer} ${port}`);
  }

  /** Once the SYN-ACK arrives, the connection is established and is no wait any more. */
  onDeliver({ message }: TraceEvent): void {
    const [work, wait] = this.#open.get(this.#accepted.get(message) ?? "") ?? [];
    if (work === undefined || wait === undefined) return;
    if (work.end !== undefined || !work.waits.includes(wait)) return;

    work.waits.splice(work.waits.indexOf(wait), 1);
  }
}
