/** The keys of a service that runs from an image. */
import type { FileShape } from "../reading/shape.ts";

const words = (summary: string): FileShape => ({
  type: "oneOrMany",
  of: { type: "scalar" },
  keepsOne: true,
  mayBeEmpty: true,
  summary,
});

const build: FileShape = {
  type: "either",
  summary: "The folder from which `--build` builds the image. `image`, if it is given, is the image's name.",
  scalar: { type: "text" },
  map: {
    type: "fields",
    optional: true,
    fields: {
      context: { type: "text", summary: "The folder. Default: the scenario's." },
      dockerfile: { type: "text", summary: "A path that starts at `context`. Default: `Dockerfile`." },
      args: { type: "map", values: { type: "scalar" }, summary: "Values for the Dockerfile's `ARG`s." },
      target: { type: "scalar", summary: "The stage to build." },
      external: { type: "boolean", summary: "Another tool builds `image`, so Splitbrain neither builds nor pulls it." },
    },
  },
};

const mount: FileShape = {
  type: "fields",
  required: ["from", "to"],
  fields: {
    from: { type: "text", summary: "A file or folder of the project. It is never changed." },
    to: { type: "text", summary: "Its absolute path in the image." },
    readOnly: { type: "boolean", summary: "Makes writes fail. Otherwise they are private to the instance." },
  },
};

const limit: FileShape = {
  type: "either",
  scalar: { type: "integer", min: -1 },
  map: {
    type: "fields",
    optional: true,
    required: ["soft", "hard"],
    fields: {
      soft: { type: "integer", min: -1, summary: "The limit in effect." },
      hard: { type: "integer", min: -1, summary: "The most to which a process may raise it." },
    },
  },
};

export const healthcheck: FileShape = {
  type: "either",
  summary: "A command that says when the service is ready. It overrides the image's, and `false` turns that off.",
  scalar: { type: "boolean" },
  map: {
    type: "fields",
    optional: true,
    aliases: { start_period: "startPeriod", start_interval: "startInterval" },
    fields: {
      test: words("A string for `sh -c`, or a list, which may start with `CMD` or `CMD-SHELL`."),
      interval: { type: "duration", summary: "The time between checks. Default: 30s." },
      timeout: { type: "duration", summary: "A check that takes longer has failed. Default: 30s." },
      retries: { type: "integer", min: 0, summary: "This many failures in a row make it unhealthy. Default: 3." },
      startPeriod: { type: "duration", summary: "Failures do not count for this long after a start." },
      startInterval: { type: "duration", summary: "The time between checks in that period. Default: 5s." },
    },
  },
};

export const imageFields: { readonly [key: string]: FileShape } = {
  image: { type: "text", summary: "A name such as `postgres:16`, or the path of a docker-archive or an OCI layout." },
  build,
};

/** All but `volumes` require `image` or `build`. */
export const containerFields: { readonly [key: string]: FileShape } = {
  entrypoint: words("Replaces the image's ENTRYPOINT, and drops its CMD. `[]` leaves none."),
  user: { type: "scalar", summary: "Replaces the image's USER: a name or a number, and optionally `:GROUP`." },
  workdir: { type: "text", summary: "Replaces the image's WORKDIR." },
  hostname: { type: "scalar", summary: "Replaces the instance's name as the name of its machine." },
  stopSignal: { type: "scalar", summary: "Replaces the image's STOPSIGNAL, such as `SIGINT`." },
  init: { type: "boolean", summary: "Process 1 is an init that passes signals on, instead of the entry point." },
  stdinOpen: { type: "boolean", summary: "Standard input stays open, instead of being empty." },
  ulimits: { type: "map", values: limit, summary: "Resource limits, such as `nofile: 65536`. -1 is unlimited." },
  mounts: { type: "list", of: mount, summary: "Files and folders of the project that the image sees." },
  volumes: {
    type: "oneOrMany",
    of: { type: "text" },
    summary:
      "Absolute paths of folders that `deploy` keeps, besides the image's VOLUMEs. Without an image, they become writable.",
  },
};
