/** Gets a scenario's images before it runs, so that progress is shown once, and workers find them in the cache. */
import { displayPath } from "../../guests/async/machine.ts";
import { labelOf, type ImageOptions, type ImageSource } from "../../guests/images/find.ts";
import { newerSource } from "../../guests/images/stale.ts";
import { ProgramError } from "../../guests/programs/errors.ts";
import type { Loader } from "../../guests/services/loader.ts";
import { InputError, type Diagnostic } from "../../scenario/reading/diagnostics.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { loaderOf, type Deployment, type ServiceConfig } from "../../scenario/services/config.ts";
import { digestWarnings, type Digests } from "./digests.ts";

interface Needed {
  readonly source: ImageSource;
  readonly place?: ServiceConfig["place"];
}

/** Builds come first, because another service may name the image that one of them builds. */
function imagesOf({ services, test, imageReleases = [] }: Deployment): Needed[] {
  const owners = [...services, ...(typeof test === "object" ? [test] : [])];
  const own = owners.flatMap(({ container, place }) => (container === undefined ? [] : { source: container, place }));
  const all: Needed[] = [...own, ...imageReleases.map((image) => ({ source: { image } }))];
  return all
    .toSorted((a, b) => Number(a.source.build === undefined) - Number(b.source.build === undefined))
    .filter(({ source }, at, sorted) => sorted.findIndex((one) => labelOf(one.source) === labelOf(source)) === at);
}

/** Throws an InputError that lists each image that is missing. */
export function provideImages(scenario: Scenario, options: ImageOptions): { scenario: Scenario; digests?: Digests } {
  const { deployment, protocol, file, warnings = [] } = scenario;
  const needed = deployment === undefined ? [] : imagesOf(deployment);
  if (deployment === undefined || needed.length === 0) return { scenario };
  const workspace = (loaderOf(protocol) as Loader).workspace(deployment.folder);
  const problems: Diagnostic[] = [];
  const found = needed.flatMap(({ source, place = { file, line: 1, column: 1 } }) => {
    try {
      const [label, digest] = [labelOf(source), workspace.digestOf(source, options)];
      const newer = options.build ? undefined : newerSource(source, workspace.folder, digest);
      if (newer !== undefined) options.say?.(`note: ${displayPath(newer)} is newer than ${label}; --build rebuilds it`);
      return [[label, digest] as const];
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      problems.push({ ...place, message: error.message, ...(error.hint && { hint: error.hint }) });
      return [];
    }
  });
  if (problems.length > 0) throw new InputError(problems);
  const digests = Object.fromEntries(found);
  const changes = digestWarnings(deployment.imageDigests ?? {}, digests);
  return { scenario: changes.length === 0 ? scenario : { ...scenario, warnings: [...warnings, ...changes] }, digests };
}
