/** What happens outside a stopped run waits here until the session's loop takes it. */
export class Inbox<Item> {
  readonly #items: Item[] = [];
  #wake: (() => void) | undefined;

  add(item: Item): void {
    this.#items.push(item);
    this.#wake?.();
  }

  take(): Item | undefined {
    return this.#items.shift();
  }

  /** Until it has an item, or at most for this much wall time. */
  async wait(limitMs?: number): Promise<void> {
    if (this.#items.length > 0) return;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      if (limitMs !== undefined) timer = setTimeout(resolve, limitMs);
    });
    clearTimeout(timer);
  }
}
