/**
 * Reads from a Dockerfile how its image starts: working directory, command, variables, ports and copied files.
 *
 * Nothing is built, and the base image's settings are not read. A RUN step is only noted. Here-documents,
 * `COPY --from` and instructions such as USER, VOLUME, SHELL and HEALTHCHECK are ignored.
 */
import { basename, join, posix } from "node:path";
import { isFolder } from "./files.ts";
import { interpolated } from "./interpolate.ts";
import { wordsOf, type Variables } from "./values.ts";

/** A file or folder of the project, and its path in the container. */
export interface Mount {
  readonly source: string;
  readonly target: string;
}

export interface Image {
  /** The public image that it starts from, such as `node:22`. */
  readonly base: string;
  readonly workdir: string;
  readonly entrypoint?: readonly string[] | undefined;
  readonly command?: readonly string[] | undefined;
  readonly env: Variables;
  readonly ports: readonly string[];
  readonly mounts: readonly Mount[];
  readonly hasBuildSteps: boolean;
}

export interface Build {
  readonly context: string;
  readonly target: string | undefined;
  readonly args: Variables;
}

export const publicImage = (base: string): Image => ({
  base,
  workdir: "/",
  env: {},
  ports: [],
  mounts: [],
  hasBuildSteps: false,
});

/**
 * The image of the stage that `build.target` names, or else of the last stage. After each instruction, `stages` has
 * the current image of every stage so far, so that a later FROM can start from one.
 */
export function imageOf(dockerfile: string, build: Build): Image {
  const stages = new Map<string, Image>();
  let image = publicImage("");
  let stage = "";
  let args = build.args;

  for (const [keyword, rest] of instructionsOf(dockerfile)) {
    const words = wordsOf(interpolated(rest, { ...args, ...image.env }));
    const operands = words.filter((word) => !word.startsWith("--"));
    if (keyword === "FROM") {
      const hasFinishedTarget = stage === build.target?.toLowerCase();
      if (hasFinishedTarget) break;
      // `FROM base AS name`
      const [base = "", , name = ""] = operands;
      image = stages.get(base.toLowerCase()) ?? publicImage(base);
      stage = name.toLowerCase();
    } else if (keyword === "ARG") args = { ...args, ...assignments(words), ...build.args };
    else if (keyword === "CMD") image = { ...image, command: commandWords(rest) };
    else if (keyword === "ENTRYPOINT") image = { ...image, entrypoint: commandWords(rest) };
    else if (keyword === "RUN") image = { ...image, hasBuildSteps: true };
    else if (keyword === "EXPOSE") image = { ...image, ports: [...image.ports, ...words] };
    else if (keyword === "WORKDIR") image = { ...image, workdir: posix.resolve(image.workdir, words[0] ?? ".") };
    else if (keyword === "ENV") {
      // The older syntax is `ENV name value`.
      const isOlderSyntax = words[0]?.includes("=") === false;
      const added = isOlderSyntax ? { [words[0] as string]: words.slice(1).join(" ") } : assignments(words);
      image = { ...image, env: { ...image.env, ...added } };
    } else if (/^(COPY|ADD)$/.test(keyword) && !words.some((word) => word.startsWith("--from"))) {
      image = { ...image, mounts: [...image.mounts, ...copiedMounts(jsonList(rest) ?? operands, image, build)] };
    }
    stages.set(stage, image);
  }
  return image;
}

/** The patterns of the files that any stage takes from the build context. `.` means that it may take any file. */
export function copiedSources(dockerfile: string): string[] {
  return instructionsOf(dockerfile).flatMap(([keyword, rest]) => {
    if (keyword === "RUN" && rest.includes("type=bind")) return ".";
    const copiesFromContext = /^(COPY|ADD)$/.test(keyword) && !/(^| )--from=/.test(rest);
    if (!copiesFromContext) return [];

    const operands = rest.replace(/^(--\S+\s+)*/, "");
    const sources = (jsonList(operands) ?? wordsOf(operands)).slice(0, -1);
    // Variables and character classes are not evaluated here.
    return sources.map((name) => (/[$[]/.test(name) ? "." : name));
  });
}

/** Splits a Dockerfile into instructions, after removing comments and here-documents and joining continued lines. */
function instructionsOf(dockerfile: string): [keyword: string, rest: string][] {
  const joined = dockerfile
    .replaceAll("\r\n", "\n")
    .replace(/^[ \t]*#.*\n/gm, "")
    .replace(/<<-?["']?(\w+)["']?[^]*?^\s*\1$/gm, "")
    .replace(/\\[ \t]*\n/g, " ");
  return Array.from(joined.matchAll(/^[ \t]*(\w+)[ \t]+(.*)$/gm), ([, keyword = "", rest = ""]) => [
    keyword.toUpperCase(),
    rest.trim(),
  ]);
}

const assignments = (words: readonly string[]): Variables =>
  Object.fromEntries(words.flatMap((word) => (word.includes("=") ? [word.split(/=(.*)/s, 2)] : [])));

function jsonList(text: string): string[] | undefined {
  try {
    const list: unknown = JSON.parse(text);
    return Array.isArray(list) ? list.map(String) : undefined;
  } catch {
    return undefined;
  }
}

/** The words of CMD or ENTRYPOINT, which is either a JSON list or a line for the shell. */
const commandWords = (text: string): string[] => jsonList(text) ?? ["sh", "-c", text];

/** The mounts that stand in for one COPY or ADD, whose last operand is the destination. */
function copiedMounts(operands: readonly string[], { workdir }: Image, { context }: Build): Mount[] {
  const destination = operands.at(-1) ?? ".";
  const target = posix.resolve(workdir, destination);
  // The destination ends in `/`, is `.` or `dir/.`, or is the working directory. A file copied there keeps its name.
  const isIntoFolder = /(^|\/)\.?$/.test(destination) || target === workdir;
  return operands.slice(0, -1).map((name) => {
    const source = join(context, name);
    const keepsFileName = isIntoFolder && !isFolder(source);
    return { source, target: keepsFileName ? posix.join(target, basename(source)) : target };
  });
}
