/** The folder where a scenario's paths start. Programs see it as /app. */
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import { isImagePath } from "../../scenario/services/image-names.ts";
import { REQUESTS_MODULE } from "../../scenario/services/requests.ts";
import { bundleNode, type NodeBundle } from "../../guests/async/bundle.ts";
import { Program } from "../../guests/async/guest.ts";
import { builtin } from "../../platform/machine.ts";
import { Sources } from "../../guests/async/sources.ts";
import { findImage, nameOf, ONLY_LOCAL, type ImageSource } from "../images/find.ts";
import { readEnvFile, type Variables } from "./env-file.ts";
import { glueFor } from "./vitest.ts";

/** What has been read so far, by absolute path. */
export interface Cache {
  readonly bundles: Map<string, NodeBundle>;
  readonly envFiles: Map<string, Variables>;
  readonly files: Set<string>;
  /** The digests of images, by name or absolute path. */
  readonly images: Map<string, string>;
}

export class Workspace {
  readonly folder: string;
  readonly #cache: Cache;
  readonly #programs = new Map<string, Program>();

  constructor(folder: string, cache: Cache) {
    this.folder = folder;
    this.#cache = cache;
  }

  /** Accepts both separators, so that a scenario written on Windows runs everywhere. */
  resolve(path: string): string {
    return builtin("path").resolve(this.folder, path.replaceAll("\\", "/"));
  }

  /** Why `path` is not an existing file, with a hint, or undefined if it is one. */
  problemWith(path: string, mayBeFolder: boolean): string | undefined {
    const { statSync, readdirSync, existsSync } = builtin("fs");
    const { basename, dirname } = builtin("path");
    const absolute = this.resolve(path);
    if (this.#cache.bundles.has(absolute) || this.#cache.envFiles.has(absolute)) return undefined;
    if (existsSync(absolute)) {
      return !mayBeFolder && statSync(absolute).isDirectory() ? `\`${path}\` is a folder, not a file` : undefined;
    }
    const parent = dirname(absolute);
    const isFolder = existsSync(parent) && statSync(parent).isDirectory();
    const prefix = path.slice(0, path.length - basename(absolute).length);
    const others = isFolder ? readdirSync(parent).map((name) => prefix + name) : [];
    const hint = /\s/.test(path) ? "; give only the path, and put arguments in `args`" : didYouMean(path, others);
    return `there is no file${mayBeFolder ? " or folder" : ""} \`${path}\`${hint}`;
  }

  /** Later files override earlier ones. */
  readEnv(paths: readonly string[]): Variables {
    const { envFiles } = this.#cache;
    const absolute = paths.map((path) => this.resolve(path));
    for (const path of absolute) if (!envFiles.has(path)) envFiles.set(path, readEnvFile(path));
    return Object.fromEntries(absolute.flatMap((path) => Object.entries(envFiles.get(path) ?? {})));
  }

  /** An image is resolved once, so that all runs of a hunt use the same one. Throws a ProgramError. */
  digestOf(source: ImageSource, options = ONLY_LOCAL): string {
    const { images } = this.#cache;
    const name = nameOf(source, this.folder);
    const key = isImagePath(name) ? this.resolve(name) : name;
    if (!images.has(key)) images.set(key, findImage(source, this.folder, options));
    return images.get(key) as string;
  }

  /** `files` are on the disk of each of its processes. */
  program(entry: string, files: readonly string[] = []): Program {
    return this.#program(entry, files, (path) => bundleNode(path, undefined, { root: this.folder }));
  }

  /** The test's bundle. A scenario with only request templates gets an empty module, and Vitest tests get glue code. */
  testProgram(entry: string): Program {
    const options = { root: this.folder, external: ["vitest"] };
    return this.#program(entry, [], (path) => {
      if (entry === REQUESTS_MODULE) return bundleNode(path, "export const operations = {};", options);
      const plain = bundleNode(path, undefined, options);
      const texts = new Sources(plain).own.map(({ text }) => text);
      const glue = glueFor(path, texts);
      return glue === undefined ? plain : bundleNode(path, glue, options);
    });
  }

  #program(entry: string, listed: readonly string[], bundle: (path: string) => NodeBundle): Program {
    const key = JSON.stringify([entry, listed]);
    if (!this.#programs.has(key)) {
      const { bundles } = this.#cache;
      const path = this.resolve(entry);
      const files = listed.map((file) => this.resolve(file));
      for (const file of files) this.#cache.files.add(file);
      if (!bundles.has(path)) bundles.set(path, bundle(path));
      this.#programs.set(key, new Program(bundles.get(path) as NodeBundle, { files }));
    }
    return this.#programs.get(key) as Program;
  }
}
