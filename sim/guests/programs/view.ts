/**
 * The mounts that make up a program's root folder. `native/common/tree.h` describes how they are used.
 *
 * The root is either this machine's, read-only and with the project at `/app`, or an unpacked image. A `Layer` mounts a
 * real path (its source) at a path that the program sees, and the program's changes go to a private layer above them
 * all. These are not mounts of the kernel: the shim resolves every path itself.
 *
 * `layoutOf` turns a `View`, which says what an instance needs, into a `Layout`. With the project in
 * `/home/me/shop`, one layer has the path `/app` and the source `/home/me/shop`. `machine` is the real folder with
 * our own `/proc`, `/sys` and files of `/etc`.
 */
import { builtin } from "../../platform/machine.ts";
import { ProgramError } from "./errors.ts";
import { CONTAINER_SYS, HOME, replacedPaths } from "./machine-files.ts";
import { isBelow, statusOf } from "./search-path.ts";

export const APP = "/app";
export const SHARED_MEMORY = "/dev/shm";
/** The user and the group of a program that has no image. */
export const USER_ID = 1000;

export interface RootEntry {
  /** Absolute, and without links. */
  readonly path: string;
  readonly uid: number;
  readonly gid: number;
  /** The permission bits. */
  readonly mode: number;
}

/** An unpacked image, which replaces the machine's files. It is never written. */
export interface Root {
  readonly folder: string;
  /** A file that is not listed belongs to root, and has its real mode. */
  readonly entries: readonly RootEntry[];
  /** Folders whose changes survive a switch to another root. */
  readonly volumes?: readonly string[];
}

/** A real file or folder, of which the program changes only its own copy. */
export interface Mount {
  readonly path: string;
  readonly source: string;
  readonly isReadOnly?: boolean;
  readonly uid?: number;
  readonly gid?: number;
}

export interface View {
  /** The real path of the scenario's folder. Servers and images have none. */
  readonly project: string | undefined;
  /** Real paths that the program needs, such as the folders on its PATH. */
  readonly installed: readonly string[];
  readonly root?: Root;
  /** With a root, the owners of the files with which the private layer starts. */
  readonly entries?: readonly RootEntry[];
  readonly mounts?: readonly Mount[];
  /** Further folders that exist and are writable, without a root. Each hides the machine's. */
  readonly volumes?: readonly string[];
}

/**
 * `enum mount_flag`, in its order. The less obvious ones are:
 *
 * - empty: it has no source.
 * - unchecked: every user may read what the real user can.
 * - unlisted: its parent does not list it.
 * - alias: its source is another path of the program.
 * - public: it shows only what every real user may read.
 * - volume: its changes survive a switch to another root.
 */
// oxfmt-ignore
export const mountFlags = [
  "empty", "readOnly", "unchecked", "keepsTimes", "unlisted", "alias", "public", "foldersOnly", "project", "fixedModes",
  "volume",
] as const;
type Flag = (typeof mountFlags)[number];

/** One mount. The `path` of the root is "", and so is its `source` if the root is this machine's. */
export interface Layer {
  readonly path: string;
  readonly source: string;
  readonly flags: readonly Flag[];
  readonly uid: number;
  readonly gid: number;
}

export interface Layout {
  /** The root is first. Of two at one path, the earlier one counts. */
  readonly layers: readonly Layer[];
  readonly entries: readonly RootEntry[];
  /** What the private layer starts with: folders, and links by their paths. */
  readonly folders: readonly string[];
  readonly links: { readonly [path: string]: string };
}

/** A path as the program sees it, and the real one. */
type OutsidePath = readonly [seen: string, real: string];

