/**
 * Compiles the C code in `native/` on first use, into the user's cache. It has the shim, which loads a program and
 * handles its system calls, and the supervisor, which owns one instance's processes. A change to any source file
 * gives a new folder.
 */
import { builtin } from "../../platform/machine.ts";
import { cacheFolder, ensureEntry, shortHash } from "./cache.ts";
import { ProgramError } from "./errors.ts";
import { findIn } from "./search-path.ts";

const INSTALL_COMPILER = "Install one with `sudo apt-get install gcc libc6-dev`, or set CC to its path.";
const COMPILING = "progress: compiling the loader for real programs; this happens once, and can take a minute\n";
const CONTAINER = "Run Splitbrain in a Linux container. `splitbrain new devcontainer` writes the settings for one.";

const COMMON = ["-std=gnu11", "-O1", "-D_GNU_SOURCE", "-U_FORTIFY_SOURCE", "-fno-strict-aliasing"];
const FREESTANDING = ["-ffreestanding", "-nostdlib", "-fno-stack-protector", "-Wl,-z,noexecstack"];
/** `SHIM_ADDRESS` in `native/common/shared.h`. */
const SHIM_ADDRESS = "0x5a0000000000";

/**
 * By `process.arch`. GCC's atomics for arm64 would call a library that the shim does not have. The shim turns pointer
 * authentication off, and could then not return to an address that it had signed.
 */
const processors: { readonly [arch: string]: { readonly file: string; readonly flags: string[] } } = {
  x64: { file: "shim/arch/x86-64.c", flags: [] },
  arm64: { file: "shim/arch/arm64.c", flags: ["-mno-outline-atomics", "-mbranch-protection=none"] },
};

export type Target = "shim" | "vdso.so" | "unlock.so" | "supervisor";

const targets: { readonly [Name in Target]: { readonly folders: string[]; readonly flags: string[] } } = {
  shim: {
    folders: ["shim", "common"],
    flags: [...FREESTANDING, "-fPIE", "-static", "-no-pie", `-Wl,-Ttext-segment=${SHIM_ADDRESS}`],
  },
  "vdso.so": {
    folders: ["vdso"],
    flags: [
      ...FREESTANDING,
      "-fPIC",
      "-shared",
      "-Wl,-T,vdso/vdso.lds,--hash-style=both,--build-id=none,-soname=linux-vdso.so.1",
    ],
  },
  "unlock.so": { folders: ["preload"], flags: [...FREESTANDING, "-fPIC", "-shared"] },
  supervisor: { folders: ["supervisor", "snapshot", "common"], flags: ["-DIN_SUPERVISOR"] },
};

/** Our tests add warnings and sanitizers. A user's newer compiler must not fail on a new warning. */
export type ExtraFlags = { readonly [Name in Target]?: readonly string[] };

function sourceFolder(): string {
  const { dirname, join } = builtin("path");
  const file = builtin("url").fileURLToPath(import.meta.url);
  if (file.endsWith(".ts")) return join(dirname(file), "native");
  return join(file.slice(0, file.lastIndexOf("/.dist/")), "sim/guests/programs/native");
}

const filesIn = (folder: string): string[] =>
  builtin("fs")
    .readdirSync(`${sourceFolder()}/${folder}`, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.\w+$/.test(name))
    .toSorted()
    .map((name) => `${folder}/${name}`);

export function requirePlatform(what: string): void {
  if (process.platform !== "linux") throw new ProgramError(`a scenario with ${what} runs only on Linux`, CONTAINER);
  if (!(process.arch in processors)) throw new ProgramError(`a scenario with ${what} runs only on x86-64 and arm64`);
}

/** For another `arch` than this machine's, CC must name a cross-compiler. */
export function compile(folder: string, extra: ExtraFlags = {}, arch = process.arch): void {
  const compiler = process.env["CC"] || findIn(["cc", "gcc", "clang"]);
  const missing = "real programs need a C compiler, which builds their loader on first use";
  if (compiler === undefined) throw new ProgramError(missing, INSTALL_COMPILER);
  const processor = processors[arch];
  const foreign = Object.values(processors).flatMap((other) => (other === processor ? [] : other.file));
  const common = [...COMMON, ...(processor?.flags ?? [])];
  for (const [name, { folders, flags }] of Object.entries(targets)) {
    const sources = folders.flatMap(filesIn).filter((file) => file.endsWith(".c") && !foreign.includes(file));
    const compilerArguments = [
      ...common,
      ...flags,
      ...(extra[name as Target] ?? []),
      ...sources,
      "-o",
      `${folder}/${name}`,
    ];
    const { status, stderr, error } = builtin("child_process").spawnSync(compiler, compilerArguments, {
      cwd: sourceFolder(),
    });
    if (error !== undefined) throw new ProgramError(`${missing}, and ${compiler} cannot be run`, INSTALL_COMPILER);
    const reason = /^.*error.*$/m.exec(String(stderr))?.[0] ?? String(stderr).trim();
    if (status !== 0) throw new ProgramError(`${compiler} cannot compile the ${name}: ${reason}`, INSTALL_COMPILER);
  }
}

let version: string | undefined;

/** The folder with the targets. SPLITBRAIN_NATIVE_BUILD names another one, which is how the tests use a sanitizer. */
export function buildFolder(): string {
  const named = process.env["SPLITBRAIN_NATIVE_BUILD"];
  if (named) return named;
  const files = filesIn(".");
  version ??= shortHash(files.map((file) => builtin("fs").readFileSync(`${sourceFolder()}/${file}`, "utf8")).join(""));
  const folder = `${cacheFolder()}/${process.arch}-${version}`;
  ensureEntry(folder, (draft) => {
    // The compiler blocks this thread, so the notice cannot wait for the event loop.
    builtin("fs").writeSync(2, COMPILING);
    compile(draft);
  });
  return folder;
}
