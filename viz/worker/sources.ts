/** Maps the worker's stack frames to the source of bundled protocols and of users' modules. */
import { unzlibSync } from "fflate";
import "../../sim/run/places.ts";
import type { SourceFrame } from "../../sim/explain/steps/index.ts";
import { tellPlacesBy } from "../../sim/runtime/thrown.ts";
import type { CarriedModule } from "../model/navigation/carried.ts";
import { excerptsOf, type SourcePosition } from "../step/excerpts.ts";
import {
  BUNDLED_SOURCES,
  CARRIED_SOURCES,
  decodeIndex,
  type CarriedSources,
  type Excerpt,
  type SourceIndex,
} from "../step/wire.ts";

interface StackFrame {
  readonly script: string;
  readonly line: number;
  readonly column: number;
}

/** Generated code that starts at the line `start` of a script. */
interface Mapped {
  readonly script: string;
  readonly start: number;
  readonly index: SourceIndex;
}

const FRAME = /(?:\(|@|\bat )([^()\n@]*?):(\d+):(\d+)\)?$/gm;

/** The innermost comes first. */
const framesOf = ({ stack = "" }: Error): StackFrame[] =>
  [...stack.matchAll(FRAME)].map(([, script = "", line, column]) => ({
    script,
    line: Number(line),
    column: Number(column),
  }));

const ownScript = framesOf(new Error())[0]?.script ?? "";
const modules = new Map<string, Mapped>();
let bundled: readonly Mapped[] | undefined;

/** `end` was created on the line after the module's text. A page of 0.15 has only that compiled text. */
export function noteModule({ name, text, sources }: CarriedModule, end: Error | undefined): void {
  const frame = end && framesOf(end)[0];
  if (frame === undefined) return;
  const lines = text.split("\n").map((_, line) => [0, 0, line]);
  const index = sources ?? { files: [{ name: `${name} (compiled)`, text }], lines };
  modules.set(name, { script: frame.script, start: frame.line - lines.length, index });
}

/** An exported page has only the source of its run's protocol. */
function loadCarried(): Mapped[] {
  const carried: CarriedSources | undefined = Reflect.get(globalThis, CARRIED_SOURCES);
  const frame = carried && framesOf(carried.end)[0];
  if (carried === undefined || frame === undefined) return [];
  return [{ script: frame.script, start: frame.line - carried.lines, index: decodeIndex(carried.index) }];
}

/** The live page expects its answers in order, so the request is synchronous. */
function loadBundled(): Mapped[] {
  if (!globalThis.location?.href.startsWith("http")) return loadCarried();
  try {
    const request = new XMLHttpRequest();
    request.open("GET", location.href.replace(/\.js$/, BUNDLED_SOURCES), false);
    request.responseType = "arraybuffer";
    request.send();
    const json = new TextDecoder().decode(unzlibSync(new Uint8Array(request.response)));
    return [{ script: ownScript, start: 1, index: decodeIndex(json) }];
  } catch {
    return [];
  }
}

function positionsOf(error: Error, known: readonly Mapped[]): SourcePosition[] {
  return framesOf(error).flatMap(({ script, line, column }) =>
    known.flatMap(({ index, ...code }) => {
      const triples = (code.script === script && index.lines[line - code.start]) || [];
      let at = 0;
      while (at + 3 < triples.length && triples[at + 3]! < column) at += 3;
      const file = index.files[triples[at + 1] ?? -1];
      return file === undefined ? [] : [{ file, line: triples[at + 2]! + 1 }];
    }),
  );
}

export function sourceOf(stacks: readonly Error[]): Excerpt[] {
  const known = [...modules.values(), ...(bundled ??= loadBundled())];
  return excerptsOf(stacks.flatMap((stack) => positionsOf(stack, known).toReversed()));
}

/** The frames of a protocol's own code, from the handler inwards. */
export function sourceLinesOf(error: Error): SourceFrame[] {
  const userFiles = new Set([...modules.values()].flatMap(({ index }) => index.files));
  return positionsOf(error, [...modules.values(), ...(bundled ??= loadBundled())])
    .map(({ file, line }) => ({ file: file.name, line, isBundled: !userFiles.has(file) }))
    .reverse();
}

/** Such as `replicas.ts:46`. */
export function placeInSource(error: Error): string | undefined {
  const position = positionsOf(error, [...modules.values()])[0] ?? positionsOf(error, (bundled ??= loadBundled()))[0];
  return position && `${position.file.name}:${position.line}`;
}

// The finder that is added last is asked first, so the general one is imported above.
tellPlacesBy(placeInSource);
