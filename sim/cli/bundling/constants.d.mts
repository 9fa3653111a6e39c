import type { Metafile } from "esbuild";

export function makeBindingsConstant(root: string, outputs: Metafile["outputs"]): void;
