/** `splitbrain images`: the cache of unpacked images. */
import type { Command } from "../command.ts";
import { options } from "../command.ts";

export const imagesCommand: Command = {
  name: "images",
  usage: "images",
  summary: "Show or clear the cache of unpacked container images",
  options: {
    clear: { type: "boolean", describe: "Remove them all; Docker's and Podman's own images stay" },
    json: options.json,
  },
  examples: [
    ["$0 images", "List each image with its digest and size"],
    ["$0 images --clear", "Free the disk space"],
  ],

  async run(args, terminal) {
    return (await import("../images/cache.ts")).showImages(args, terminal);
  },
};
