/**
 * tsc leaves each import where it is written, so `dotenv.config()` between two imports runs before the second. esbuild
 * moves them all to the top. This makes such an import a function, and calls that in its place. No line moves.
 */
import { builtin } from "../../../platform/machine.ts";

const IMPORT = /^(?:var (\S+) = (?:__toESM\d*\()?|__reExport\d*\(\S+ )require\("[^"]+"\)[\w ,.)]*;$/;
const STARTS_STATEMENT = /^[^\s)}\]]/;
const MAX_COLUMN = 2 ** 24;

function positionOfReExport(source: string, specifier: string): number {
  const found = [...source.matchAll(/export \* from ["'](.+?)["']/g)].find(([, name]) => name === specifier);
  if (found === undefined) return -1;
  const before = source.slice(0, found.index).split("\n");
  return (before.length - 1) * MAX_COLUMN + (before.at(-1) ?? "").length;
}

/** For a line of the output, a number that grows with its position in the source; -1 if the compiler added it. */
function positionsIn(lines: readonly string[], map: string): (line: number) => number {
  const decoded = new (builtin("module").SourceMap)(JSON.parse(map));
  return (line) => {
    // esbuild maps no part of an `export *`.
    const reExported = /^__reExport.*?"(.+)"/.exec(lines[line] ?? "")?.[1];
    if (reExported !== undefined) return positionOfReExport(decoded.payload.sourcesContent?.[0] ?? "", reExported);
    const entry = decoded.findEntry(line, MAX_COLUMN);
    const isMapped = "generatedLine" in entry && entry.generatedLine === line;
    return isMapped ? entry.originalLine * MAX_COLUMN + entry.originalColumn : -1;
  };
}

export function withImportsInPlace(code: string, map: string): string {
  const lines = code.trimEnd().split("\n");
  const first = lines.findIndex((line) => IMPORT.test(line));
  const end = lines.findIndex((line, at) => at > first && !IMPORT.test(line));
  if (first < 0 || end < 0) return code;
  const positionOf = positionsIn(lines, map);
  const statements = lines.flatMap((line, at) => (at >= end && STARTS_STATEMENT.test(line) ? at : []));
  const start = statements.map(positionOf).find((position) => position >= 0) ?? Infinity;
  for (let at = first; at < end; at += 1) {
    const [line = "", position] = [lines[at], positionOf(at)];
    if (position < start) continue;
    const name = IMPORT.exec(line)?.[1];
    const delayed = `__import${at} = () => ${line.replace(/^var /, "")}`;
    lines[at] = name === undefined ? `var ${delayed}` : `var ${name}, ${delayed}`;
    const next = statements.find((statement) => positionOf(statement) > position) ?? lines.length;
    lines[next - 1] += ` __import${at}();`;
  }
  return lines.join("\n");
}
