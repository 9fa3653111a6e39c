/** A zone's region: one of `regions`, which come from `network.regions`, or else its name up to the first hyphen. */
export function regionOf(zone: string, regions?: readonly string[]): string {
  if (regions !== undefined) return regions.find((region) => zone.startsWith(`${region}-`)) ?? zone;
  const dash = zone.indexOf("-");
  return dash < 0 ? zone : zone.slice(0, dash);
}
