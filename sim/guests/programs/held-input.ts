/**
 * The input of a paused program. Its kernel takes each segment when it arrives. What follows from that for the program
 * waits here until the node resumes and the segment is delivered, so that the work still belongs to that message.
 */

interface Batch {
  readonly segment: object;
  readonly acts: (() => void)[];
}

export class HeldInput {
  readonly #batches: Batch[] = [];

  get isHolding(): boolean {
    return this.#batches.length > 0;
  }

  /** What is passed from now on waits for this segment. */
  holdFor(segment: object): void {
    this.#batches.push({ segment, acts: [] });
  }

  /** Nothing overtakes what is held. */
  pass(act: () => void): void {
    if (this.isHolding) this.#batches.at(-1)?.acts.push(act);
    else act();
  }

  /** Passes on what waits for this segment, or everything if it was not held. Returns whether it was. */
  release(segment: object): boolean {
    if (!this.isHolding) return false;
    const at = this.#batches.findIndex((batch) => batch.segment === segment);
    for (const { acts } of this.#batches.splice(0, at < 0 ? Infinity : at + 1)) for (const act of acts) act();
    return at >= 0;
  }
}
