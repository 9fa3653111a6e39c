/** `compose`: a Docker Compose project whose services the scenario runs. */
import type { FileShape } from "../reading/shape.ts";

const texts = (summary: string): FileShape => ({ type: "oneOrMany", of: { type: "scalar" }, summary });

export const composeShape: FileShape = {
  type: "either",
  summary: "A Compose file, a list that is merged in order, or a folder. `services` then adds to its services.",
  scalar: { type: "oneOrMany", of: { type: "text" } },
  map: {
    type: "fields",
    noun: "key of `compose`",
    required: ["files"],
    aliases: { file: "files", profile: "profiles", environment: "env", exclude: "without" },
    fields: {
      files: texts("The files or the folder."),
      profiles: texts("The active profiles. Default: COMPOSE_PROFILES in `.env`."),
      env: { type: "map", values: { type: "scalar" }, summary: "Values for `${VARIABLES}`, which override `.env`." },
      without: texts("Services that do not run."),
      unshared: texts("Named volumes of which each instance may have its own copy."),
    },
  },
};
