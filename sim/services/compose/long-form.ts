/** A service with its short syntax spelled out and its paths absolute, so that two files can be merged. */
import { splitWords } from "../../configuration/formats/words.ts";
import { builtin } from "../../platform/machine.ts";
import { hostPath } from "./files.ts";
import { commandOf, fieldsOf, isFalse, isMap, isTrue, listOf, mapValues, pairsOf, textOf } from "./values.ts";
import type { Fields } from "./values.ts";

export interface Volume {
  /** `bind`, `volume` or `tmpfs`, among those that can be simulated. */
  readonly type: string;
  /** An absolute path, or a volume's name. An anonymous volume has none. */
  readonly source: string | undefined;
  readonly target: string;
  readonly read_only: boolean;
  /** Docker creates a missing source as a folder. */
  readonly creates: boolean;
}

/** A secret or a config. */
export interface Grant {
  readonly source: string;
  readonly target: string;
}

export interface EnvFile {
  readonly path: string;
  readonly required: boolean;
  readonly format: string | undefined;
}

export const isRemote = (context: string): boolean => /^([a-z][\w+.-]*:\/\/|git@|github\.com\/)/i.test(context);

const named = (value: unknown): Fields =>
  isMap(value) ? value : Object.fromEntries(listOf(value).map((name) => [String(name), null]));

/** A line that cannot be split stays as it is, for the error that the scenario's reader then gives. */
const wordsOrText = (value: unknown): unknown =>
  typeof value === "string" ? (splitWords(value) ?? value) : (commandOf(value) ?? null);

const forms: { readonly [key: string]: (value: unknown, folder: string) => unknown } = {
  build: buildOf,
  command: wordsOrText,
  entrypoint: wordsOrText,
  environment: pairsOf,
  env_file: (value, folder) => listOf(value).map((one) => envFileOf(one, folder)),
  depends_on: (value) =>
    mapValues(named(value), (one) => ({ condition: "service_started", required: true, ...fieldsOf(one) })),
  networks: (value) => mapValues(named(value), fieldsOf),
  healthcheck(value) {
    const check = fieldsOf(value);
    return typeof check["test"] === "string" ? { ...check, test: ["CMD-SHELL", check["test"]] } : check;
  },
  volumes: (value, folder) => listOf(value).map((one) => volumeOf(one, folder)),
  secrets: (value) => listOf(value).map((one) => grantOf(one, "/run/secrets")),
  configs: (value) => listOf(value).map((one) => grantOf(one, "/")),
  tmpfs: listOf,
};

export const longForm = (service: Fields, folder: string): Fields =>
  mapValues(service, (value, key) => (Object.hasOwn(forms, key) ? forms[key]?.(value, folder) : value));

function buildOf(value: unknown, folder: string): Fields {
  const build = isMap(value) ? value : { context: value };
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

const inContainer = (path: string): string => builtin("path").posix.resolve("/", path);

function volumeOf(value: unknown, folder: string): Volume {
  if (isMap(value)) {
    const [type = "volume", source, target = ""] = [value["type"], value["source"], value["target"]].map(textOf);
    return {
      type,
      source: type === "bind" ? hostPath(folder, source ?? "") : source,
      target: inContainer(target),
      read_only: isTrue(value["read_only"]),
      creates: isTrue(fieldsOf(value["bind"])["create_host_path"]),
    };
  }
  const [first = "", target, modes = ""] = String(value).split(":");
  const source = target === undefined || first === "" ? undefined : first;
  const isBind = source !== undefined && /^[./~\\]/.test(source);
  return {
    type: isBind ? "bind" : "volume",
    source: isBind ? hostPath(folder, source) : source,
    target: inContainer(target ?? first),
    read_only: modes.split(",").includes("ro"),
    creates: true,
  };
}

function grantOf(value: unknown, folder: string): Grant {
  const source = textOf(value) ?? textOf(fieldsOf(value)["source"]) ?? "";
  return { source, target: builtin("path").posix.resolve(folder, textOf(fieldsOf(value)["target"]) ?? source) };
}
