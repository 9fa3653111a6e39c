/** An import with `--images`: a scenario that refers to the Compose files. */
import { sentenceOf, translate } from "../services.ts";
import type { Project, Service } from "../project.ts";
import { listOf } from "../values.ts";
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

/** `hasChosen`: the importer has chosen the project's profiles, so the scenario must name them. */
export function imagesPlan(project: Project, hasChosen: boolean, choice?: string): Plan {
  const root = project.folder;
  const files = project.files.map(pathsFrom(root).written);
  const containers = (all: ReadonlyMap<string, Service>) => [...all.values()].map((one) => containerOf(one, project));
  const suites = suitesIn(root, choice);
  const suite = ownSuite(suites, containers(project.services), containers(project.inactive), root, Boolean(choice));
  const needed = suite?.service === undefined ? [] : profilesNeededBy(suite.service, project);
  const chosen = (hasChosen || needed.length > 0) && { profiles: [...new Set([...project.profiles, ...needed])] };
  const whole = translate({ files, ...chosen }, root);
  const impossible = whole.findings.filter(({ severity }) => severity === "unsimulated");
  const runners = [...whole.project.services.keys()].filter((name) => suite?.isRunner && name === suite.service?.name);
  const without = [...new Set([...impossible.map(({ service }) => service.name), ...runners])];
  const own = impossible.some(({ service }) => service.name === suite?.service?.name) ? undefined : suite;
  const { services, findings } = translate({ files, ...chosen, without, testService: own?.service?.name }, root);
  const unshared = findings.flatMap(({ volume, severity }) => (severity === "warning" ? [] : (volume ?? [])));
  const settings = { ...chosen, ...(without.length > 0 && { without }), ...(unshared.length > 0 && { unshared }) };
  const written = files.length === 1 ? files[0] : files;
  const unused = [...whole.project.inactive.values()].filter(({ name }) => name !== own?.service?.name);
  const inactive = unused.map(({ name, fields }) => {
    return `${name} does not run unless \`compose.profiles\` has ${listOf(fields["profiles"]).join(" or ")}.`;
  });
  const started = [...services].filter(([, keys]) => !("testOnly" in keys));
  const running = new Map(started.map(([service, keys]) => [containerOf(service, project), keys]));
  const waits = waitsForServers(running);
  const hasWaits = Object.keys(waits).length > 0;
  return {
    root,
    keys: {
      compose: Object.keys(settings).length === 0 ? written : { files: written, ...settings },
      ...(hasWaits && { services: waits }),
    },
    test: own?.test,
    called: [...running.keys()],
    notes: [
      ...notesOnVariables(project),
      ...(own?.notes ?? []),
      ...(own?.suite ? notesOnSuites(root, [own.suite]) : []),
      ...(hasWaits ? [WHY_WAITS] : []),
      ...inactive,
      ...impossible.map((one) => `${sentenceOf(one)}, so it is left out.`),
      ...findings.map((one) =>
        unshared.includes(one.volume ?? "")
          ? `${sentenceOf(one)}. Each gets its own copy, so remove \`unshared\` if they exchange files.`
          : `${sentenceOf(one)}.`,
      ),
    ],
    services: new Map(),
    flags: ["--pull", ...([...services.values()].some((keys) => "build" in keys) ? ["--build"] : [])],
  };
}
