/**
 * Plans an import with `--images`. The scenario refers to the Compose files and adds only what they lack: profiles,
 * the services to exclude (`without`), the volumes that each service gets a copy of (`unshared`), and a start order.
 */
import { sentenceOf, translate } from "../services.ts";
import type { Project, Service } from "../project.ts";
import { listOf } from "../values.ts";
import type { Finding } from "../support.ts";
import { containerOf } from "./container.node.ts";
import { notesOnVariables } from "./installed.node.ts";
import { pathsFrom, type Plan } from "./mapped.node.ts";
import { ownSuite } from "./own-suite.node.ts";
import { profilesNeededBy } from "./profiles.ts";
import { waitsForServers } from "./start-order.ts";
import { notesOnSuites, suitesIn } from "./suites.node.ts";

const WHY_WAITS =
  "`after` makes services wait for the databases and brokers, because a program loads in no simulated time. " +
  "Remove it to test the Compose file's own order.";

/**
 * `hasChosenProfiles`: the importer chose the project's profiles, so the scenario must name them.
 * `choice` is the value of `--test`.
 */
export function imagesPlan(project: Project, hasChosenProfiles: boolean, choice?: string): Plan {
  const root = project.folder;
  const files = project.files.map(pathsFrom(root).written);
  const containers = (services: ReadonlyMap<string, Service>) =>
    [...services.values()].map((service) => containerOf(service, project));
  // The project's own test suite, and the profiles that its service needs. `candidate.isRunner` says that this service
  // exists only to run the tests.
  const suites = suitesIn(root, choice);
  const candidate = ownSuite(suites, containers(project.services), containers(project.inactive), root, Boolean(choice));
  const testService = candidate?.service;
  const needed = testService === undefined ? [] : profilesNeededBy(testService, project);
  const mustNameProfiles = hasChosenProfiles || needed.length > 0;
  const profileKeys = mustNameProfiles && { profiles: [...new Set([...project.profiles, ...needed])] };

  // The first translation finds what to exclude: services that cannot be simulated, and one that only runs tests.
  const fullTranslation = translate({ files, ...profileKeys }, root);
  const unsimulated = fullTranslation.findings.filter(({ severity }) => severity === "unsimulated");
  const runner = candidate?.isRunner ? testService?.name : undefined;
  const excludedRunners = [...fullTranslation.project.services.keys()].filter((name) => name === runner);
  const without = [...new Set([...unsimulated.map(({ service }) => service.name), ...excludedRunners])];
  const suite = unsimulated.some(({ service }) => service.name === testService?.name) ? undefined : candidate;

  // The second translation is of the services that remain.
  const { services, findings } = translate({ files, ...profileKeys, without, testService: suite?.service?.name }, root);
  // A refusal about a volume means that several instances write to it. Listing it under `unshared` accepts that.
  const unshared = findings.flatMap(({ volume, severity }) => (severity === "warning" ? [] : (volume ?? [])));
  const settings = { ...profileKeys, ...(without.length > 0 && { without }), ...(unshared.length > 0 && { unshared }) };
  const composeFiles = files.length === 1 ? files[0] : files;
  const inactive = [...fullTranslation.project.inactive.values()].filter(({ name }) => name !== suite?.service?.name);

  // A `testOnly` service lends its image to the test, and does not run.
  const started = [...services].filter(([, keys]) => !("testOnly" in keys));
  const running = new Map(started.map(([service, keys]) => [containerOf(service, project), keys]));
  const waits = waitsForServers(running);
  const hasWaits = Object.keys(waits).length > 0;

  return {
    root,
    keys: {
      compose: Object.keys(settings).length === 0 ? composeFiles : { files: composeFiles, ...settings },
      ...(hasWaits && { services: waits }),
    },
    test: suite?.test,
    called: [...running.keys()],
    notes: [
      ...notesOnVariables(project),
      ...(suite?.notes ?? []),
      ...(suite?.suite ? notesOnSuites(root, [suite.suite]) : []),
      ...(hasWaits ? [WHY_WAITS] : []),
      ...inactive.map(inactiveNote),
      ...unsimulated.map((finding) => `${sentenceOf(finding)}, so it is left out.`),
      ...findings.map((finding) => findingNote(finding, unshared)),
    ],
    services: new Map(),
    flags: ["--pull", ...([...services.values()].some((keys) => "build" in keys) ? ["--build"] : [])],
  };
}

function findingNote(finding: Finding, unshared: readonly string[]): string {
  if (!unshared.includes(finding.volume ?? "")) return `${sentenceOf(finding)}.`;
  return `${sentenceOf(finding)}. Each gets its own copy, so remove \`unshared\` if they exchange files.`;
}

const inactiveNote = ({ name, fields }: Service): string =>
  `${name} does not run unless \`compose.profiles\` has ${listOf(fields["profiles"]).join(" or ")}.`;
