/** The engine's own copy of a text. As a key, any other copy is looked up each time it is used. */
export function interned(text: string): string {
  const table = Object.create(null) as { [key: string]: true };
  table[text] = true;
  return Object.keys(table)[0] as string;
}
