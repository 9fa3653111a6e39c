/**
 * One instance's supervisor and files. A sandbox is reused across runs, and its private folder has three parts:
 *
 * - `machine`: the files that describe the simulated machine, such as `/etc/hosts` and `/proc/meminfo`;
 * - `disk`: the private layer of the root folder, which takes the program's changes;
 * - `template`: the initial contents of `disk`, from which it is restored for each run.
 *
 * Requests may be answered from a cache of earlier runs (`snapshots/tree.ts`), so `disk` need not match the current
 * run. Before reading or changing real files, call `supervisor.leave()`, or do it inside `supervisor.step`.
 *
 * The supervisor is the C process that runs the instance's programs. A layout is the list of mounts below `disk`, which
 * changes when a deploy switches the root to another image. The supervisor reports success as the id 0.
 */
import { builtin } from "../../platform/machine.ts";
import { buildFolder, requirePlatform } from "./build.ts";
import { ProgramError } from "./errors.ts";
import { commonFiles, containerFiles, instanceFiles, PRELOADED } from "./machine-files.ts";
import type { Operation } from "./messages.ts";
import { LINKS_ROOT, writeLinks, type Links } from "./path-links.ts";
import { makeFolder, operationsFor, removeAllBut, writeSkeleton } from "./private-layer.ts";
import { onlyBytecodeIn } from "./restarts/stored-files.ts";
import { isBelow, pathFolders } from "./search-path.ts";
import { RequestTree, type Branching } from "./snapshots/tree.ts";
import { Supervisor } from "./supervisor.ts";
import { layoutOf, SHARED_MEMORY, volumesOf, type Layout, type Root, type View } from "./view.ts";

/** What an instance's disk holds at the start of each run. */
export interface Image extends View {
  readonly links?: Links;
  /** Fills /data, for example by running a server's `init` files. */
  prepare?(sandbox: Sandbox): void;
}

const runsUsersCode = ({ project, root }: Image): boolean => project !== undefined || root !== undefined;

let hasAnnounced = false;

/** Prints the note once. A hunt's workers print nothing, so its main process calls `checkNamespaces` first. */
function announceFallback(): void {
  if (hasAnnounced) return;
  hasAnnounced = true;
  console.error(
    "note: Linux namespaces are not available here. Only Splitbrain's checks of system calls " +
      "protect your files and network, without a read-only mount behind them.",
  );
}

/** Prints a note, once, if programs will run without namespaces. */
export function checkNamespaces(): void {
  try {
    requirePlatform("`command`");
    const supervisor = new Supervisor();
    if (!isolate(supervisor)) announceFallback();
    supervisor.close();
  } catch (error) {
    // The first run reports it, with its place in the scenario.
    if (!(error instanceof ProgramError)) throw error;
  }
}

/** Returns whether the supervisor has entered its own namespaces. SPLITBRAIN_NAMESPACES=0 turns them off. */
function isolate(supervisor: Pick<Supervisor, "request">): boolean {
  if (process.env["SPLITBRAIN_NAMESPACES"] === "0") return false;
  return supervisor.request([{ kind: "isolate" }]).reports[0]?.id === 0;
}

export class Sandbox {
  readonly supervisor = new RequestTree();
  readonly folder = this.supervisor.folder;
  /** Whether Linux namespaces isolate the programs, besides our own checks of their system calls. */
  readonly hasNamespaces: boolean;
  /** The real folder of the private layer. While replies come from the cache, it may be behind or ahead of the run. */
  readonly disk = `${this.folder}/disk`;
  readonly #machine = `${this.folder}/machine`;
  readonly #image: Image;
  readonly #firstLayout: Layout;
  #layout: Layout;
  /** The host name and address that the machine's files currently have. */
  #identity = "";

  constructor(image: Image) {
    this.#image = image;
    try {
      this.hasNamespaces = isolate(this.supervisor);
      if (!this.hasNamespaces && runsUsersCode(image)) announceFallback();
      this.#firstLayout = layoutOf(this.#machine, image);
      this.#layout = this.#firstLayout;
      this.#prepare(image);
    } catch (error) {
      this.supervisor.close();
      throw error;
    }
  }

  get layout(): Layout {
    return this.#layout;
  }

  /** The real path of /data. Reading this ends the use of snapshots for the rest of the run; `withData` does not. */
  get data(): string {
    this.supervisor.leave();
    return `${this.disk}/data`;
  }

  /** Calls `act` with the real path of /data, or returns an earlier run's result. `key` must determine what it does. */
  withData<Result>(key: string, act: (data: string) => Result): Result {
    return this.supervisor.step(key, () => act(`${this.disk}/data`));
  }

