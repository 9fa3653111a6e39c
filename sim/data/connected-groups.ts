/** The connected components of a graph, in the order of their first items. A link in either direction joins two items. */
export function connectedGroups<Item>(items: readonly Item[], areLinked: (a: Item, b: Item) => boolean): Item[][] {
  const ungrouped = new Set(items);
  const groups: Item[][] = [];
  for (const first of ungrouped) {
    const group = [first];
    ungrouped.delete(first);
    // The loop also visits the items that it adds.
    for (const item of group) {
      for (const other of ungrouped) {
        if (!areLinked(item, other) && !areLinked(other, item)) continue;
        ungrouped.delete(other);
        group.push(other);
      }
    }
    groups.push(group);
  }
  return groups;
}
