/**
 * Binary search: the first position from `low` on that fails a test, or `high` if all before it pass. Every position
 * that passes must come before every one that fails.
 */
export function bisect(low: number, high: number, isBefore: (position: number) => boolean): number {
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
