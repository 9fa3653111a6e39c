/** A deployment's bundles as one text, in the form in which campaigns pass a protocol module to their workers. */
import { shortHash } from "../../guests/programs/cache.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import type { NodeBundle } from "../../guests/async/bundle.ts";
import { displayPath, builtin } from "../../platform/machine.ts";
import { readEnvFile, type Variables } from "./env-file.ts";
import { Loader } from "./loader.ts";

/** Paths are absolute. */
interface Packed {
  readonly bundles: readonly (readonly [string, NodeBundle])[];
  readonly envFiles: readonly string[];
  readonly files: readonly string[];
  readonly images?: readonly (readonly [string, string])[];
  readonly variables?: readonly (readonly [string, Variables])[];
}

const MARK = "/* splitbrain services */";

export const isDeployment = ({ text }: { readonly text: string }): boolean => text.startsWith(MARK);

/** It holds code only. The contents of `envFile` and `files` may be secret, and journals store this. */
export function moduleOf({
  base,
  cache: { bundles, envFiles, files, images },
}: Loader): NodeBundle & { readonly name: string; readonly identity: string } {
  const packed: Packed = {
    bundles: [...bundles],
    envFiles: [...envFiles.keys()],
    files: [...files],
    ...(images.size > 0 && { images: [...images] }),
  };
  const identity = shortHash(JSON.stringify([[...bundles.values()].map(({ text }) => text), [...images.values()]]));
  return { name: SERVICES, identity, path: base, file: SERVICES, text: MARK + JSON.stringify(packed), map: "{}" };
}

const unpack = (text: string): Packed => JSON.parse(text.slice(MARK.length)) as Packed;

/** The module for a checkout in which the scenario's folder is `base`. */
export function relocated<Module extends NodeBundle>(module: Module, base: string): Module {
  const { isAbsolute, relative, resolve } = builtin("path");
  const moved = (path: string): string => (isAbsolute(path) ? resolve(base, relative(module.path, path)) : path);
  const { bundles, envFiles, files, images = [] } = unpack(module.text);
  const packed: Packed = {
    bundles: bundles.map(([path, bundle]) => [moved(path), { ...bundle, path: moved(bundle.path) }]),
    envFiles: envFiles.map(moved),
    files: files.map(moved),
    images: images.map(([name, digest]) => [moved(name), digest]),
  };
  return { ...module, path: base, text: MARK + JSON.stringify(packed) };
}

export function loaderFrom({ path, text }: Pick<NodeBundle, "path" | "text">): Loader {
  const { bundles, variables = [], images } = unpack(text);
  return new Loader(path, {
    bundles: new Map(bundles),
    envFiles: new Map(variables),
    files: new Set(),
    images: new Map(images),
  });
}

/** The module for workers on other machines, with the variables of its `envFile`s, and what the user must know first. */
export function forQueue<Module extends NodeBundle>(module: Module): { module: Module; warnings: string[] } {
  const packed = unpack(module.text);
  const variables = packed.envFiles.map((path) => [path, readEnvFile(path)] as const);
  const warn = (paths: readonly string[], text: string): string[] =>
    paths.length === 0 ? [] : [text.replace("PATHS", () => paths.map(displayPath).join(", "))];
  const warnings = [
    ...warn(
      packed.envFiles,
      "the contents of PATHS (`envFile`), which may be secret, are sent to the queue and its workers",
    ),
    ...warn(
      packed.files,
      "PATHS (`files`) may be secret and are not sent to the queue, so each worker needs a copy at the same path",
    ),
  ];
  return { module: { ...module, text: MARK + JSON.stringify({ ...packed, variables }) }, warnings };
}
