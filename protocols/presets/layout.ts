/**
 * For the functions that find a cluster in Compose files and manifests. `serversBy` picks a system's servers from the
 * containers, by the signs that a preset gives it. A job is a container that only sets up or uses the cluster.
 */
import type { DeployedContainer, FileEntry, Shape } from "../../sim/protocol.ts";
import { lowerCase } from "./files.ts";

interface ServerSigns {
  /** Matches the last part of an image's name, or a word of the folder or the name of a service that is built. */
  readonly image: RegExp;
  /** In a command: the server's program, and those of its clients. */
  readonly program: RegExp;
  readonly tools: RegExp;
  /** A variable that only a server has. */
  readonly variable?: RegExp;
  /** The name of a file that only a server mounts. */
  readonly file?: RegExp;
}

const JOB =
  /init|setup|create|seeder|migrat|backup|restore|load|export|proxy|client|(^|[-_])(cli|ui|fix|test|tools?)($|[-_])/i;
const MEMBER_SUFFIX = /([-_]?(master|primary|slave|replica|secondary|node|seed|\d+))+$/;

/** The part of an image's name that only says how it is packaged, as in `docker-etcd`. */
const PACKAGING = /^(docker|openshift|kubernetes|k8s|alpine)-|-(docker|openshift|kubernetes|k8s|alpine)$/g;

const TEMPLATE = /\.(tpl|tmpl|template|j2)$/;
/** Words in a path that do not say which program is built. */
const NEUTRAL =
  /^(docker(file)?|images?|build|node|server|db|pg|postgres(ql)?|cluster|ha|master|primary|slave|replica|secondary|)$/;

/** The words of its Dockerfile's name, or else of that file's folder. */
function buildWords({ build = "" }: DeployedContainer): string[] {
  const wordsOf = (name = ""): string[] =>
    lowerCase(name)
      .split(/[^a-z]+/)
      .filter((word) => !NEUTRAL.test(word));
  const [file, folder] = build.split("/").toReversed();
  return wordsOf(file).length > 0 ? wordsOf(file) : wordsOf(folder);
}

/** A container's name without its role or number: `redis` for `redis-replica-2`. */
const stemOf = ({ name }: DeployedContainer): string => name.replace(MEMBER_SUFFIX, "");

/** A command decides first, then a build folder, and then a name. Jobs that set a cluster up often have its image too. */
export const serversBy =
  ({ image, program, tools, variable, file }: ServerSigns) =>
  (containers: readonly DeployedContainer[]): DeployedContainer[] => {
    const hasVariable = (container: DeployedContainer): boolean =>
      Object.keys(container.environment).some((key) => variable?.test(key));
    const hasFile = ({ mounts = [] }: DeployedContainer): boolean =>
      mounts.some((name) => file?.test(name.replace(TEMPLATE, "")));
    const isBuilt = (container: DeployedContainer): boolean =>
      buildWords(container).length > 0 && buildWords(container).every((word) => image.test(word));

    // Beside servers that variables configure, a name counts only if it is like theirs.
    const stems = containers.filter(hasVariable).map(stemOf);
    const built = containers.filter(isBuilt);

    return containers.filter((container) => {
      if (program.test(container.command)) return true;
      if (tools.test(container.command)) return false;

      const isConfigured = hasVariable(container) || hasFile(container);
      // Beside servers that mount their configuration, one without any is only their template.
      if (isBuilt(container) && (container.command === "" || !JOB.test(container.name))) {
        return isConfigured || !built.some((other) => other.build === container.build && hasFile(other));
      }

      if (JOB.test(container.name)) return false;
      if (isConfigured) return true;
      if (container.image !== "") return image.test(container.image.split("/").at(-1)!.replace(PACKAGING, ""));
      if (built.length > 0 && buildWords(container).length > 0) return false;
      return image.test(stemOf(container)) && (stems.length === 0 || stems.includes(stemOf(container)));
    });
  };

/** The length of etcd's `initial-cluster`, in which a member has one item for each of its URLs. */
export function etcdMembersIn(list: string): number | undefined {
  const items = list.split(",").filter((item) => item.trim() !== "");
  if (!items.every((item) => item.includes("=")) || /\{%|\{\{-? *range/.test(list)) return undefined;
  return new Set(items.map((item) => item.split("=")[0]!.trim())).size;
}

export const versionOf = (container: DeployedContainer | undefined): string | undefined =>
  /^v?(\d+(\.\d+){0,2})/.exec(container?.tag ?? "")?.[1];

/** A version without a minor number stands for its latest. */
export function isBefore(version: string | undefined, major: number, minor = 0): boolean {
  const [first = Infinity, second = Infinity] = version?.split(".").map(Number) ?? [];
  return first < major || (first === major && second < minor);
}

export const entryNamed = (entries: readonly FileEntry[], pattern: RegExp): FileEntry | undefined =>
  entries.find(({ name }) => pattern.test(name));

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

/** A clause, if the files state several names for their cluster. A name with a variable in it is not known. */
export function severalClusters(noun: string, names: readonly string[]): string | false {
  const stated = [...new Set(names)].filter((name) => name !== "" && !/[${]/.test(name));
  if (stated.length < 2) return false;
  return `the files have several ${noun} (${stated.join(", ")}), so they describe several clusters, and all servers are counted as one`;
}
