/**
 * `splitbrain/assert`: assertions that a service's own code makes. This is the version that a real Node.js process
 * loads. In production, each call does nothing. If the simulator starts the process (a service with `command`), each
 * call appends a line to the file that SPLITBRAIN_ASSERTIONS names. A service with `run` is loaded inside the
 * simulator, and gets other versions of these functions.
 */

interface FileSystem {
  openSync(path: string, flags: string): number;
  writeSync(descriptor: number, text: string): number;
}

const path = globalThis.process?.env?.["SPLITBRAIN_ASSERTIONS"];
/** Not a literal, so that a bundler for browsers does not look for it. */
const FS_MODULE = ["node", "fs"].join(":");
const MAX_DETAILS_LENGTH = 100_000;

let fs = path ? (process.getBuiltinModule?.(FS_MODULE) as FileSystem | undefined) : undefined;
let descriptor: number | undefined;
/** Lines wait here until the file system's module has loaded. */
let unwritten = "";
/** By assertion name: its `file:line:column`, so that each passing call need not capture a stack. */
const places = new Map<string, string | undefined>();

function flush(): void {
  if (fs === undefined || unwritten === "") return;
  descriptor ??= fs.openSync(path as string, "a");
  fs.writeSync(descriptor, unwritten);
  unwritten = "";
}

// Before 20.16, Node.js has no `getBuiltinModule`, so the module is loaded asynchronously.
if (path && fs === undefined) {
  void import(/* webpackIgnore: true */ /* @vite-ignore */ FS_MODULE).then((loaded: FileSystem) => {
    fs = loaded;
    flush();
  });
}

function write(record: object): void {
  unwritten += `${JSON.stringify(record)}\n`;
  flush();
}

/** The `file:line:column` that called `callee`. */
function callerOf(callee: (...parts: never[]) => void): string | undefined {
  const holder = { stack: "" };
  Error.captureStackTrace?.(holder, callee);
  // The first frame, without its prefix: `at f (file:///app/main.js:3:7)` gives `main.js:3:7`.
  return /(?:file:\/\/)?(?:\/app\/)?([^\s(]+:\d+:\d+)\)?$/m.exec(String(holder.stack))?.[1];
}

/** As in a `run` service, the condition and the name may come in either order, and a name alone means true. */
function parseArguments(
  first: unknown,
  second: unknown,
  argumentCount: number,
): { holds: boolean; name: string | undefined } {
  const isNameFirst = typeof first === "string" && typeof second !== "string";
  const condition = isNameFirst ? argumentCount === 1 || second : first;
  const name = isNameFirst ? first : second;
  const holds = Boolean(typeof condition === "function" ? condition() : condition);
  return { holds, name: typeof name === "string" && name !== "" ? name : undefined };
}

/** Converts big integers, errors, maps and sets, which JSON lacks. Long details become a truncated string. */
function asJson(details: unknown): unknown {
  const plain = (_: string, value: unknown): unknown => {
    if (typeof value === "bigint" || value instanceof Error) return String(value);
    return value instanceof Map || value instanceof Set ? [...value] : value;
  };
  try {
    const json = JSON.stringify(details, plain) ?? "{}";
    return json.length > MAX_DETAILS_LENGTH ? json.slice(0, MAX_DETAILS_LENGTH) : JSON.parse(json);
  } catch {
    return "(the details are not JSON)";
  }
}

/** Fails the run if the condition is false. The process continues. `details` are shown with the failure. */
export function always(condition: unknown, name?: string, details?: unknown): void {
  if (!path) return;
  // A lone argument is the condition, even if it is a string.
  const { holds, name: given } = parseArguments(condition, arguments.length === 1 ? "" : name, 2);

  // A failure always reports its own place, even if another call has the same name.
  const knownPlace = holds && given !== undefined ? places.get(given) : undefined;
  const at = knownPlace ?? callerOf(always);
  if (given !== undefined) places.set(given, at);
  write({ always: given ?? `the condition at ${at}`, holds, at, ...(!holds && { details: asJson(details) }) });
}

/** Marks a state that a hunt should reach in at least one run. */
export function sometimes(condition: unknown, name: string): void {
  if (!path) return;
  const { holds, name: given = "" } = parseArguments(condition, name, arguments.length);
  if (!places.has(given)) places.set(given, callerOf(sometimes));
  write({ sometimes: given, holds, at: places.get(given) });
}

/** Names a place where a fault can be injected, as in `{ when: NAME, kill: emitter }`. Hunts kill processes there. */
export function faultPoint(name: string): void {
  if (path) write({ faultPoint: name ?? null });
}
