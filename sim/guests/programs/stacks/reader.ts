/**
 * Turns one instance's dumps into stacks, with the user's frames located in the project.
 *
 * A dump is the raw report of one thread: the stack that its runtime printed, and the registers and memory from which a
 * native stack is unwound. Go prints all goroutines, so a Go dump can yield several stacks.
 *
 * Frames are listed innermost first. A frame `isOwn` if it is in the user's code, and not in a library or a runtime.
 */
import { withMachine } from "../../../platform/guard.ts";
import type { NoLine, Stack } from "../../../runtime/marks.ts";
import { builtin } from "../../../platform/machine.ts";
import type { Sandbox } from "../sandbox.ts";
import { isBelow } from "../search-path.ts";
import { APP } from "../view.ts";
import { dumpsIn, type Dump, type RawFrame } from "./dump.ts";
import { NativeStacks } from "./native.ts";
import {
  callerOf,
  crashedJavaFrames,
  goroutinesIn,
  javaFrames,
  nodeFrames,
  pythonFrames,
  rubyFrames,
  type Goroutine,
} from "./printed.ts";
import { Project, type ProgramFiles } from "./project.ts";

/** Where an instance's code is. */
export interface Code {
  readonly sandbox: Sandbox;
  /** The scenario's folder. */
  readonly folder: string;
  /** The first process's working folder. */
  readonly cwd: string | undefined;
}

export interface ThreadStack extends Stack {
  readonly process: number;
  /** The process's, as `ps` shows it. */
  readonly name: string;
  /** For Go it is the id of a goroutine, and `state` says what that waits for. */
  readonly thread: number;
  readonly state?: string;
}

const FRAME_PARSERS = { python: pythonFrames, ruby: rubyFrames, node: nodeFrames, java: javaFrames };
/** Beyond one of these, the user's line only started the server or the event loop. */
const SERVER_LOOP = /^(serve_forever|run_forever|run_until_complete|_run_once)$|^tokio::runtime::.*block_on/;
const SERVER_FILE = /\/(asyncio\/runners\.py|(gunicorn|uvicorn|waitress)\/\w+\.py|celery\/bin\/\w+\.py)$/;

function filesOf({ sandbox, folder, cwd = APP }: Code): ProgramFiles {
  const { layers } = sandbox.layout;
  // Where a path that the program sees may be on this machine: in the instance's own disk, or else in the innermost
  // mount that contains it.
  const realPathsOf = (given: string): string[] => {
    const path = builtin("path").resolve(cwd, given);
    const containing = layers.filter((mount) => isBelow(path, mount.path));
    const [innermost] = containing.toSorted((a, b) => b.path.length - a.path.length);
    const sourcePath = innermost === undefined ? path : innermost.source + path.slice(innermost.path.length);

    // An alias leads to another path of the program, and not to a real one.
    if (innermost?.flags.includes("alias")) return realPathsOf(sourcePath);
    return [`${sandbox.folder}/disk${path}`, sourcePath];
  };
  return { project: builtin("fs").realpathSync(folder), isImage: layers[0]?.source !== "", realPathsOf };
}

export class StackReader {
  readonly #code: Code;
  readonly #native = new NativeStacks();
  #project: Project | undefined;

  constructor(code: Code) {
    this.#code = code;
  }

