/** An import with `--images`: a scenario that refers to the Compose files. */
import { sentenceOf, translate } from "../../../services/compose/services.ts";
import type { Project } from "../../../services/compose/project.ts";
import { listOf } from "../../../services/compose/values.ts";
import { containerOf } from "./container.ts";
import { notesOnVariables } from "./installed.ts";
import { pathsFrom, type Plan } from "./mapped.ts";

export function imagesPlan(project: Project): Plan {
  const root = project.folder;
  const files = project.files.map(pathsFrom(root).written);
  const impossible = translate({ files }, root).findings.filter(({ severity }) => severity === "unsimulated");
  const without = [...new Set(impossible.map(({ service }) => service.name))];
  const { services, findings } = translate({ files, without }, root);
  const unshared = findings.flatMap(({ volume, severity }) => (severity === "warning" ? [] : (volume ?? [])));
  const settings = { ...(without.length > 0 && { without }), ...(unshared.length > 0 && { unshared }) };
  const written = files.length === 1 ? files[0] : files;
  const inactive = [...project.inactive.values()].map(({ name, fields }) => {
    return `${name} does not run unless \`compose.profiles\` has ${listOf(fields["profiles"]).join(" or ")}.`;
  });
  return {
    root,
    keys: { compose: Object.keys(settings).length === 0 ? written : { files: written, ...settings } },
    called: [...services.keys()].map((service) => containerOf(service, project)),
    notes: [
      ...notesOnVariables(project),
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