/** The most symbolic links that one path may lead through. */
const MAX_LINKS = 40;
/** As in `tree.h`. About 35 are our own. */
const MAX_MOUNTS = 256;
/** The flags of a layer that shows the real machine's files. */
const MACHINE: readonly Flag[] = ["readOnly", "unchecked", "keepsTimes"];
/** Each starts empty, and hides the machine's. */
const PRIVATE_FOLDERS = ["/tmp", "/var/tmp", HOME, "/data", "/run", SHARED_MEMORY];
const DEVICES = ["null", "zero", "full", "random", "urandom", "tty"];
const DEVICE_LINKS = {
  "/dev/fd": "/proc/self/fd",
  "/dev/stdin": "/proc/self/fd/0",
  "/dev/stdout": "/proc/self/fd/1",
  "/dev/stderr": "/proc/self/fd/2",
};

const layer = (path: string, source: string, flags: readonly Flag[], uid = 0, gid = uid): Layer => ({
  path,
  source,
  flags,
  uid,
  gid,
});
/** A folder in which everyone may create files, as in /tmp. */
const sticky = (path: string): RootEntry => ({ path, uid: 0, gid: 0, mode: 0o1777 });

function linkTarget(path: string): string | undefined {
  try {
    return builtin("fs").readlinkSync(path);
  } catch {
    return undefined;
  }
}

/**
 * `path` without links and dots, as a program sees it whose root is `folder`. It need not exist.
 * Invariant: `resolved` contains no link, so `..` can simply drop its last name, and never leaves the root.
 */
export function canonicalIn(folder: string, path: string): string {
  const resolved: string[] = [];
  const remaining = path.split("/");
  let linksFollowed = 0;
  for (let name = remaining.shift(); name !== undefined; name = remaining.shift()) {
    if (name === "..") resolved.pop();
    if (name === "" || name === "." || name === "..") continue;

    const target = linkTarget([folder, ...resolved, name].join("/"));
    if (target === undefined) {
      resolved.push(name);
      continue;
    }

    linksFollowed += 1;
    if (linksFollowed > MAX_LINKS) throw new ProgramError(`the path ${path} leads through a loop of links`);
    remaining.unshift(...target.split("/"));
    if (target.startsWith("/")) resolved.length = 0;
  }
  return `/${resolved.join("/")}`;
}

/** The real path that `path` means in a root. */
export const resolveIn = (folder: string, path: string): string => folder + canonicalIn(folder, path);

/** The direct children of `folders` that lead to any of `paths`: `/tmp/venv` for `/tmp/venv/bin` and `/tmp`. */
function treesOf(paths: readonly string[], folders: readonly string[]): string[] {
  const trees = paths.flatMap((path) =>
    folders.flatMap((folder) =>
      path.startsWith(`${folder}/`) ? `${folder}/${path.slice(folder.length + 1).split("/")[0]}` : [],
    ),
  );
  return [...new Set(trees)];
}

/** The project's links that lead out of it, such as a shared `node_modules`. A relative one would break at /app. */
function outwardLinks(project: string): OutsidePath[] {
  const { readdirSync, realpathSync } = builtin("fs");
  return readdirSync(project, { withFileTypes: true })
    .filter((entry) => entry.isSymbolicLink() && statusOf(`${project}/${entry.name}`) !== undefined)
    .map(({ name }): OutsidePath => [`${APP}/${name}`, realpathSync(`${project}/${name}`)])
    .filter(([, real]) => !isBelow(real, project));
}

/** Node.js looks for packages in each parent of the project. The nearest such folder becomes /node_modules. */
function parentPackages(project: string): OutsidePath[] {
  const parent = builtin("path").dirname(project);
  if (parent === project) return [];
  const packages = builtin("path").join(parent, "node_modules");
  return statusOf(packages) === undefined
    ? parentPackages(parent)
    : [["/node_modules", builtin("fs").realpathSync(packages)]];
}

/** The layers for the user's mounts. Among layers the first at a path counts, so reversing lets the last mount win. */
function mountLayers(mounts: readonly Mount[], root: string | undefined): Layer[] {
  const layers = mounts.map(({ path, source, isReadOnly = false, uid = USER_ID, gid = USER_ID }) => {
    const flags: Flag[] = isReadOnly ? ["volume", "readOnly"] : ["volume"];
    return layer(mountPoint(root, path), builtin("fs").realpathSync(source), flags, uid, gid);
  });
  return layers.toReversed();
}