  /** The stack behind a mark, which is a recorded system call such as a send or a file write. */
  atMark(dump: Dump): Stack {
    if (dump.runtime !== "go") {
      const stack = this.located(untilServerLoop(this.#framesOf(dump)), dump.runtime);
      return { ...stack, frames: atMonitor(stack) };
    }

    const goroutines = goroutinesIn(dump.text);
    const stack = this.located(goroutines[0]?.frames ?? [], "go");
    if (stack.noLine === undefined) return stack;

    // The running goroutine has no frame of the user's, so it may be working for another one.
    const calleesOf = ({ frames }: Goroutine): Goroutine["frames"] => {
      const innermostUserFrame = this.located(frames, "go").frames.findIndex(({ isOwn }) => isOwn);
      return frames.slice(0, Math.max(0, innermostUserFrame));
    };
    const caller = callerOf(goroutines, calleesOf);
    return caller === undefined ? stack : this.located(caller.frames, "go");
  }

  /** The stack of a thread that was interrupted in its own code. Not every runtime can print one. */
  atInterrupt(dump: Dump): Stack {
    const { runtime, text } = dump;
    let printed: readonly RawFrame[];
    if (runtime === "go") printed = goroutinesIn(text)[0]?.frames ?? [];
    else if (runtime === "java") printed = crashedJavaFrames(text);
    else printed = this.#framesOf(dump);

    return printed.length > 0 ? this.located(printed, runtime) : this.located(this.#framesOf(dump, "native"), "native");
  }

  /** Every thread of the instance, which stands still between two requests. The run does not change. */
  allThreads(): ThreadStack[] {
    const { reports } = this.#code.sandbox.supervisor.request([{ kind: "stacks" }]);
    const dumps = dumpsIn(reports);
    const seen = new Set<string>();
    return dumps.flatMap((dump): ThreadStack[] => {
      const { process, thread, name, runtime } = dump;
      if (runtime !== "go") {
        const stack = this.located(this.#framesOf(dump), runtime);
        const shown = stack.frames.length > 0 ? stack : this.located(this.#framesOf(dump, "native"), "native");
        return [{ process, thread, name, ...shown, frames: atMonitor(shown) }];
      }

      // Each thread prints all goroutines, so repeats are skipped.
      return goroutinesIn(dump.text).flatMap(({ id, state, frames }) => {
        const key = `${process} ${id}`;
        // Goroutine 0 is the Go runtime's own stack.
        if (id === 0 || frames.length === 0 || seen.has(key)) return [];
        seen.add(key);
        return [{ process, thread: id, name, state, ...this.located(frames, "go") }];
      });
    });
  }

  /** A stack of these frames. If none is in the project, `noLine` says why. */
  located(raw: readonly RawFrame[], runtime: Stack["runtime"]): Stack {
    return withMachine(() => {
      this.#project ??= new Project(filesOf(this.#code));
      const project = this.#project;
      const frames = raw.map((frame) => project.locate(frame, runtime));
      if (frames.some(({ isOwn }) => isOwn)) return { frames, runtime };
      return { frames, runtime, noLine: whyNoLine(raw, runtime) };
    });
  }

  #framesOf(dump: Dump, runtime = dump.runtime): RawFrame[] {
    if (runtime === "native" || runtime === "go") return withMachine(() => this.#native.framesOf(dump));
    return FRAME_PARSERS[runtime](dump.text);
  }
}

/**
 * For a thread that waits for a monitor, the JVM reports the first line inside the block. This moves the top frame to
 * the `synchronized` line, and adds a frame for the wait.
 */
function atMonitor({ frames, runtime }: Stack): Stack["frames"] {
  const [top, ...callers] = frames;
  if (runtime !== "java" || top?.source === undefined) return frames;

  const isCode = (text: string): boolean => !/^\s*(\/\/.*|\{)?\s*$/.test(text);
  const previousCodeLine = top.source.slice(0, top.line - 1).findLastIndex(isCode) + 1;
  const isSynchronized = (line: number): boolean => /\bsynchronized\b/.test(top.source?.[line - 1] ?? "");
  const line = [top.line, previousCodeLine].find(isSynchronized);
  if (line === undefined) return frames;

  const monitor = { file: "", line: 0, name: "monitorenter", isOwn: false };
  return [monitor, { ...top, line }, ...callers];
}

/** Drops the callers of the innermost server loop. */
function untilServerLoop(frames: readonly RawFrame[]): readonly RawFrame[] {
  const end = frames.findIndex(({ name, file }) => SERVER_LOOP.test(name) || SERVER_FILE.test(file));
  return end < 0 ? frames : frames.slice(0, end + 1);
}

/**
 * Why none of these frames is in the project: they are in a `library`, the program has `noDebugInfo`, or the dump is
 * `unreadable`. A frame without debug information has an empty `file`.
 */
function whyNoLine(frames: readonly RawFrame[], runtime: Stack["runtime"]): NoLine {
  // The threads of Node.js that do its file operations have no stack of JavaScript.
  if (frames.length === 0) return runtime === "node" ? "library" : "unreadable";

  const programFrames = frames.filter(({ isLibrary }) => isLibrary !== true);
  const lacksLines = programFrames.some(({ file }) => file === "");
  if (!lacksLines) return "library";

  const hasLines = programFrames.some(({ file }) => file !== "");
  return runtime === "native" || !hasLines ? "noDebugInfo" : "library";
}
