/** What a Dockerfile says about how its image starts. Nothing is built. */
import { basename, join, posix } from "node:path";
import { isFolder } from "./files.ts";
import { interpolated } from "./interpolate.ts";
import { wordsOf, type Variables } from "./values.ts";

/** A file or folder of the project, and where the container has it. */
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

/** The stage that `build.target` names, or else the last one. */
export function imageOf(dockerfile: string, build: Build): Image {
  const stages = new Map<string, Image>();
  let [image, stage, args] = [publicImage(""), "", build.args];
  for (const [keyword, rest] of instructionsOf(dockerfile)) {
    const words = wordsOf(interpolated(rest, { ...args, ...image.env }));
    const operands = words.filter((word) => !word.startsWith("--"));
    if (keyword === "FROM" && stage === build.target?.toLowerCase()) break;
    if (keyword === "FROM") {
      const [base = "", , name = ""] = operands;
      [image, stage] = [stages.get(base.toLowerCase()) ?? publicImage(base), name.toLowerCase()];
    } else if (keyword === "ARG") args = { ...args, ...assignments(words), ...build.args };
    else if (keyword === "CMD") image = { ...image, command: execForm(rest) };
    else if (keyword === "ENTRYPOINT") image = { ...image, entrypoint: execForm(rest) };
    else if (keyword === "RUN") image = { ...image, hasBuildSteps: true };
    else if (keyword === "EXPOSE") image = { ...image, ports: [...image.ports, ...words] };
    else if (keyword === "WORKDIR") image = { ...image, workdir: posix.resolve(image.workdir, words[0] ?? ".") };
    else if (keyword === "ENV") {
      const isPair = words[0]?.includes("=") === false;
      const added = isPair ? { [words[0] as string]: words.slice(1).join(" ") } : assignments(words);
      image = { ...image, env: { ...image.env, ...added } };
    } else if (/^(COPY|ADD)$/.test(keyword) && !words.some((word) => word.startsWith("--from")))
      image = { ...image, mounts: [...image.mounts, ...copies(jsonList(rest) ?? operands, image, build)] };
    stages.set(stage, image);
  }
  return image;
}

/** The patterns of all that any stage takes from the context. Where that is not certain, `.` stands for everything. */
export function copiedSources(dockerfile: string): string[] {
  return instructionsOf(dockerfile).flatMap(([keyword, rest]) => {
    if (keyword === "RUN" && rest.includes("type=bind")) return ".";
    if (!/^(COPY|ADD)$/.test(keyword) || /(^| )--from=/.test(rest)) return [];
    const operands = rest.replace(/^(--\S+\s+)*/, "");
    return (jsonList(operands) ?? wordsOf(operands)).slice(0, -1).map((name) => (/[$[]/.test(name) ? "." : name));
  });
}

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

const execForm = (text: string): string[] => jsonList(text) ?? ["sh", "-c", text];

function copies(operands: readonly string[], { workdir }: Image, { context }: Build): Mount[] {
  const destination = operands.at(-1) ?? ".";
  const target = posix.resolve(workdir, destination);
  const isIntoFolder = /(^|\/)\.?$/.test(destination) || target === workdir;
  return operands.slice(0, -1).map((name) => {
    const source = join(context, name);
    return { source, target: isIntoFolder && !isFolder(source) ? posix.join(target, basename(source)) : target };
  });
}