const isInstanceFolder = (path: string): boolean => [APP, ...PRIVATE_FOLDERS].some((folder) => isBelow(path, folder));

/** Resolves a path's links as on this machine, except in /app and the private folders, which hide the machine's. */
function canonicalOnMachine(path: string): string {
  const plain = builtin("path")
    .resolve("/", path)
    .replace(/^\/var\/run(?=\/|$)/, "/run")
    .replace(/^\/var\/lock(?=\/|$)/, "/run/lock");
  return isInstanceFolder(plain) ? plain : canonicalIn("", plain);
}

/** The canonical path at which to mount. Throws a ProgramError for a path that the simulation needs itself. */
function mountPoint(root: string | undefined, path: string): string {
  const point = root === undefined ? canonicalOnMachine(path) : canonicalIn(root, path);
  const isDeviceLink = Object.keys(DEVICE_LINKS).some((link) => isBelow(point, link));
  const isReserved = point === "/" || point === "/dev" || isBelow(point, "/proc") || isDeviceLink;
  if (isReserved) throw new ProgramError(`nothing can be mounted at ${path}`);
  return point;
}

const deviceLayers = (): Layer[] => [
  layer("/dev", "", ["empty", "readOnly"]),
  layer(SHARED_MEMORY, "", ["empty"]),
  ...DEVICES.map((name) => layer(`/dev/${name}`, `/dev/${name}`, ["readOnly"])),
];

/** The folders that lead to each mount, and those of mounts that have no source. */
function foldersFor(layers: readonly Layer[]): string[] {
  if (layers.length > MAX_MOUNTS) {
    throw new ProgramError(
      `an instance can have at most ${MAX_MOUNTS} mounts, volumes and links that leave its project`,
    );
  }
  return layers.flatMap(({ path, source, flags }) => {
    if (path === "" || flags.includes("alias") || flags.includes("unlisted")) return [];
    const hasNoSource = flags.includes("empty") || (flags.includes("volume") && statusOf(source) === undefined);
    return hasNoSource ? path : builtin("path").dirname(path);
  });
}

/** The project at /app, the targets of its outward links, and an alias from its real path to /app. */
function projectLayers(project: string, externalFolders: readonly OutsidePath[]): Layer[] {
  // Scripts in a Python virtual environment name the project by its real path.
  const needsAlias = project !== "/" && !isBelow(project, APP) && !PRIVATE_FOLDERS.includes(project);
  const isHidden = PRIVATE_FOLDERS.includes(builtin("path").dirname(project));
  return [
    layer(APP, project, ["project"], USER_ID),
    ...externalFolders.map(([seen, real]) => layer(seen, real, ["project"], USER_ID)),
    ...(needsAlias ? [layer(project, APP, isHidden ? ["alias", "unlisted"] : ["alias"])] : []),
  ];
}

/**
 * The folders of /var in which servers keep their state and logs. They show only what is public, or only folders, so
 * that data of this machine's own servers does not reach a run. The `needed` paths in /var/lib stay visible.
 */
function stateLayers(needed: readonly string[]): Layer[] {
  return [
    ...treesOf(needed, ["/var/lib"]).map((path) => layer(path, path, MACHINE)),
    ...["/var/lib", "/var/cache"].map((path) => layer(path, path, ["public", "keepsTimes"], USER_ID)),
    ...["/var/log", "/var/spool"].map((path) => layer(path, path, ["public", "foldersOnly"], USER_ID)),
  ];
}

