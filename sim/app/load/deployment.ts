/** What a scenario of services needs before it runs: its images, and the time that its suite takes. */
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { measuredSettings } from "../../services/host/commands/first-run.ts";
import type { ImageOptions } from "../../services/images/find.ts";
import { provideImages } from "../../services/host/images/provide.ts";

type Parse = (more: readonly Override[], seed: number | undefined) => Scenario;

/** The suite is timed with the file's own seed, so that every seed and every shard gets the same settings. */
export function prepareDeployment(given: Scenario, parse: Parse, seed: number | undefined, images: ImageOptions) {
  const provided = provideImages(given, images);
  const measured = measuredSettings(given, (more) => parse(more, undefined));
  if (measured.length === 0) return provided;
  const settings = measured.map(({ path, value }) => `${path}: ${value}`).join(", ");
  images.say?.(`note: one call of the suite without faults gave these settings: ${settings}`);
  const { warnings } = provided.scenario;
  return { ...provided, measured, scenario: { ...parse(measured, seed), ...(warnings && { warnings }) } };
}
