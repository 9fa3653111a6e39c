/**
 * Translates one Compose service into the keys of a scenario service that runs an image.
 *
 * Omitted: the retry limit of `restart: on-failure:3`, and builds that need a remote context, additional contexts,
 * secrets or SSH. `support.ts` reports the other keys that are not simulated.
 */
import { builtin, displayPath } from "../../platform/machine.ts";
import { isFile } from "./files.ts";
import { isRemote } from "./long-form.ts";
import { envFilesOf, environmentOf, resolved, type Project, type Service } from "./project.ts";
import { fileWith, storageOf } from "./storage.ts";
import { findingsOfKeys, refusal, warning, type Finding } from "./support.ts";
import { fieldsOf, isTrue, textOf, type Fields } from "./values.ts";
import { mapValues } from "../../data/records.ts";
import { isRecord } from "../../data/is-record.ts";

export interface Translated {
  /** The caller omits the keys whose value is undefined or empty. */
  readonly keys: Fields;
  readonly findings: readonly Finding[];
}

/** How the scenario writes an absolute path. */
export type Relative = (path: string) => string;

export function containerOf(service: Service, project: Project, relative: Relative): Translated {
  const { fields } = service;
  const { mounts, volumes, findings } = storageOf(service, project);
  const image = imageOf(service, project, relative);
  const missingEnvFiles = envFilesOf(service).filter(({ path, required }) => required && !isFile(path));

  const keys = {
    ...image.keys,
    command: wordsOf(fields["command"]),
    entrypoint: wordsOf(fields["entrypoint"]),
    user: textOf(fields["user"]) || undefined,
    workdir: textOf(fields["working_dir"]) || undefined,
    hostname: textOf(fields["hostname"]) || undefined,
    stopSignal: textOf(fields["stop_signal"]),
    init: isTrue(fields["init"]) || fields["pid"] === "host" || undefined,
    stdinOpen: isTrue(fields["stdin_open"]) || undefined,
    ulimits: mapValues(fieldsOf(fields["ulimits"]), limitOf),
    env: environmentOf(service),
    mounts: mounts.map((mount) => ({ ...mount, from: relative(mount.from) })),
    volumes,
    healthcheck: healthCheckOf(fields["healthcheck"]),
    restart: restartOf(fields),
  };

  return {
    keys,
    findings: [
      ...findingsOfKeys(service),
      ...image.findings,
      ...findings,
      ...missingEnvFiles.map(({ path }) =>
        refusal(service, "env_file", `needs ${displayPath(path)}, which does not exist`),
      ),
    ],
  };
}

/**
 * Converts a ulimit, or a map of its soft and hard limits, to numbers. After `${VAR}` interpolation it is a string.
 * Some projects write a huge number for no limit, which becomes -1.
 */
function limitOf(value: unknown): unknown {
  if (isRecord(value)) return mapValues(value, limitOf);
  return Number(value) > Number.MAX_SAFE_INTEGER ? -1 : Number(value);
}

/** A scenario writes an empty command as an empty string. */
const wordsOf = (value: unknown): unknown => (Array.isArray(value) && value.length === 0 ? "" : (value ?? undefined));

/** The service whose `build` makes its image. Several often share an image that only one of them builds. */
export function builderOf(service: Service, { services }: Project): Service | undefined {
  const { image } = service.fields;
  const builders = [service, ...services.values()].filter(({ fields }) => fields["build"] !== undefined);
  const buildsSameImage = ({ fields }: Service): boolean => image !== undefined && fields["image"] === image;
  return builders.find((builder) => builder === service || buildsSameImage(builder));
}

/** The `image` and `build` keys. A built image without a name gets Compose's default name, `project-service`. */
function imageOf(service: Service, project: Project, relative: Relative): Translated {
  const name = textOf(service.fields["image"]) || undefined;
  const builder = builderOf(service, project);
  if (builder === undefined) {
    const findings = name === undefined ? [refusal(service, undefined, "has neither `image` nor `build`")] : [];
    return { keys: { image: name }, findings };
  }

  const image = name ?? `${project.name}-${service.name}`.toLowerCase();
  const build = fieldsOf(builder.fields["build"]);
  const context = textOf(build["context"]) ?? project.folder;
  const unsupportedKey = ["additional_contexts", "secrets", "ssh"].find((key) => key in build);
  if (isRemote(context) || unsupportedKey !== undefined) {
    const reason = unsupportedKey === undefined ? "has a remote build context" : `has \`build.${unsupportedKey}\``;
    // If the project names the image, it may be in a registry. With Compose's default name it is not, so the scenario
    // says that something else must build it (`external`).
    const text = `${reason}, so --build does not build ${image}; use \`docker compose build\``;
    return {
      keys: { image, ...(name === undefined && { build: { external: true } }) },
      findings: builder === service ? [warning(service, "build", text)] : [],
    };
  }

  const inline = textOf(build["dockerfile_inline"]);
  const args = resolved(build["args"], builder);
  const settings = {
    context: relative(context),
    dockerfile:
      inline === undefined ? textOf(build["dockerfile"]) : builtin("path").relative(context, fileWith(inline)),
    target: textOf(build["target"]) || undefined,
    args: Object.keys(args).length > 0 ? args : undefined,
  };
  return { keys: { image, build: settings }, findings: [] };
}

function healthCheckOf(value: unknown): Fields | false | undefined {
  const { test, interval, timeout, retries, start_period, start_interval, disable } = fieldsOf(value);
  if (isTrue(disable)) return false;
  return {
    test,
    interval: durationOf(interval),
    timeout: durationOf(timeout),
    retries: retries === undefined ? undefined : Number(retries),
    startPeriod: durationOf(start_period),
    startInterval: durationOf(start_interval),
  };
}

const NANOSECONDS: { readonly [unit: string]: number } = {
  ns: 1,
  us: 1e3,
  µs: 1e3,
  ms: 1e6,
  s: 1e9,
  m: 6e10,
  h: 36e11,
};
const DURATION_PART = /(\d+\.?\d*|\.\d+)(ns|us|µs|ms|s|m|h)/g;

/** Converts a duration such as `1m30s` to nanoseconds. Invalid text is kept, so that the scenario reader reports it. */
function durationOf(value: unknown): string | undefined {
  const text = textOf(value);
  if (text === undefined || text === "") return text;
  if (text === "0") return "0s";
  const isDuration = text.replace(DURATION_PART, "") === "";
  if (!isDuration) return text;

  const parts = Array.from(
    text.matchAll(DURATION_PART),
    ([, count, unit = ""]) => Number(count) * (NANOSECONDS[unit] ?? 1),
  );
  return `${Math.round(parts.reduce((sum, part) => sum + part))}ns`;
}

/** Compose's other names for the scenario's restart policies. */
const RESTARTS: { readonly [word: string]: string } = {
  "unless-stopped": "always",
  any: "always",
  none: "no",
  false: "no",
};

/** As in Compose, a service does not restart by default. The limit of `on-failure:3` is dropped. */
function restartOf({ restart, deploy }: Fields): string {
  const policy = fieldsOf(deploy)["restart_policy"];
  const written = policy === undefined ? textOf(restart) : (textOf(fieldsOf(policy)["condition"]) ?? "any");
  const condition = (written || "no").replace(/^on-failure:\d+$/, "on-failure");
  return Object.hasOwn(RESTARTS, condition) ? (RESTARTS[condition] as string) : condition;
}
