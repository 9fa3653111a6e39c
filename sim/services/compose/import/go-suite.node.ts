/** A Go suite is compiled beforehand: an image seldom has the compiler, and a run cannot download modules. */
import { dirname, join } from "node:path";
import { isFile, readSource } from "../files.ts";
import { shellQuoted } from "../../../platform/program.ts";

export const GO_PROGRAM = "suite.test";
/** Go sets these itself, or they mark a file that is not meant to run. */
const NOT_CHOSEN = /^(!|go1|(ignore|cgo|race|unix|linux|darwin|windows|\w+bsd|amd64|arm64|js|wasm)$)/;

/** The build tags that the tests among `names` need. Before Go 1.17, they were written as `// +build`. */
export function goTags(folder: string, names: readonly string[]): string[] {
  const tests = names.filter((name) => name.endsWith("_test.go")).map((name) => join(folder, name));
  const lines = tests.filter(isFile).map((path) => /^\/\/(?:go:| ?\+)build (.*)/m.exec(readSource(path).text)?.[1]);
  const tags = lines.flatMap((line) => line?.match(/!\(.*?\)|!?[\w.]+/g) ?? []);
  return [...new Set(tags.filter((tag) => !NOT_CHOSEN.test(tag)))];
}

/** A static program runs in any image. */
export function compileCommand(path: string, tags: readonly string[] = []): string {
  const flag = tags.length === 0 ? "" : ` -tags ${tags.join(",")}`;
  return `(cd ${shellQuoted(path)} && CGO_ENABLED=0 go test -c${flag} -o ${GO_PROGRAM})`;
}

/** The nearest folder with a go.mod, from `folder` up to `root`. */
export function moduleOf(folder: string, root: string): string | undefined {
  if (isFile(join(folder, "go.mod"))) return folder;
  return folder.length > root.length ? moduleOf(dirname(folder), root) : undefined;
}
