/** A deployment's bundles as one text, in the form in which campaigns pass a protocol module to their workers. */
import { SERVICES } from "../../scenario/services/config.ts";
import type { NodeBundle } from "../async/bundle.ts";
import { Loader } from "./loader.ts";

const MARK = "/* splitbrain services */";

export const isDeployment = ({ text }: { readonly text: string }): boolean => text.startsWith(MARK);

/** It holds code only. The contents of `envFile` and `files` may be secret, and journals store this. */
export function moduleOf({ base, bundles }: Loader): NodeBundle & { readonly name: string } {
  return { name: SERVICES, path: base, file: SERVICES, text: MARK + JSON.stringify([...bundles]), map: "{}" };
}

export function loaderFrom({ path, text }: Pick<NodeBundle, "path" | "text">): Loader {
  return new Loader(path, JSON.parse(text.slice(MARK.length)) as [string, NodeBundle][]);
}
