/**
 * `node unpack-image.js ARCHIVE CACHE [LABEL]` unpacks an image and prints an `Unpacked`. It is a separate process
 * because the tar parser is asynchronous, and a run is not. With a label it shows its progress.
 */
import type { Unpacked } from "../services/images/description.ts";
import { Refusal } from "../services/images/unpack/refusal.ts";
import { unpackImage } from "../services/images/unpack/unpack.node.ts";

const [archive = "", cache = "", label] = process.argv.slice(2);

function showProgress(number: number, count: number): void {
  if (label !== undefined) console.error(`Unpacking ${label}: layer ${number} of ${count}`);
}

const outcome: Unpacked = await unpackImage(archive, cache, showProgress).then(
  (digest) => ({ digest }),
  (error: NodeJS.ErrnoException) => ({ problem: error.message, isRefused: error instanceof Refusal }),
);
console.log(JSON.stringify(outcome));
