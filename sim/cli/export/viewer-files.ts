/**
 * The built viewer, packed for one page. The package has only its plain files, which any static host can serve. Packing
 * takes most of a second, so the user's cache keeps the last result without a protocol's source, and the last with one.
 */
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { deflateRawSync } from "node:zlib";
import { hashOf } from "../../../viz/policy.node.ts";
import { cacheFolder, shortHash } from "../../guests/programs/cache.ts";
import { packedViewer } from "./packed-viewer.ts";
import { workerWithSources } from "./protocol-sources.ts";

export interface PageViewer {
  readonly elements: string;
  /** For the page's content-security policy. */
  readonly codeHash: string;
  readonly styleHash: string;
}

/** `folder` has the viewer's assets. Includes the source of `protocol`, if it is bundled. */
export function pageViewer(folder: string, protocol: string | undefined): PageViewer {
  const names = readdirSync(folder);
  const build = names.map((name) => [name, statSync(join(folder, name)).mtimeMs]);
  const key = JSON.stringify([folder, build, protocol]);
  const text = cached(protocol === undefined ? "viewer" : "viewer-with-source", key, () => {
    const pathOf = (pattern: RegExp): string => `${folder}/${names.find((name) => pattern.test(name))}`;
    const style = readFileSync(pathOf(/^index-.*\.css$/), "utf8");
    const code = readFileSync(pathOf(/^index-.*\.js$/), "utf8");
    const workerPath = pathOf(/^worker-.*\.js$/);
    const plain = readFileSync(workerPath, "utf8");
    const worker = (protocol && workerWithSources(plain, workerPath, protocol)) || plain;
    const elements = packedViewer(deflateRawSync(JSON.stringify({ style, worker, code }), { level: 9 }));
    return JSON.stringify({ elements, codeHash: hashOf(code), styleHash: hashOf(style) } satisfies PageViewer);
  });
  return JSON.parse(text);
}

/** The first line of an entry is a hash of its key and its text, so an outdated or damaged entry is made again. */
function cached(name: string, key: string, make: () => string): string {
  const [hash, kept = ""] = ifPossible(() => readFileSync(join(cacheFolder(), name), "latin1").split("\n")) ?? [];
  if (hash === shortHash(key + kept)) return kept;
  const text = make();
  ifPossible(() => writeFileSync(join(cacheFolder(), name), `${shortHash(key + text)}\n${text}`));
  return text;
}

function ifPossible<Result>(act: () => Result): Result | undefined {
  try {
    return act();
  } catch {
    return undefined;
  }
}
