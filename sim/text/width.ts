/** How many columns a text takes, its colours left out. All that we print is one column a character. */
export function width(text: string): number {
  return [...text.replace(/\u001b\[\d+m/g, "")].length;
}

/** For the packages that lay out the help. */
export default width;
