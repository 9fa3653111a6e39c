/** An arm64 machine under QEMU, with Debian, the built Splitbrain, one processor and no network device. */
import { execFile } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { version as esbuildVersion } from "esbuild";
import { compile } from "../../../../sim/guests/programs/build.ts";
import { emptyFolder } from "../../../cli/cli.ts";
import { ROOT } from "../../../house/source.ts";
import { stubEnv } from "../support.ts";

export const ARM64_SOURCES = join(ROOT, "test/guests/programs/arm64");
export const MACHINE_TIMEOUT_MS = 3_600_000;
const COMPILER = "aarch64-linux-gnu-gcc";
export const MACHINE_TOOLS = [COMPILER, "qemu-system-aarch64", "apt-get", "mke2fs", "debugfs"];

/** The processor has RNDR. Scalable vectors are slow to emulate, and so is pointer authentication. */
const processor = (signsPointers: boolean): string =>
  `max,sve=off,sme=off,lpa2=off,${signsPointers ? "pauth-impdef=on" : "pauth=off"}`;
const HARDWARE = `
  -machine virt -kernel kernel -smp 1 -m 3G -nodefaults -nic none -display none
  -serial stdio -no-reboot -drive if=none,id=root,format=raw,cache=unsafe,file=disk -device nvme,serial=1,drive=root`;
const KERNEL_OPTIONS = "root=/dev/nvme0n1 rw rootwait init=/init panic=-1 quiet mitigations=off";

export class Arm64Machine {
  readonly #folder = emptyFolder();
  readonly #root = join(this.#folder, "root");
  /** The folder that the machine sees as /home/app. */
  readonly app = join(this.#root, "home/app");

  async install(packages: string[]): Promise<void> {
    await this.#execute("bash", join(ARM64_SOURCES, "debian.sh"), this.#folder, "nodejs", ...packages);
    cpSync(join(ARM64_SOURCES, "init.sh"), join(this.#root, "init"));

    const [product, native] = [join(this.#root, "opt/splitbrain"), join(this.#root, "opt/native")];
    const esbuild = join(product, "node_modules/@esbuild/linux-arm64");
    for (const folder of [esbuild, native, this.app]) mkdirSync(folder, { recursive: true });
    const modules = ["esbuild", "fast-check", "pure-rand", "tinypool"].map((name) => `node_modules/${name}`);
    const filter = (path: string): boolean => ![join(ROOT, ".dist/nightly"), join(ROOT, ".dist/.cache")].includes(path);
    for (const path of [".dist", "package.json", ...modules])
      cpSync(join(ROOT, path), join(product, path), { recursive: true, filter });
    const archive = await this.#execute("npm", "pack", "--loglevel=error", `@esbuild/linux-arm64@${esbuildVersion}`);
    await this.#execute("tar", "-xf", archive.trim(), "-C", esbuild, "--strip-components=1");

    const warnings = ["-Wall", "-Wextra", "-Wno-missing-field-initializers", "-Werror"];
    stubEnv({ CC: COMPILER });
    compile(native, { shim: warnings, supervisor: warnings, "vdso.so": warnings, "unlock.so": warnings }, "arm64");
  }

  async compile(source: string, name: string): Promise<void> {
    await this.#execute(COMPILER, "-Wall", "-Werror", "-pthread", source, "-lm", "-o", join(this.app, name));
  }

  /** Boots, runs the shell commands in order in /home/app, and returns the output of each. */
  async run(commands: string[], { signsPointers = false } = {}): Promise<{ stdout: string; stderr: string }[]> {
    const lines = commands.map((command, at) => `(${command}) </dev/null >../out/${at}.1 2>../out/${at}.2`);
    const job = ['splitbrain() { node /opt/splitbrain/.dist/cli.js "$@"; }', "cd /home/app", ...lines, "echo finished"];
    writeFileSync(join(this.#root, "home/job.sh"), job.join("\n"));
    for (const name of ["disk", "out"]) rmSync(join(this.#folder, name), { recursive: true, force: true });
    await this.#execute("mke2fs", "-q", "-t", "ext4", "-d", "root", "disk", "2G");
    const options = [...HARDWARE.trim().split(/\s+/), "-cpu", processor(signsPointers), "-append", KERNEL_OPTIONS];
    const serial = await this.#execute("qemu-system-aarch64", ...options);
    if (!/^finished/m.test(serial)) throw new Error(`the arm64 machine stopped early:\n${serial}`);
    await this.#execute("debugfs", "-R", "rdump /home/out .", "disk");
    const read = (name: string): string => readFileSync(join(this.#folder, "out", name), "utf8");
    return commands.map((_, at) => ({ stdout: read(`${at}.1`), stderr: read(`${at}.2`) }));
  }

  async #execute(program: string, ...args: string[]): Promise<string> {
    return (await promisify(execFile)(program, args, { cwd: this.#folder, timeout: MACHINE_TIMEOUT_MS })).stdout;
  }
}
