interface Cell<Item> {
  readonly item: Item;
  next: Cell<Item> | undefined;
}

/** A first-in, first-out queue. An array that fills and empties at every event would allocate new storage each time. */
export class Fifo<Item> implements Iterable<Item> {
  length = 0;
  #head: Cell<Item> | undefined;
  #tail: Cell<Item> | undefined;

  constructor(items: Iterable<Item> = []) {
    for (const item of items) this.push(item);
  }

  get first(): Item | undefined {
    return this.#head?.item;
  }

  push(item: Item): void {
    const cell = { item, next: undefined };
    if (this.#tail === undefined) this.#head = cell;
    else this.#tail.next = cell;
    this.#tail = cell;
    this.length += 1;
  }

  shift(): Item | undefined {
    const cell = this.#head;
    if (cell === undefined) return undefined;
    this.#head = cell.next;
    if (cell.next === undefined) this.#tail = undefined;
    cell.next = undefined; // Or a dead cell in the old generation keeps all later ones alive.
    this.length -= 1;
    return cell.item;
  }

  *[Symbol.iterator](): Iterator<Item> {
    for (let cell = this.#head; cell !== undefined; cell = cell.next) yield cell.item;
  }
}
