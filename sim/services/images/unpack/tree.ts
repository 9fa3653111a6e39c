/**
 * An image's files in memory, as its layers leave them (OCI image specification, "Applying changesets"). Paths and links
 * are resolved here, so that no write to the real disk passes through a link.
 *
 * A whiteout is an entry that deletes files of earlier layers: `.wh.NAME` deletes NAME, and `.wh..wh..opq` everything
 * in its folder. Omitted: devices, FIFOs and extended attributes.
 */
import { Refusal, shown } from "./refusal.ts";

export interface Attributes {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
  readonly mtimeSeconds: number;
}

export type Content =
  /** `blob` names the staged file. Hard links share it. */
  | { readonly type: "file"; readonly blob: string }
  | { readonly type: "link"; readonly target: string }
  | { readonly type: "folder"; readonly children: Map<string, TreeNode> };

/** `layer` is the last layer that had an entry for the node, or for something inside it. */
export type TreeNode = Content & { attributes: Attributes; layer: number };
export type Folder = Extract<TreeNode, { type: "folder" }>;

const WHITEOUT = ".wh.";
const OPAQUE = ".wh..wh..opq";
/** Linux's limits. */
const MAX_LINKS = 40;
const MAX_NAME_BYTES = 255;
const MAX_DEPTH = 256;
const IMPLICIT_FOLDER: Attributes = { uid: 0, gid: 0, mode: 0o755, mtimeSeconds: 0 };

const partsOf = (path: string): string[] => path.split("/").filter((name) => name !== "" && name !== ".");

/** The path's segments, with `.` and `..` resolved. Undefined if `..` leads above the root. */
function normalized(path: string): string[] | undefined {
  const names: string[] = [];
  for (const name of partsOf(path)) {
    if (name !== "..") names.push(name);
    else if (names.pop() === undefined) return undefined;
  }
  return names;
}

function namesOf(path: string): string[] {
  const names = normalized(path);
  if (names === undefined) throw new Refusal(`the path ${shown(path)} leads outside the image's root`);
  return names;
}

/** Removes from a folder what earlier layers added, and keeps what `layer` added. `only` limits this to one child. */
function removeEarlierLayers(folder: Folder, layer: number, only?: string): void {
  for (const name of only === undefined ? folder.children.keys() : [only]) {
    const child = folder.children.get(name);
    if (child?.layer !== layer) folder.children.delete(name);
    else if (child.type === "folder") removeEarlierLayers(child, layer);
  }
}

export class Tree {
  readonly root: Folder = { type: "folder", children: new Map(), attributes: IMPLICIT_FOLDER, layer: 0 };
  #layer = 0;

  startLayer(): void {
    this.#layer += 1;
  }

  /** Applies the entry if it is a whiteout, and returns whether it was one. */
  applyWhiteout(path: string): boolean {
    const names = namesOf(path);
    const at = names.findIndex((name) => name.startsWith(WHITEOUT));
    const name = names[at];
    if (name === undefined) return false;
    // Anything below such a name is the bookkeeping of AUFS.
    if (at < names.length - 1) return true;

    const folder = this.#walk(names.slice(0, at), path, false)?.at(-1);
    const deletedName = name === OPAQUE ? undefined : name.slice(WHITEOUT.length);
    if (folder !== undefined) removeEarlierLayers(folder, this.#layer, deletedName);
    return true;
  }

  /** Adds or replaces an entry, and creates its parents. A folder that replaces a folder keeps the old children. */
  add(path: string, content: Content, attributes: Attributes): void {
    const names = namesOf(path);
    const name = names.pop();
    if (name === undefined) {
      if (content.type !== "folder") throw new Refusal("its root is not a folder");
      this.root.attributes = attributes;
      return;
    }

    const folders = this.#walk(names, path, true) as Folder[];
    if (content.type === "link" && content.target === "") throw new Refusal(`the link ${shown(path)} has no target`);
    const { children } = folders.at(-1) as Folder;
    const old = children.get(checkedName(name, path));
    const kept = old?.type === "folder" && content.type === "folder" ? old : content;
    children.set(name, { ...kept, attributes, layer: this.#layer });
  }

  addHardLink(path: string, target: string): void {
    const names = normalized(target);
    const link = `the hard link ${shown(path)} to ${shown(target)}`;
    if (names === undefined) throw new Refusal(`${link} leads outside the image's root`);
    const name = names.pop() ?? "";
    const node = this.#walk(names, path, false)?.at(-1)?.children.get(name);
    if (node === undefined || node.type === "folder") throw new Refusal(`${link} leads to no file of the image`);
    this.add(path, node, node.attributes);
  }

  /** For a device or a FIFO, which replaces a file and is itself left out. */
  remove(path: string): void {
    const names = namesOf(path);
    const name = names.pop() ?? "";
    this.#walk(names, path, false)?.at(-1)?.children.delete(name);
  }

  /**
   * Resolves `names` and returns the folders from the root to the last one. Undefined if a folder is missing and
   * `creates` is false. `path` is for error messages.
   *
   * Invariant: `folders` is a chain of real folders that starts at the root, and `remaining` has the unresolved names,
   * with the next one last. A link is replaced by its target's names, so no path can leave the tree.
   */
  #walk(names: readonly string[], path: string, creates: boolean): Folder[] | undefined {
    const folders = [this.root];
    const remaining = names.toReversed();
    let linksFollowed = 0;
    for (let name = remaining.pop(); name !== undefined; name = remaining.pop()) {
      const { children } = folders.at(-1) as Folder;
      if (name === "..") {
        // As on Linux, the root is its own parent.
        if (folders.length > 1) folders.pop();
        continue;
      }

      if (creates && !children.has(name)) {
        children.set(checkedName(name, path), {
          type: "folder",
          children: new Map(),
          attributes: IMPLICIT_FOLDER,
          layer: 0,
        });
      }

      const node = children.get(name);
      if (node?.type === "folder") folders.push(node);
      else if (node?.type === "link") {
        linksFollowed += 1;
        if (linksFollowed > MAX_LINKS) throw new Refusal(`the path ${shown(path)} has a loop of links`);
        // An absolute target starts again at the image's root.
        if (node.target.startsWith("/")) folders.length = 1;
        remaining.push(...partsOf(node.target).toReversed());
      } else if (creates) throw new Refusal(`the path ${shown(path)} passes through a file`);
      else return undefined;
      if (folders.length > MAX_DEPTH) throw new Refusal(`the path ${shown(path)} is over ${MAX_DEPTH} folders deep`);
    }

    if (creates) for (const folder of folders) folder.layer = this.#layer;
    return folders;
  }
}

function checkedName(name: string, path: string): string {
  if (Buffer.byteLength(name) <= MAX_NAME_BYTES) return name;
  throw new Refusal(`the path ${shown(path)} has a name of over ${MAX_NAME_BYTES} bytes`);
}
