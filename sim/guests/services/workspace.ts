/** The folder where a scenario's paths start. Programs see it as /app. */
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import { bundleNode, type NodeBundle } from "../async/bundle.ts";
import { Program } from "../async/guest.ts";
import { builtin } from "../async/machine.ts";
import { readEnvFile } from "./env-file.ts";

/** By the entry file's absolute path. */
export type Bundles = Map<string, NodeBundle>;

export class Workspace {
  readonly folder: string;
  readonly #bundles: Bundles;
  readonly #programs = new Map<string, Program>();

  constructor(folder: string, bundles: Bundles) {
    this.folder = folder;
    this.#bundles = bundles;
  }

  /** Accepts both separators, so that a scenario written on Windows runs everywhere. */
  resolve(path: string): string {
    return builtin("path").resolve(this.folder, path.replaceAll("\\", "/"));
  }

  simulatedPath(path: string): string {
    const { relative, posix } = builtin("path");
    return posix.join("/app", relative(this.folder, this.resolve(path)).replaceAll("\\", "/"));
  }

  problemWith(path: string, mayBeFolder: boolean): string | undefined {
    const { statSync, readdirSync, existsSync } = builtin("fs");
    const { basename, dirname } = builtin("path");
    const absolute = this.resolve(path);
    if (this.#bundles.has(absolute)) return undefined;
    if (existsSync(absolute))
      return !mayBeFolder && statSync(absolute).isDirectory() ? `\`${path}\` is a folder, not a file` : undefined;
    const parent = dirname(absolute);
    const isFolder = existsSync(parent) && statSync(parent).isDirectory();
    const prefix = path.slice(0, path.length - basename(absolute).length);
    const others = isFolder ? readdirSync(parent).map((name) => prefix + name) : [];
    const hint = /\s/.test(path) ? "; give only the path, and put arguments in `args`" : didYouMean(path, others);
    return `there is no file${mayBeFolder ? " or folder" : ""} \`${path}\`${hint}`;
  }

  /** Later files override earlier ones. */
  readEnv(paths: readonly string[]): { [name: string]: string } {
    return Object.fromEntries(paths.flatMap((path) => Object.entries(readEnvFile(this.resolve(path)))));
  }

  program(entry: string, files: readonly string[] = []): Program {
    const key = JSON.stringify([entry, files]);
    if (!this.#programs.has(key)) this.#programs.set(key, new Program(this.#bundle(entry)));
    return this.#programs.get(key) as Program;
  }

  testProgram(entry: string): Program {
    return this.program(entry);
  }

  #bundle(entry: string): NodeBundle {
    const path = this.resolve(entry);
    if (!this.#bundles.has(path)) this.#bundles.set(path, bundleNode(path));
    return this.#bundles.get(path) as NodeBundle;
  }
}
