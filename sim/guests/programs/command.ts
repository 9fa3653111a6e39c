/**
 * The service kind `command`: any Linux program that is installed on this machine or is in the project.
 *
 * The program sees the project's folder as `/app`. So a *real* path is one on this machine, and a *seen* path is the
 * same file as the program sees it.
 */
import { withMachine } from "../../platform/guard.ts";
import type { Command, ServiceConfig } from "../../scenario/services/config.ts";
import { builtin } from "../../platform/machine.ts";
import { instanceVariables } from "../common/instance-variables.ts";
import type { Instance, ServiceKind } from "../contract/kind.ts";
import { addressFor } from "../tcp/addresses.ts";
import type { Launch } from "./boot.ts";
import { buildFolder, requirePlatform } from "./build.ts";
import { ProgramError } from "./errors.ts";
import { healthPlan } from "./health.ts";
import { hostOf, locate, requirePermission } from "./host.ts";
import { HOME } from "./machine-files.ts";
import { FIXED_PATH, linksFor, wrapperFor, type Links } from "./path-links.ts";
import { ProgramProcess, type Behaviour } from "./process.ts";
import type { Image } from "./sandbox.ts";
import { findIn, isBelow, isFile, pathFolders, statusOf } from "./search-path.ts";
import { APP } from "./view.ts";

type Variables = { readonly [name: string]: string };

const SIGTERM = 15;
/** A path of two or more parts, such as `/opt/app.jar` in `--jar=/opt/app.jar`. The path of a URL does not match. */
const ABSOLUTE_PATH = /(?<![\w.:/-])\/[\w.@+-]+(\/[\w.@+-]+)+/g;
/** Variables that say where something is installed, such as PYTHONPATH and JAVA_HOME. */
const NAMES_INSTALLATION = /(PATH|_HOME|PREFIX|ROOT|LIB|_DIR)$/;

const wordsOf = (command: Command): readonly string[] => (typeof command === "string" ? [command] : command);

/** The real files and folders that a service names, and that a private folder such as /tmp must not hide. */
function installedPaths(commands: readonly Command[], env: Variables, folders: readonly string[]): string[] {
  const { realpathSync } = builtin("fs");
  const words = commands.flatMap(wordsOf);

  const texts = [...words, ...Object.values(env)];
  const namedFiles = texts.flatMap((text) => text.match(ABSOLUTE_PATH) ?? []).filter(isFile);
  const installations = Object.entries(env).flatMap(([name, value]) =>
    NAMES_INSTALLATION.test(name) ? value.split(":") : [],
  );
  // Any word of a command may name a program on the PATH.
  const programs = words.flatMap((text) => text.split(/\s+/)).flatMap((word) => findIn([word], [...folders]) ?? []);

  const paths = [...folders, ...namedFiles, ...programs, ...installations.filter((path) => path.startsWith("/"))];
  return paths.filter((path) => statusOf(path) !== undefined).flatMap((path) => [path, realpathSync(path)]);
}

/** What every program receives about its instance. */
export function machineVariables({ service, ctx }: Instance): Variables {
  const address = addressFor(ctx.self, ctx.nodes, ctx.machine.orchestrator?.movesOf(ctx.self));
  return {
    // Python buffers its output to a pipe, and a kill would lose it.
    PYTHONUNBUFFERED: "1",
    // Hides RDRAND and RDSEED from OpenSSL, BoringSSL and AWS-LC, also on a processor that cannot trap `cpuid`.
    OPENSSL_ia32cap: "~0x4000000000000000:~0x40000",
    ...instanceVariables(service, ctx.self, ctx.nodes, address),
  };
}

/** The files, PATH and environment that a service's instances share. `releases` are what `deploy` faults install. */
class Program {
  readonly image: Image;
  readonly #service: ServiceConfig;
  readonly #project: string;
  readonly #env: Variables;
  /** The real folders of its PATH. */
  readonly #folders: string[];
  /** Symbolic links that make FIXED_PATH find the same programs as `#folders`. None if the service sets its PATH. */
  readonly #links: Links;