  /** Starts a run that may share its beginning with earlier ones. */
  branch(branching: Branching): void {
    // Resuming a snapshot would restore the first layout's mounts without updating `#layout`.
    if (this.#layout !== this.#firstLayout) this.reset();
    this.supervisor.begin(branching, () => this.reset());
  }

  /** Ends the program, and restores the disk of the image. */
  reset(): void {
    this.supervisor.leave();
    this.supervisor.request(this.#resetOperations());
    this.#layout = this.#firstLayout;
  }

  #resetOperations(): Operation[] {
    return [
      { kind: "kill" },
      // `lose` applies a crash to the disk. With `true`, no unsynced change is lost.
      { kind: "lose", values: [0, true] },
      ...(this.#layout === this.#firstLayout ? [] : operationsFor(this.#firstLayout)),
      { kind: "mirror", data: ["template", "disk"] },
    ];
  }

  /**
   * Between two boots: the paths of Python's bytecode files, if nothing else on the disk differs from the first
   * image.
   */
  onlyBytecode(ignored: readonly string[]): readonly string[] | undefined {
    if (this.#layout !== this.#firstLayout) return undefined;
    const { supervisor, disk, layout } = this;
    const paths = supervisor.step(`list bytecode ${ignored.join()}`, () => onlyBytecodeIn(disk, layout, ignored));
    if (paths === undefined) return undefined;

    const [result] = supervisor.request([{ kind: "hidesFiles", data: paths }]).reports;
    return result?.id === 0 ? paths : undefined;
  }

  /**
   * Begins a boot that other runs can reuse. It starts from the image's disk and these files, so that nothing else of
   * this run gets into its snapshot.
   */
  beginSavedBoot(key: string, paths: readonly string[], behindNs: number): void {
    const { chmodSync, readFileSync, writeFileSync } = builtin("fs");
    this.supervisor.leave();

    const files = paths.map((path) => ({ path, bytes: readFileSync(this.disk + path) }));
    const hash = builtin("crypto").createHash("sha256").update(key);
    for (const { path, bytes } of files) hash.update(`${path}\0${bytes.length}\0`).update(bytes);

    this.supervisor.beginSavedBoot(hash.digest("hex"), behindNs, (request) => {
      request(this.#resetOperations());
      for (const { path, bytes } of files) {
        makeFolder(this.disk, builtin("path").dirname(path));
        writeFileSync(this.disk + path, bytes);
        chmodSync(this.disk + path, 0o644);
      }
    });
  }

  /**
   * Switches to another image. As when a container is replaced, only volumes and mounts keep their changes. No unsynced
   * write to them is lost.
   */
  switchRoot(root: Root): void {
    this.supervisor.leave();
    this.supervisor.request([{ kind: "kill" }, { kind: "lose", values: [0, true] }]);
    const volumes = volumesOf(this.#layout).map(({ path }) => this.disk + path);
    removeAllBut(this.disk, volumes);

    this.#layout = layoutOf(this.#machine, { ...this.#image, root }, this.#layout);
    writeSkeleton(this.disk, this.#layout);
    this.supervisor.request(operationsFor(this.#layout));
  }

  /** Like a restarted container, a new boot starts with no shared memory. */
  clearSharedMemory(): void {
    const { readdirSync, rmSync } = builtin("fs");
    const folder = this.disk + SHARED_MEMORY;
    this.supervisor.step("clear shared memory", () => {
      for (const name of readdirSync(folder)) rmSync(`${folder}/${name}`, { recursive: true });
    });
  }

  /** The files of the real machine that a real path of this sandbox depends on; none for a private file. */
  sourceOf(path: string): string[] {
    if (isBelow(path, this.#machine + LINKS_ROOT)) {
      return pathFolders().map((folder) => `${folder}/${builtin("path").basename(path)}`);
    }
    const isPrivate = [this.folder, "/proc", "/dev"].some((folder) => isBelow(path, folder));
    return isPrivate ? [] : [path];
  }

  setIdentity(name: string, address: string): void {
    const identity = `${name} ${address}`;
    if (this.#identity !== identity) this.#writeMachineFiles(instanceFiles(name, address));
    this.#identity = identity;
  }

  #writeMachineFiles(files: { readonly [path: string]: string }): void {
    const { mkdirSync, writeFileSync } = builtin("fs");
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(builtin("path").dirname(`${this.folder}/machine/${path}`), { recursive: true });
      writeFileSync(`${this.folder}/machine/${path}`, text);
    }
  }

  /** Builds the initial disk, and keeps it as the template. */
  #prepare(image: Image): void {
    const { copyFileSync, renameSync } = builtin("fs");
    if (image.project !== undefined && isBelow(this.folder, image.project)) {
      throw new ProgramError(
        `the scenario's folder, ${image.project}, contains the folder for temporary files`,
        "Move the scenario and its programs to a folder of their own.",
      );
    }

    this.#writeMachineFiles({ ...commonFiles, ...containerFiles });
    // The preloaded library lets threads be switched when they release a mutex. Built-in servers do not get it.
    if (runsUsersCode(image)) copyFileSync(`${buildFolder()}/unlock.so`, this.#machine + PRELOADED);
    else this.#writeMachineFiles({ "etc/ld.so.preload": "" });
    if (image.links !== undefined) writeLinks(this.#machine, image.links);

    writeSkeleton(this.disk, this.#layout);
    this.supervisor.request(operationsFor(this.#layout));
    image.prepare?.(this);
    renameSync(this.disk, `${this.folder}/template`);
  }
}
