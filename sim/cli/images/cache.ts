/** Prints the cache of images, and clears it. */
import { sumBy } from "../../data/sum.ts";
import { countOf } from "../../explain/index.ts";
import { formatBytes } from "../../text/units.ts";
import { displayPath } from "../../platform/machine.ts";
import { clearImages, imageCache, listImages } from "../../services/images/cache.ts";
import { ProgramError } from "../../guests/programs/errors.ts";
import { plainText } from "../../scenario/services/describe.ts";
import type { Args } from "../command.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { alignRows, type Terminal } from "../output/terminal.ts";
import { shortDigest } from "../../services/host/images/digests.ts";

function cacheText(isCleared: boolean, asJson: boolean): string {
  const [folder, images] = [imageCache(), listImages()];
  if (isCleared) clearImages();
  if (asJson) return JSON.stringify({ folder, images, cleared: isCleared }, null, 2);
  const bytes = sumBy(images, (image) => image.bytes);
  const total = `${countOf(images.length, "image")}, ${formatBytes(bytes)}`;
  if (isCleared) return `Removed ${total}, from ${folder}`;
  const rows = images.map((image) => [
    shortDigest(image.digest),
    formatBytes(image.bytes),
    plainText(image.names.map((name) => (name.startsWith("/") ? displayPath(name) : name)).join(", ")) || "(replaced)",
  ]);
  return [...alignRows(rows), `${total}, in ${folder}`].join("\n");
}

export function showImages(args: Args, terminal: Terminal): number {
  try {
    terminal.print(cacheText(args.flag("clear"), args.flag("json")));
    return exitCodes.pass;
  } catch (error) {
    throw error instanceof ProgramError ? new UsageError(error.message, error.hint) : error;
  }
}
