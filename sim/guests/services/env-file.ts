/** Reads a file of environment variables as `node --env-file` does, in any encoding that an editor saves. */
import { wholeText } from "../../input/decode.ts";
import { builtin, displayPath } from "../async/machine.ts";

export type Variables = { readonly [name: string]: string };

/** Throws an InputError. */
export function readEnvFile(path: string): Variables {
  const text = wholeText([builtin("fs").readFileSync(path)], displayPath(path));
  return builtin("util").parseEnv(text.replace(/^\uFEFF/, "").replaceAll("\r\n", "\n")) as Variables;
}
