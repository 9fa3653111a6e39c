/**
 * Expands a Compose service's short syntax and makes its paths absolute, so that two files can be merged key by key.
 * For example, the volume `./data:/data:ro` becomes a `Volume` of the type `bind`.
 *
 * Omitted: volume options other than `ro` and `create_host_path`, and the owner and mode of a secret or config.
 */
import { splitWords } from "../../configuration/formats/words.ts";
import { builtin } from "../../platform/machine.ts";
import { hostPath } from "./files.ts";
import { commandOf, fieldsOf, isFalse, isTrue, listOf, pairsOf, textOf } from "./values.ts";
import type { Fields } from "./values.ts";
import { mapValues } from "../../data/records.ts";
import { isRecord } from "../../data/is-record.ts";

export interface Volume {
  /** Only `bind`, `volume` and `tmpfs` can be simulated. */
  readonly type: string;
  /** An absolute path, or a volume's name. An anonymous volume has none. */
  readonly source: string | undefined;
  readonly target: string;
  readonly read_only: boolean;
  /** Whether Docker creates a missing source as a folder. */
  readonly creates: boolean;
}

/** A secret or config that the service is granted: its name, and its path in the container. */
export interface Grant {
  readonly source: string;
  readonly target: string;
}

export interface EnvFile {
  readonly path: string;
  readonly required: boolean;
  readonly format: string | undefined;
}

/** Whether a build context is a URL or a Git repository, and not a local path. */
export const isRemote = (context: string): boolean => /^([a-z][\w+.-]*:\/\/|git@|github\.com\/)/i.test(context);

/** Converts a list of names to a map with null values. A map is returned unchanged. */
const asMapByName = (value: unknown): Fields =>
  isRecord(value) ? value : Object.fromEntries(listOf(value).map((name) => [String(name), null]));

/** Splits a command into words. A line that cannot be split is kept, so that the scenario reader reports it. */
function wordsOrText(value: unknown): unknown {
  if (typeof value === "string") return splitWords(value) ?? value;
  return commandOf(value) ?? null;
}

/** By key of a service: the function that expands its value. `folder` is the base of relative paths. */
const expanders: { readonly [key: string]: (value: unknown, folder: string) => unknown } = {
  build: buildOf,
  command: wordsOrText,
  entrypoint: wordsOrText,
  environment: pairsOf,
  env_file: (value, folder) => listOf(value).map((item) => envFileOf(item, folder)),
  depends_on: (value) =>
    mapValues(asMapByName(value), (item) => ({ condition: "service_started", required: true, ...fieldsOf(item) })),
  networks: (value) => mapValues(asMapByName(value), fieldsOf),
  healthcheck(value) {
    const check = fieldsOf(value);
    return typeof check["test"] === "string" ? { ...check, test: ["CMD-SHELL", check["test"]] } : check;
  },
  volumes: (value, folder) => listOf(value).map((item) => volumeOf(item, folder)),
  secrets: (value) => listOf(value).map((item) => grantOf(item, "/run/secrets")),
  configs: (value) => listOf(value).map((item) => grantOf(item, "/")),
  tmpfs: listOf,
};

export const longForm = (service: Fields, folder: string): Fields =>
  mapValues(service, (value, key) => (Object.hasOwn(expanders, key) ? expanders[key]?.(value, folder) : value));

function buildOf(value: unknown, folder: string): Fields {
  const build = isRecord(value) ? value : { context: value };
  const context = textOf(build["context"]);
  return {
    ...build,
    ...(context !== undefined && { context: isRemote(context) ? context : hostPath(folder, context) }),
    ...(build["args"] !== undefined && { args: pairsOf(build["args"]) }),
  };
}

function envFileOf(value: unknown, folder: string): EnvFile {
  const { path = value, required, format } = fieldsOf(value);
  return { path: hostPath(folder, textOf(path) ?? ""), required: !isFalse(required), format: textOf(format) };
}

const absoluteInContainer = (path: string): string => builtin("path").posix.resolve("/", path);

function volumeOf(value: unknown, folder: string): Volume {
  if (isRecord(value)) {
    const [type = "volume", source, target = ""] = [value["type"], value["source"], value["target"]].map(textOf);
    return {
      type,
      source: type === "bind" ? hostPath(folder, source ?? "") : source,
      target: absoluteInContainer(target),
      read_only: isTrue(value["read_only"]),
      creates: isTrue(fieldsOf(value["bind"])["create_host_path"]),
    };
  }

  // The short syntax is `[SOURCE:]TARGET[:MODES]`. A source that is a path makes it a bind mount.
  const [first = "", target, modes = ""] = String(value).split(":");
  const source = target === undefined || first === "" ? undefined : first;
  const isBind = source !== undefined && /^[./~\\]/.test(source);
  return {
    type: isBind ? "bind" : "volume",
    source: isBind ? hostPath(folder, source) : source,
    target: absoluteInContainer(target ?? first),
    read_only: modes.split(",").includes("ro"),
    creates: true,
  };
}

/** `folder` is the folder in the container to which a relative target is resolved. */
function grantOf(value: unknown, folder: string): Grant {
  const source = textOf(value) ?? textOf(fieldsOf(value)["source"]) ?? "";
  const target = textOf(fieldsOf(value)["target"]) ?? source;
  return { source, target: builtin("path").posix.resolve(folder, target) };
}
