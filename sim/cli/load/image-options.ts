/** What `--pull` and `--build` allow. */
import type { ImageOptions } from "../../services/images/find.ts";
import type { Args } from "../command.ts";

export const imageOptionsOf = (args: Args): ImageOptions => ({
  pull: args.flag("pull"),
  build: args.flag("build"),
  say: args.flag("quiet") ? undefined : (text) => console.error(text),
});
