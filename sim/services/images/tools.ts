/** The installed tools that find, pull, build and export images. Splitbrain itself never contacts a registry. */
import type { Build } from "../../scenario/services/config.ts";
import { builtin } from "../../platform/machine.ts";
import { ProgramError } from "../../guests/programs/errors.ts";
import { findIn, statusOf } from "../../guests/programs/search-path.ts";

/** Each function returns the tool's arguments. Skopeo has no store of images, and so has only `download`. */
interface Store {
  /** Prints the id of a local image, or fails. */
  inspect(name: string): string[];
  /** A docker-archive, because the OCI format drops HEALTHCHECK. */
  save(id: string, file: string): string[];
  build(mayPull: boolean): string[];
}

export interface Tool {
  readonly name: string;
  readonly store?: Store;
}

/** Names the one tool to use. */
const CHOICE = "SPLITBRAIN_IMAGE_TOOL";

const buildahFlags = (mayPull: boolean): string[] => [
  "--layers",
  "--format=docker",
  mayPull ? "--pull=missing" : "--pull-never",
];

/** Some of Buildx's drivers keep the result in their own cache without `--load`, which the legacy builder refuses. */
function usesBuildx(): boolean {
  const options = { encoding: "utf8", timeout: INSPECT_LIMIT_MS } as const;
  return /\s--load\b/.test(builtin("child_process").spawnSync("docker", ["build", "--help"], options).stdout ?? "");
}

const tools: readonly Tool[] = [
  {
    name: "docker",
    store: {
      inspect: (name) => ["image", "inspect", "--format", "{{.Id}}", name],
      save: (id, file) => ["save", "--output", file, id],
      build: () => ["build", ...(usesBuildx() ? ["--load"] : [])],
    },
  },
  {
    name: "podman",
    store: {
      inspect: (name) => ["image", "inspect", "--format", "{{.Id}}", name],
      save: (id, file) => ["save", "--quiet", "--format", "docker-archive", "--output", file, id],
      build: (mayPull) => ["build", ...buildahFlags(mayPull)],
    },
  },
  {
    name: "buildah",
    store: {
      inspect: (name) => ["inspect", "--type", "image", "--format", "{{.FromImageID}}", name],
      save: (id, file) => ["push", "--quiet", id, `docker-archive:${file}`],
      build: (mayPull) => ["bud", ...buildahFlags(mayPull)],
    },
  },
  { name: "skopeo" },
];

/** Docker's client is often installed alone, as in a CI container. */
function mayHaveEngine(): boolean {
  const { DOCKER_HOST, DOCKER_CONTEXT, DOCKER_CONFIG, HOME } = process.env;
  const paths = ["/var/run/docker.sock", `${DOCKER_CONFIG ?? `${HOME}/.docker`}/contexts`];
  return Boolean(DOCKER_HOST || DOCKER_CONTEXT) || paths.some((path) => statusOf(path) !== undefined);
}

/** In the order of preference. */
export function installedTools(): Tool[] {
  const choice = process.env[CHOICE];
  const installed = tools.filter(({ name }) => findIn([name]) !== undefined);
  if (!choice) return installed.filter(({ name }) => name !== "docker" || mayHaveEngine());
  const chosen = installed.filter(({ name }) => name === choice);
  if (chosen.length > 0) return chosen;
  const hint = `Set it to one of ${tools.map(({ name }) => name).join(", ")} that is installed, or unset it.`;
  throw new ProgramError(`${CHOICE} is \`${choice}\`, and there is no such tool on the PATH`, hint);
}

const INSPECT_LIMIT_MS = 60_000;

/** Undefined if the tool has no such image, or does not work. */
export function localId({ name: tool, store }: Tool, name: string): string | undefined {
  if (store === undefined) return undefined;
  const options = { encoding: "utf8", timeout: INSPECT_LIMIT_MS } as const;
  const { status, stdout } = builtin("child_process").spawnSync(tool, store.inspect(name), options);
  return status === 0 ? /^(?:sha256:)?([\da-f]{64})$/m.exec(stdout)?.[1] : undefined;
}

/** Whether it can reach its engine or its store. */
export function works({ name, store }: Tool): boolean {
  const options = { stdio: "ignore", timeout: INSPECT_LIMIT_MS } as const;
  return store === undefined || builtin("child_process").spawnSync(name, ["info"], options).status === 0;
}

/** The tool's output goes to standard error, or else into the error. */
export function runTool(
  { name }: Tool,
  args: readonly string[],
  isShown: boolean,
  failure: string,
  hint?: string,
): void {
  const { status, stderr, error } = builtin("child_process").spawnSync(name, args, {
    encoding: "utf8",
    stdio: isShown ? ["ignore", 2, 2] : ["ignore", "ignore", "pipe"],
    maxBuffer: Infinity,
  });
  if (status === 0) return;
  const reason = error?.message ?? stderr?.trim().split("\n").at(-1);
  throw new ProgramError(`${name} ${failure}${reason ? `: ${reason}` : "; its output is above"}`, hint);
}

/** `context` is a real path. */
export function buildArguments(tool: Tool, name: string, build: Build, context: string, mayPull: boolean): string[] {
  return [
    ...(tool.store?.build(mayPull) ?? []),
    `--tag=${name}`,
    `--file=${builtin("path").resolve(context, build.dockerfile)}`,
    ...Object.entries(build.args).map(([key, value]) => `--build-arg=${key}=${value}`),
    ...(build.target === undefined ? [] : [`--target=${build.target}`]),
    context,
  ];
}
