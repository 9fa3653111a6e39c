/** An image's first process: its settings, overridden by the service's as Compose overrides them. */
import type { Command, Container } from "../../scenario/services/config.ts";
import { splitWords } from "../../configuration/formats/words.ts";
import { builtin } from "../../platform/machine.ts";
import type { Launch } from "../../guests/programs/boot.ts";
import { ProgramError } from "../../guests/programs/errors.ts";
import { PRELOADED } from "../../guests/programs/machine-files.ts";
import { isFile, statusOf } from "../../guests/programs/search-path.ts";
import { resolveIn, type Root } from "../../guests/programs/view.ts";
import type { CachedImage } from "./cache.ts";
import { settingsOf, type ImageSettings } from "./description.ts";
import { userOf } from "./users.ts";

type Variables = Launch["env"];

/** Docker's, for an image that sets none. */
const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const SIGTERM = 15;
const MUSL_LOADERS = ["/lib/ld-musl-x86_64.so.1", "/lib/ld-musl-aarch64.so.1"];
const INIT_FOLDER = "/docker-entrypoint-initdb.d";
const SHELLS = ["sh", "bash"];
const MAX_USER_FILE_BYTES = 1 << 24;

/** An image as one service runs it. */
export class Release {
  readonly root: Root;
  readonly settings: ImageSettings;
  readonly #container: Container;
  readonly #common: Omit<Launch, "path" | "argv">;

  constructor(image: CachedImage, container: Container) {
    const settings = settingsOf(image);
    const volumes = [...new Set([...settings.volumes, ...container.volumes])];
    this.settings = settings;
    this.root = { folder: image.root, entries: image.entries, volumes };
    this.#container = container;
    const { home, ...user } = userOf(container.user ?? settings.user, this.#read("passwd"), this.#read("group"));
    // musl ignores /etc/ld.so.preload.
    const preload = MUSL_LOADERS.some((path) => this.#has(path)) && { LD_PRELOAD: PRELOADED };
    this.#common = {
      env: { PATH: DEFAULT_PATH, HOME: home, ...preload, ...settings.env },
      user,
      cwd: builtin("path").resolve("/", container.workdir ?? settings.workdir),
      stopSignal: container.stopSignal ?? settings.stopSignal ?? SIGTERM,
      mayPreempt: true,
      init: container.init === true ? "forwards" : "isFirst",
      isStdinOpen: container.stdinOpen,
      limits: container.ulimits,
      ...(container.hostname !== undefined && { hostname: container.hostname }),
    };
  }

  get user(): Launch["user"] {
    return this.#common.user;
  }

  /** The image's variables override `machine`, and `serviceEnv` overrides both. */
  launch(words: readonly string[], machine: Variables, serviceEnv: Variables): Launch {
    const [path] = words;
    if (path === undefined || path === "") {
      throw new ProgramError("the image has no ENTRYPOINT or CMD to run", "Give the service a `command`.");
    }
    return { ...this.#common, path, argv: words, env: { ...machine, ...this.#common.env, ...serviceEnv } };
  }

  /** A new entry point also drops the image's CMD. */
  get words(): string[] {
    const { entrypoint, command } = this.#container;
    const { settings } = this;
    return [...(entrypoint ?? settings.entrypoint), ...(command ?? (entrypoint === undefined ? settings.command : []))];
  }

  /**
   * Whether it follows the convention of the official images of databases: the entry script initializes the data unless
   * that exists, and only then does the server listen for other machines.
   */
  get initializesOnce(): boolean {
    const [script, program] = this.words.map((word) => builtin("path").basename(word));
    if (this.#container.entrypoint !== undefined || script !== "docker-entrypoint.sh") return false;
    return !SHELLS.includes(program ?? "") && statusOf(resolveIn(this.root.folder, INIT_FOLDER)) !== undefined;
  }

  /** The words that run a test's command in this image. The entry point is kept. */
  wordsOfTest(command: Command): readonly string[] {
    return [...(this.#container.entrypoint ?? this.settings.entrypoint), ...this.#wordsOf(command)];
  }

  /** A line runs in the image's shell. If there is none, it is split into words here. */
  #wordsOf(command: Command): readonly string[] {
    if (typeof command !== "string") return command;
    return this.#has("/bin/sh") ? ["/bin/sh", "-c", command] : (splitWords(command) ?? [command]);
  }

  #has(path: string): boolean {
    return isFile(resolveIn(this.root.folder, path));
  }

  #read(name: "passwd" | "group"): string {
    const path = resolveIn(this.root.folder, `/etc/${name}`);
    const status = statusOf(path);
    return status?.isFile() === true && status.size <= MAX_USER_FILE_BYTES
      ? builtin("fs").readFileSync(path, "utf8")
      : "";
  }
}
