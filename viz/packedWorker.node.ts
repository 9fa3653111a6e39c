/**
 * The worker is three quarters of the viewer's code. The build compresses it once, and an exported page copies it.
 * A small script takes its place, and unpacks it on a static host.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { deflateSync, inflateSync } from "node:zlib";

/** Not `.gz`, which some hosts would make the browser decompress. */
export const packedPath = (script: string): string => script.replace(/\.js$/, ".bin");

/** The path of a file of the built viewer. Its name also has a hash. */
export function assetOf(viewer: string, name: "index" | "worker", extension: ".js" | ".css"): string {
  const assets = join(viewer, "assets");
  const found = readdirSync(assets).find((file) => file.startsWith(`${name}-`) && file.endsWith(extension));
  if (found === undefined) throw new Error(`${assets} has no ${name}-*${extension}; reinstall the package`);
  return join(assets, found);
}

/** The page sends its first messages at once, so they wait for the worker's own handler. */
const starter = (file: string): string => `const early = [];
self.onmessage = (event) => early.push(event);
let cause = "the request failed";
async function start() {
  const response = await fetch("${file}");
  cause = response.ok ? "it is truncated or damaged" : "the host returned HTTP " + response.status;
  const code = await new Response(response.body.pipeThrough(new DecompressionStream("deflate"))).arrayBuffer();
  await import(URL.createObjectURL(new Blob([code], { type: "text/javascript" }))).catch((error) => {
    cause = error.message + ". If the host has a content-security policy, it must allow blob: in script-src";
    throw error;
  });
}
function fail() {
  throw new Error("assets/${file} could not be loaded: " + cause + ".");
}
// Only an error that is thrown outside a promise reaches the page.
start().then(
  () => early.splice(0).forEach((event) => self.dispatchEvent(event)),
  () => setTimeout((self.onmessage = fail)),
);
`;

export function packWorker(viewer: string): void {
  const script = assetOf(viewer, "worker", ".js");
  writeFileSync(packedPath(script), deflateSync(readFileSync(script), { level: 9 }));
  writeFileSync(script, starter(basename(packedPath(script))));
}

export const workerCode = (script: string): Buffer => inflateSync(readFileSync(packedPath(script)));

/** Node.js unpacks faster than a browser. Undefined for any other file, or a damaged one, which the starter reports. */
export function plainWorker(file: string): Buffer | undefined {
  try {
    return file.endsWith(".js") ? workerCode(file) : undefined;
  } catch {
    return undefined;
  }
}

/** For a published copy. Browsers can cache a plain script's compiled code, and `script-src 'self'` allows it. */
export function unpackWorker(viewer: string): void {
  const script = assetOf(viewer, "worker", ".js");
  writeFileSync(script, workerCode(script));
  rmSync(packedPath(script));
}
