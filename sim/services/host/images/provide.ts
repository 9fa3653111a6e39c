/** Gets a scenario's images before it runs, so that progress is shown once, and workers find them in the cache. */
import { programsOfTest } from "../../../scenario/services/test-commands.ts";
import { displayPath } from "../../../platform/machine.ts";
import { isSameImage, labelOf, requireImage, type ImageOptions, type ImageSource } from "../../images/find.ts";
import { newerSource } from "../../images/stale.ts";
import { ProgramError } from "../../../guests/programs/errors.ts";
import type { Loader } from "../loader.ts";
import { InputError, type Diagnostic } from "../../../scenario/reading/diagnostics.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { loaderOf, type Container, type Deployment, type ServiceConfig } from "../../../scenario/services/config.ts";
import { isImagePath } from "../../../scenario/services/image-names.ts";
import { digestWarnings, type Digests } from "./digests.ts";
import { buildInputs } from "./inputs.node.ts";

/** A service, or the test, that runs an image. */
interface ImageUser {
  readonly name?: string;
  readonly container: Container;
  readonly place?: ServiceConfig["place"];
}

interface NeededImage {
  readonly source: ImageSource;
  readonly users: readonly ImageUser[];
}

/**
 * The distinct images of the services, the test and the releases. Those that are built come first, because another
 * service may refer to such an image by name.
 */
function imagesOf(deployment: Deployment): NeededImage[] {
  const { services, imageReleases = [] } = deployment;
  const owners = [...services, ...[programsOfTest(deployment) ?? []].flat()];
  const users = owners
    .flatMap(({ container, ...owner }): ImageUser[] => (container === undefined ? [] : [{ ...owner, container }]))
    .toSorted((a, b) => Number(a.container.build === undefined) - Number(b.container.build === undefined));
  const sources = [
    ...users.map(({ container }): ImageSource => container),
    ...imageReleases.map((image) => ({ image })),
  ];
  const labels = sources.map(labelOf);
  return sources
    .filter((source, at) => labels.indexOf(labelOf(source)) === at)
    .map((source) => ({ source, users: users.filter(({ container }) => labelOf(container) === labelOf(source)) }));
}

/**
 * Runs `attempt`, and converts its ProgramError to a diagnostic at the first service that uses the image.
 * With `canLeaveOut`, the hint suggests excluding the services if they all come from a Compose project.
 */
function problemsOf(attempt: () => void, { users }: NeededImage, file: string, canLeaveOut = false): Diagnostic[] {
  try {
    attempt();
    return [];
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;

    const place = users[0]?.place ?? { file, line: 1, column: 1 };
    // Only a Compose project has services in another file.
    const isComposed = canLeaveOut && users.length > 0 && users.every((user) => (user.place?.file ?? file) !== file);
    const without = `To run without it, add ${users.map(({ name }) => name).join(", ")} to \`compose.without\` in ${file}.`;
    const hint = [error.hint ?? [], isComposed ? without : []].flat().join(" ");
    return [{ ...place, message: error.message, ...(hint !== "" && { hint }) }];
  }
}

/** Prints a note if a source file is newer than the image that was built from it. */
function noteNewerSource({ source, users }: NeededImage, folder: string, digest: string, options: ImageOptions): void {
  if (options.build || options.say === undefined) return;
  if (source.build === undefined || source.build.external) return;

  const containers = users.map(({ container }) => container);
  const newer = newerSource(source, folder, digest, buildInputs(source.build, containers, folder));
  if (newer !== undefined) {
    options.say(`note: ${displayPath(newer)} is newer than ${labelOf(source)}; --build rebuilds it`);
  }
}

/**
 * Builds, pulls or exports each image as `options` allows. Returns their digests, and the scenario with a warning for
 * each digest that differs from the recorded one. Throws an InputError that lists every missing image, before any is
 * built or pulled.
 */
export function provideImages(scenario: Scenario, options: ImageOptions): { scenario: Scenario; digests?: Digests } {
  const { deployment, protocol, file, warnings = [] } = scenario;
  const needed = deployment === undefined ? [] : imagesOf(deployment);
  if (deployment === undefined || needed.length === 0) return { scenario };

  const workspace = (loaderOf(protocol) as Loader).workspace(deployment.folder);
  const willBeBuilt = ({ source }: NeededImage): boolean =>
    options.build && needed.some((other) => other.source.build !== undefined && isSameImage(other.source, source));
  const missing = needed
    .filter((image) => !willBeBuilt(image))
    .flatMap((image) => problemsOf(() => requireImage(image.source, workspace.folder, options), image, file, true));

  // Even if an image is missing, archives are unpacked, because their problems show only when they are read.
  const wanted = missing.length === 0 ? needed : needed.filter(({ source }) => isImagePath(source.image ?? ""));
  const found: [label: string, digest: string][] = [];
  const provide = (image: NeededImage): void => {
    const digest = workspace.digestOf(image.source, options);
    noteNewerSource(image, workspace.folder, digest, options);
    found.push([labelOf(image.source), digest]);
  };
  const problems = [...missing, ...wanted.flatMap((image) => problemsOf(() => provide(image), image, file))];
  if (problems.length > 0) throw new InputError(problems);

  const digests = Object.fromEntries(found);
  const changes = digestWarnings(deployment.imageDigests ?? {}, digests);
  return { scenario: changes.length === 0 ? scenario : { ...scenario, warnings: [...warnings, ...changes] }, digests };
}