/** The layout of a program that runs on this machine's files. */
function machineLayout(machine: string, { project, installed, mounts = [], volumes = [] }: View): Layout {
  const writable = volumes.map((path) => mountPoint(undefined, path));
  const externalFolders = project === undefined ? [] : [...outwardLinks(project), ...parentPackages(project)];
  const needed = [...(project === undefined ? [] : [project]), ...externalFolders.map(([, real]) => real)];

  const layers = [
    layer("", "", MACHINE),
    ...mountLayers(mounts, undefined),
    ...writable.filter((path) => !isInstanceFolder(path)).map((path) => layer(path, "", ["empty"], USER_ID)),
    ...(project === undefined ? [layer(APP, "", ["empty"], USER_ID)] : projectLayers(project, externalFolders)),
    // A private folder hides the real one, in which a program or a runtime may be installed.
    ...treesOf([...installed, ...needed], PRIVATE_FOLDERS).map((path) => layer(path, path, [...MACHINE, "unlisted"])),
    ...PRIVATE_FOLDERS.map((path) => layer(path, "", ["empty"], USER_ID)),
    ...stateLayers([...needed, builtin("os").homedir()]),
    ...deviceLayers(),
    ...replacedPaths.map((path) => layer(path, machine + path, ["readOnly", "fixedModes"])),
    // Our folder for HOME would cover a link.
    ...(linkTarget("/home") === undefined ? [] : [layer("/home", canonicalIn("", "/home"), MACHINE)]),
  ];

  const data = { path: "/data", uid: USER_ID, gid: USER_ID, mode: 0o700 };
  return {
    layers,
    entries: [data, ...["/tmp", "/var/tmp", "/run/lock", SHARED_MEMORY].map(sticky)],
    folders: [...foldersFor(layers), ...writable, "/run/lock", "/var/lib", "/var/cache", "/var/log", "/var/spool"],
    links: { ...DEVICE_LINKS, "/var/run": "../run", "/var/lock": "../run/lock" },
  };
}

/** The layout of a program in an image. After a switch of images, the volumes of the `earlier` layout stay. */
function imageLayout(machine: string, root: Root, mounts: readonly Mount[], earlier: Layout | undefined): Layout {
  const machineFileLayer = (path: string, flags: Flag[]) => layer(path, machine + path, ["fixedModes", ...flags]);
  const declaredVolumes = (root.volumes ?? []).map((path) => mountPoint(root.folder, path));
  const existingVolumes = earlier === undefined ? mountLayers(mounts, root.folder) : volumesOf(earlier);
  const newVolumes = declaredVolumes.filter((path) => !existingVolumes.some((volume) => volume.path === path));

  const layers = [
    layer("", root.folder, ["keepsTimes"]),
    ...existingVolumes,
    ...newVolumes.map((path) => layer(path, root.folder + path, ["keepsTimes", "volume"])),
    ...deviceLayers(),
    machineFileLayer("/proc", ["readOnly"]),
    layer("/sys", `${machine}/${CONTAINER_SYS}`, ["fixedModes", "readOnly"]),
    ...["hosts", "hostname", "resolv.conf", "ld.so.preload"].map((name) => machineFileLayer(`/etc/${name}`, [])),
  ];

  // Each entry gives a file's owner. It applies only if the file still comes from the image that the entry came from.
  const deepestFirst = layers.slice(1).toSorted((a, b) => b.path.length - a.path.length);
  const mountOf = (path: string) => deepestFirst.find((mount) => isBelow(path, mount.path));
  const isFromImage = ({ path }: RootEntry): boolean => {
    const mount = mountOf(path);
    return mount === undefined || newVolumes.includes(mount.path);
  };
  const entries = [
    ...root.entries.filter(isFromImage),
    ...(earlier?.entries ?? []).filter(({ path }) => existingVolumes.some((volume) => volume === mountOf(path))),
    sticky(SHARED_MEMORY),
  ];
  return { layers, entries, folders: foldersFor(layers), links: DEVICE_LINKS };
}

export const volumesOf = ({ layers }: Layout): Layer[] => layers.filter(({ flags }) => flags.includes("volume"));

/** `machine` is the real folder with the files that describe the machine. */
export function layoutOf(machine: string, view: View, earlier?: Layout): Layout {
  if (view.root === undefined) return machineLayout(machine, view);
  const root = { ...view.root, folder: builtin("fs").realpathSync(view.root.folder) };
  const layout = imageLayout(machine, root, view.mounts ?? [], earlier);
  return earlier === undefined ? { ...layout, entries: [...layout.entries, ...(view.entries ?? [])] } : layout;
}
