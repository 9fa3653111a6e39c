/**
 * Selects the source of one bundled protocol, with which an exported page shows the handlers of a step.
 *
 * The viewer's build has a `SourceIndex` for all protocols: their files, and a map from the bundled worker's code
 * back to those files. A page needs only the folder of its protocol and the folders that it imports. A preset is a
 * model of a real system in a subfolder, such as etcd in Raft's.
 */
import { readFileSync } from "node:fs";
import { posix } from "node:path";
import { inflateSync } from "node:zlib";
import { workerCode } from "../../../viz/packedWorker.node.ts";
import {
  BUNDLED_SOURCES,
  CARRIED_SOURCES,
  decodeIndex,
  encodeIndex,
  type SourceIndex,
} from "../../../viz/step/wire.ts";
import { PRESET_MODELS } from "../../explain/families.ts";
import { protocolFolder } from "../../reference/protocol-folder.node.ts";

const RELATIVE_IMPORT = /\bfrom "(\.\.\/[^"]+)"/g;

/** `raft` for `protocols/raft/log.ts`, and `etcd` for `protocols/raft/etcd/client.ts`: a model runs no preset's code. */
function folderOf(path: string): string | undefined {
  const [, folder, inner = ""] = /^protocols\/([^/]+)\/(?:([^/]+)\/)?/.exec(path) ?? [];
  return PRESET_MODELS.has(inner) ? inner : folder;
}

/** The protocol's source, as a line to append to the worker's code. Empty if the protocol is not bundled. */
export function sourcesAfter(workerPath: string, protocol: string): string {
  const folder = PRESET_MODELS.has(protocol) ? protocol : protocolFolder(protocol);
  if (folder === undefined) return "";
  const packed = readFileSync(workerPath.replace(/\.js$/, BUNDLED_SOURCES));
  const bundled = decodeIndex(inflateSync(packed).toString());
  const index = encodeIndex(restrictedTo(withImports(folder, bundled), bundled));
  const lines = workerCode(workerPath).toString("latin1").split("\n").length;
  return `\n;self.${CARRIED_SOURCES} = { end: new Error(), lines: ${lines}, index: ${JSON.stringify(index)} };`;
}

/** A protocol also runs the handlers of those that it has as parts. */
function withImports(folder: string, { files }: SourceIndex): ReadonlySet<string | undefined> {
  const folders = new Set([folder]);
  for (const known of folders) {
    for (const { name, text } of files.filter((file) => folderOf(file.name) === known)) {
      for (const [, path] of text.matchAll(RELATIVE_IMPORT)) {
        folders.add(folderOf(posix.join(name, "..", path!)) ?? known);
      }
    }
  }
  return folders;
}

/**
 * The index with only these folders' files. Each line of the worker has flat triples, whose middle value is the
 * index of a file, or -1 for none.
 */
function restrictedTo(folders: ReadonlySet<string | undefined>, index: SourceIndex): SourceIndex {
  const files = index.files.filter(({ name }) => folders.has(folderOf(name)));
  const positions = index.files.map((file) => files.indexOf(file));
  const lines = index.lines.map((triples) => {
    const kept: number[] = [];
    for (let at = 0; at < triples.length; at += 3) {
      const file = positions[triples[at + 1]!] ?? -1;
      if (file >= 0) kept.push(triples[at]!, file, triples[at + 2]!);
      else if (kept.at(-2) !== -1) kept.push(triples[at]!, -1, 0);
    }
    return kept;
  });
  return { files, lines };
}
