/** Reads a file of environment variables as `node --env-file` does, in any encoding that an editor saves. */
import { wholeText } from "../../input/decode.ts";
import { builtin, displayPath } from "../../platform/machine.ts";

export type Variables = { readonly [name: string]: string };

/** `util.parseEnv` of Node.js 20 joins a line without `=` to the next name, and so loses that variable. */
const ASSIGNMENT = /^[ \t]*(?:export[ \t]+)?([^\s=#][^=\n]*)=[ \t]*(?:"([^"]*)"|'([^']*)'|`([^`]*)`|([^#\n]*)).*/gm;

/** Lines that assign nothing are skipped. Throws an InputError. */
export function readEnvFile(path: string): Variables {
  const text = wholeText([builtin("fs").readFileSync(path)], displayPath(path)).replaceAll("\r\n", "\n");
  return Object.fromEntries(
    Array.from(text.matchAll(ASSIGNMENT), ([, name = "", double, single, backtick, plain = ""]) => [
      name.trim(),
      double?.replaceAll("\\n", "\n") ?? single ?? backtick ?? plain.trim(),
    ]),
  );
}
