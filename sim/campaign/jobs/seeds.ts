/** The seed of a campaign's run. After the largest safe integer, the seeds go on from 0. */
export function seedAt(firstSeed: number, index: number): number {
  const left = Number.MAX_SAFE_INTEGER - firstSeed;
  return index <= left ? firstSeed + index : index - left - 1;
}
