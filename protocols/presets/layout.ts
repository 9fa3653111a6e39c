/**
 * Helpers for the presets (models of real products) that find a cluster in Compose files and Kubernetes manifests.
 * `serversBy` picks a product's servers from the containers, by the signs that the preset gives it. A job is a
 * container that only sets up or uses the cluster.
 */
import type { DeployedContainer, FileEntry, Shape } from "../../sim/protocol.ts";
import { lowerCase } from "./files.ts";

interface ServerSigns {
  /** Matches the product's name: in an image's name, in a Dockerfile's name or folder, or in a container's name. */
  readonly image: RegExp;
  /** These match a container's command: `program` if it starts the server, and `tools` if it starts a client tool. */
  readonly program: RegExp;
  readonly tools: RegExp;
  /** The name of an environment variable that only a server has. */
  readonly variable?: RegExp;
  /** The name of a file that only a server mounts. */
  readonly file?: RegExp;
}

/** Words in a container's name that suggest a job. */
const JOB =
  /init|setup|create|seeder|migrat|backup|restore|load|export|proxy|client|(^|[-_])(cli|ui|fix|test|tools?)($|[-_])/i;
/** The end of a name that only tells members apart, such as `-replica-2`. */
const MEMBER_SUFFIX = /([-_]?(master|primary|slave|replica|secondary|node|seed|\d+))+$/;

/** The part of an image's name that only says how it is packaged, as in `docker-etcd`. */
const PACKAGING = /^(docker|openshift|kubernetes|k8s|alpine)-|-(docker|openshift|kubernetes|k8s|alpine)$/g;

const TEMPLATE = /\.(tpl|tmpl|template|j2)$/;
/** Words in a path that do not say which program is built. */
const GENERIC_WORDS =
  /^(docker(file)?|images?|build|node|server|db|pg|postgres(ql)?|cluster|ha|master|primary|slave|replica|secondary|)$/;

/** The telling words of its Dockerfile's name, or else of its folder: ["patroni"] for `patroni/Dockerfile`. */
function buildWords({ build = "" }: DeployedContainer): string[] {
  const wordsOf = (name = ""): string[] =>
    lowerCase(name)
      .split(/[^a-z]+/)
      .filter((word) => !GENERIC_WORDS.test(word));
  const [file, folder] = build.split("/").toReversed();
  return wordsOf(file).length > 0 ? wordsOf(file) : wordsOf(folder);
}

/** A container's name without its role or number: `redis` for `redis-replica-2`. */
const stemOf = ({ name }: DeployedContainer): string => name.replace(MEMBER_SUFFIX, "");

/**
 * Returns a function that picks the servers among containers. The first sign that applies decides: the command, the
 * build folder, a job's name, the configuration, the image, and last the container's name. A job's name comes before
 * the image, because setup jobs often use the server's image.
 */
export const serversBy =
  ({ image, program, tools, variable, file }: ServerSigns) =>
  (containers: readonly DeployedContainer[]): DeployedContainer[] => {
    const hasVariable = (container: DeployedContainer): boolean =>
      Object.keys(container.environment).some((key) => variable?.test(key));
    const hasFile = ({ mounts = [] }: DeployedContainer): boolean =>
      mounts.some((name) => file?.test(name.replace(TEMPLATE, "")));
    const buildsServer = (container: DeployedContainer): boolean => {
      const words = buildWords(container);
      return words.length > 0 && words.every((word) => image.test(word));
    };

    const configuredStems = containers.filter(hasVariable).map(stemOf);
    const serverBuilds = containers.filter(buildsServer);

    return containers.filter((container) => {
      if (program.test(container.command)) return true;
      if (tools.test(container.command)) return false;

      const isConfigured = hasVariable(container) || hasFile(container);
      const isJob = JOB.test(container.name);
      if (buildsServer(container) && (container.command === "" || !isJob)) {
        if (isConfigured) return true;
        // If another container of the same build mounts a configuration, this one is only a template.
        return !serverBuilds.some((other) => other.build === container.build && hasFile(other));
      }

      if (isJob) return false;
      if (isConfigured) return true;
      if (container.image !== "") {
        const imageName = container.image.split("/").at(-1)!;
        return image.test(imageName.replace(PACKAGING, ""));
      }

      const buildsOtherProgram = serverBuilds.length > 0 && buildWords(container).length > 0;
      if (buildsOtherProgram) return false;

      // Only the name is left. If variables configure other servers, it must also resemble one of theirs.
      const stem = stemOf(container);
      return image.test(stem) && (configuredStems.length === 0 || configuredStems.includes(stem));
    });
  };

/** The number of members in etcd's `initial-cluster`, such as `a=url1,a=url2,b=url3` (2). Undefined for a template. */
export function etcdMembersIn(list: string): number | undefined {
  const items = list.split(",").filter((item) => item.trim() !== "");
  const hasTemplateLogic = /\{%|\{\{-? *range/.test(list);
  if (hasTemplateLogic || !items.every((item) => item.includes("="))) return undefined;

  const names = items.map((item) => item.split("=")[0]!.trim());
  return new Set(names).size;
}

/** The version at the start of the image's tag: `3.5.9` for `v3.5.9-alpine`. */
export const versionOf = (container: DeployedContainer | undefined): string | undefined =>
  /^v?(\d+(\.\d+){0,2})/.exec(container?.tag ?? "")?.[1];

/** Whether `version` is older than `major.minor`. A missing version or minor number counts as the latest. */
export function isBefore(version: string | undefined, major: number, minor = 0): boolean {
  const [first = Infinity, second = Infinity] = version?.split(".").map(Number) ?? [];
  return first < major || (first === major && second < minor);
}

export const entryNamed = (entries: readonly FileEntry[], pattern: RegExp): FileEntry | undefined =>
  entries.find(({ name }) => pattern.test(name));

/** The positive integer that the text spells, if any. */
export const countIn = (text: string | undefined): number | undefined =>
  /^[1-9]\d*$/.test(text ?? "") ? Number(text) : undefined;

/** The rows of `assess` in which it matters when a node syncs its disk. */
export const DISK_ROWS = ["restart", "crash", "slow-disk", "quorum", "zone", "power-cut"];

export const colocated: Shape = {
  type: "boolean",
  default: false,
  weakens: true,
  summary: "Each controller shares a machine with the server of its number, so the faults of `assess` hit both.",
};

export const firstSave: Shape = {
  type: "duration",
  default: 0,
  retention: true,
  weakens: true,
  summary: "When a new server first saves its data, as an older one would have done. 0 means at the usual time.",
};

/**
 * A note if the files state several cluster names, or else false. Names with a variable, such as `${NAME}`, are
 * ignored.
 */
export function severalClusters(noun: string, names: readonly string[]): string | false {
  const stated = [...new Set(names)].filter((name) => name !== "" && !/[${]/.test(name));
  if (stated.length < 2) return false;
  return `the files have several ${noun} (${stated.join(", ")}), so they describe several clusters, and all servers are counted as one`;
}
