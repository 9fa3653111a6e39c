/** A singly linked list, on which the specifications of text replay insertions. */
export interface Link<Item> {
  /** Undefined in a link that only marks a position. */
  readonly item: Item | undefined;
  next: Link<Item> | undefined;
}

export const newLink = <Item>(item?: Item, next?: Link<Item>): Link<Item> => ({ item, next });

/** Inserts an item, or only a mark, right after a link. */
export function insertAfter<Item>(link: Link<Item>, item?: Item): Link<Item> {
  link.next = newLink(item, link.next);
  return link.next;
}

export function itemsFrom<Item>(first: Link<Item>): Item[] {
  const items: Item[] = [];
  for (let link: Link<Item> | undefined = first; link !== undefined; link = link.next) {
    if (link.item !== undefined) items.push(link.item);
  }
  return items;
}
