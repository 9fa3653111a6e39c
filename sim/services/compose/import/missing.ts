/** The programs that a command starts and this machine lacks. */
import { isFile } from "../files.ts";
import { wordsOf } from "../values.ts";
import { findIn } from "../../../guests/programs/search-path.ts";

/** The word after one of these starts a command. */
const BEFORE_COMMAND = new Set([
  "exec",
  "if",
  "then",
  "else",
  "elif",
  "while",
  "until",
  "do",
  "!",
  "{",
  "env",
  "nohup",
]);
const BUILT_IN = new Set(
  `. : [ [[ } alias break case cd continue done echo esac eval exit export false fi for kill printf read return set shift
  source test trap true ulimit umask unset wait`.split(/\s+/),
);
/** A command ends at one of these, unless it is quoted. */
const COMMAND = /(?:"(?:\\[^]|[^"\\])*"|'[^']*'|\\[^]|[<>]&|[^;&|()\n"'\\])+/g;

/** The program that `words` start. For `sh -c SCRIPT`, those of the script follow. Built-in commands are skipped. */
export function programsIn(words: readonly string[]): string[] {
  const at = words.findIndex((word) => !BEFORE_COMMAND.has(word) && !/^\w+=/.test(word));
  const [program, flag = "", script] = at < 0 ? [] : words.slice(at);
  if (program === undefined || BUILT_IN.has(program) || /^#|[$`<>*]/.test(program)) return [];
  const isShellCommand = /(^|\/)(ba|a|da)?sh$/.test(program) && /^-\w*c$/.test(flag);
  if (!isShellCommand || script === undefined) return [program];
  return [program, ...(script.match(COMMAND) ?? []).flatMap((line) => programsIn(wordsOf(line)))];
}

/** A note for each program that this machine lacks. The project's own (relative, or below /app) are skipped. */
export function missingPrograms(words: readonly string[]): string[] {
  return [...new Set(programsIn(words))].flatMap((program) => {
    if (program.startsWith("/")) {
      const exists = program.startsWith("/app/") || isFile(program);
      return exists ? [] : `Only the image has ${program}. Build it, and put its path in \`command\`.`;
    }
    const exists = program.includes("/") || findIn([program]) !== undefined;
    return exists ? [] : `\`${program}\` is not on the PATH.`;
  });
}