  constructor(service: ServiceConfig, folder: string, env: Variables, releases: readonly string[]) {
    requirePlatform("`command`");
    this.#service = service;
    this.#project = builtin("fs").realpathSync(folder);
    this.#folders = env["PATH"]?.split(":").map((seen) => this.#realPath(seen)) ?? pathFolders();
    this.#env = { PATH: FIXED_PATH, HOME, ...env };
    this.#links = linksFor(env["PATH"] === undefined ? this.#folders : [], (real) => this.#seenPath(real));
    const installed = installedPaths([service.spec as Command, ...releases], env, this.#folders);
    this.image = { project: this.#project, installed, links: this.#links, volumes: service.volumes ?? [] };
  }

  /** What to start: a test call's command, or the deployed release, or the service's own. A string runs in a shell. */
  launch(instance: Instance): Launch {
    const { ctx, call } = instance;
    const { args, spec } = this.#service;
    const command = call?.command ?? ctx.machine.orchestrator?.deployedOn(ctx.self) ?? (spec as Command);

    const env = { ...machineVariables(instance), ...this.#env };
    // With `mayPreempt`, the seed may also switch away from a thread that is not blocked.
    const common = { env, stopSignal: SIGTERM, mayPreempt: true };
    if (typeof command !== "string") {
      return { ...common, path: this.#find(command[0] ?? ""), argv: [...command, ...args] };
    }

    // The shell passes `args` on as "$@". The "sh" before them becomes `$0`.
    const script = args.length === 0 ? [command] : [`${command.trimEnd()} "$@"`, "sh", ...args];
    return { ...common, path: "/bin/sh", argv: ["sh", "-c", ...script], isShell: true };
  }

  #seenPath(real: string): string {
    return isBelow(real, this.#project) ? APP + real.slice(this.#project.length) : real;
  }

  #realPath(seen: string): string {
    return builtin("path").resolve(this.#project, isBelow(seen, APP) ? `.${seen.slice(APP.length)}` : seen);
  }

  /** The seen path of the program with this name. Throws a ProgramError. */
  #find(name: string): string {
    const isPath = name.includes("/");
    const found = isPath ? name : findIn([name], this.#folders);
    // A name with spaces is most likely a whole command line, unless such a file exists.
    const hasSpaces = /\s/.test(name);
    if (found !== undefined && (!hasSpaces || isFile(this.#realPath(found)))) {
      return wrapperFor(this.#links, name) ?? this.#seenPath(found);
    }

    let hint = "Install it, or add its folder to PATH.";
    if (hasSpaces) hint = "A list has one word in each item. For a shell command, give a string.";
    else if (isFile(this.#realPath(name))) hint = `For the file in the scenario's folder, write \`./${name}\`.`;
    throw new ProgramError(`there is no program \`${name}\`${isPath ? "" : " on the PATH"}`, hint);
  }
}

/**
 * Returns the function that starts the service's process at each boot. The program is looked up only at the first
 * boot, so a trace can be opened where its programs are not installed.
 */
export function programStarter(
  service: ServiceConfig,
  folder: string,
  env: Variables,
): (instance: Instance, onStdout?: Behaviour["onStdout"]) => ProgramProcess {
  let program: Program | undefined;
  return (instance, onStdout) => {
    try {
      requirePermission();
      // A run bans access to the real machine. `withMachine` lifts that ban while the files are looked up.
      program ??= withMachine(() => new Program(service, folder, env, instance.run.releases));
      const launch = program.launch(instance);
      return new ProgramProcess(instance, hostOf(instance, program.image), {
        launch,
        onStdout,
        health: service.isJob ? undefined : healthPlan(service.healthcheck),
      });
    } catch (error) {
      // This adds the service's position in the scenario file to the error.
      throw locate(service, error);
    }
  };
}

export const command: ServiceKind = {
  open(service, workspace) {
    const env = { ...workspace.readEnv(service.envFile), ...service.env };
    return {
      start: programStarter(service, workspace.folder, env),
      fingerprint: () => JSON.stringify([env, pathFolders(), buildFolder()]),
    };
  },
};
