/**
 * One instance's supervisor and files. Its private folder has `machine`, which describes the machine, `disk`, the
 * private layer of its root folder, and `template`, from which `disk` is restored for each run.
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

/** A hunt's workers print nothing, so its main process asks first. */
function announceFallback(): void {
  if (hasAnnounced) return;
  hasAnnounced = true;
  console.error(
    "note: Linux namespaces are not available here. Only Splitbrain's checks of system calls " +
      "protect your files and network, without a read-only mount behind them.",
  );
}

/** Says so, once, if programs will run without namespaces. */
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

/** SPLITBRAIN_NAMESPACES=0 turns namespaces off. */
const isolate = (supervisor: Pick<Supervisor, "request">): boolean =>
  process.env["SPLITBRAIN_NAMESPACES"] !== "0" && supervisor.request([{ kind: "isolate" }]).reports[0]?.id === 0;

export class Sandbox {
  readonly supervisor = new RequestTree();
  readonly folder = this.supervisor.folder;
  /** Whether namespaces back up the shim's own checks. */
  readonly hasNamespaces: boolean;
  /** The real folder of the private layer. While runs branch, it may be behind or ahead of the run. */
  readonly disk = `${this.folder}/disk`;
  readonly #machine = `${this.folder}/machine`;
  readonly #image: Image;
  readonly #firstLayout: Layout;
  #layout: Layout;
  #name = "";

  constructor(image: Image) {
    this.#image = image;
    try {
      this.hasNamespaces = isolate(this.supervisor);
      if (!this.hasNamespaces && runsUsersCode(image)) announceFallback();
      this.#layout = this.#firstLayout = layoutOf(this.#machine, image);
      this.#prepare(image);
    } catch (error) {
      this.supervisor.close();
      throw error;
    }
  }

  get layout(): Layout {
    return this.#layout;
  }

  /** The real path of /data. The instance is not saved in the rest of this run, which `withData` allows. */
  get data(): string {
    this.supervisor.leave();
    return `${this.disk}/data`;
  }

  /** `act` gets the real path of /data, unless an earlier run has its result. `key` must determine what it does. */
  withData<Result>(key: string, act: (data: string) => Result): Result {
    return this.supervisor.step(key, () => act(`${this.disk}/data`));
  }

  /** Starts a run that may share its beginning with earlier ones. */
  branch(branching: Branching): void {
    // A resume would restore the mounts behind our back.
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
      { kind: "lose", values: [0, true] },
      ...(this.#layout === this.#firstLayout ? [] : operationsFor(this.#firstLayout)),
      { kind: "mirror", data: ["template", "disk"] },
    ];
  }

  /** Between two boots: the paths of Python's bytecode, if that is all that differs from the first image. */
  onlyBytecode(ignored: readonly string[]): readonly string[] | undefined {
    if (this.#layout !== this.#firstLayout) return undefined;
    const { supervisor, disk, layout } = this;
    const paths = supervisor.step(`list bytecode ${ignored.join()}`, () => onlyBytecodeIn(disk, layout, ignored));
    return paths && supervisor.request([{ kind: "hidesFiles", data: paths }]).reports[0]?.id === 0 ? paths : undefined;
  }

  /** It starts from the image's disk and these files, so that nothing else of this run gets into its snapshot. */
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

  /** As when a container is replaced, only volumes and mounts keep their changes. The old container's writes are kept. */
  switchRoot(root: Root): void {
    this.supervisor.leave();
    this.supervisor.request([{ kind: "kill" }, { kind: "lose", values: [0, true] }]);
    removeAllBut(
      this.disk,
      volumesOf(this.#layout).map(({ path }) => this.disk + path),
    );
    this.#layout = layoutOf(this.#machine, { ...this.#image, root }, this.#layout);
    writeSkeleton(this.disk, this.#layout);
    this.supervisor.request(operationsFor(this.#layout));
  }

  /** As a restarted container, it starts with no shared memory. */
  clearSharedMemory(): void {
    const { readdirSync, rmSync } = builtin("fs");
    const folder = this.disk + SHARED_MEMORY;
    this.supervisor.step("clear shared memory", () => {
      for (const name of readdirSync(folder)) rmSync(`${folder}/${name}`, { recursive: true });
    });
  }

  /** The files of the real machine that a real path of this sandbox depends on; none for a private file. */
  sourceOf(path: string): string[] {
    if (isBelow(path, this.#machine + LINKS_ROOT))
      return pathFolders().map((folder) => `${folder}/${builtin("path").basename(path)}`);
    return [this.folder, "/proc", "/dev"].some((folder) => isBelow(path, folder)) ? [] : [path];
  }

  setIdentity(name: string, address: string): void {
    if (this.#name !== `${name} ${address}`) this.#write(instanceFiles(name, address));
    this.#name = `${name} ${address}`;
  }

  #write(files: { readonly [path: string]: string }): void {
    const { mkdirSync, writeFileSync } = builtin("fs");
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(builtin("path").dirname(`${this.folder}/machine/${path}`), { recursive: true });
      writeFileSync(`${this.folder}/machine/${path}`, text);
    }
  }

  #prepare(image: Image): void {
    const { copyFileSync, renameSync } = builtin("fs");
    if (image.project !== undefined && isBelow(this.folder, image.project))
      throw new ProgramError(
        `the scenario's folder, ${image.project}, contains the folder for temporary files`,
        "Move the scenario and its programs to a folder of their own.",
      );
    this.#write({ ...commonFiles, ...containerFiles });
    // Servers do not have their threads switched.
    if (runsUsersCode(image)) copyFileSync(`${buildFolder()}/unlock.so`, this.#machine + PRELOADED);
    else this.#write({ "etc/ld.so.preload": "" });
    if (image.links !== undefined) writeLinks(this.#machine, image.links);
    writeSkeleton(this.disk, this.#layout);
    this.supervisor.request(operationsFor(this.#layout));
    image.prepare?.(this);
    renameSync(this.disk, `${this.folder}/template`);
  }
}
