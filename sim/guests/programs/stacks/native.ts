/** The stack of compiled code: unwinds a dump, and asks `addr2line`, which comes with the C compiler, for the lines. */
import { builtin } from "../../../platform/machine.ts";
import { findIn } from "../search-path.ts";
import { rulesAt } from "./call-frames.ts";
import type { Dump, RawFrame } from "./dump.ts";
import { readElf, type Elf } from "./elf.ts";

/** An instruction, by its address in its file. */
interface Place {
  readonly path: string;
  readonly address: number;
}

const MAX_FRAMES = 128;
const SYSTEM_LIBRARY =
  /\/(ld-[^/]*|lib(c|m|pthread|gcc_s|stdc\+\+|c\+\+)([.-][^/]*)?)\.so[^/]*$|\/ld\.so\.preload|\/unlock\.so$/;
/** The DWARF number of the stack pointer. */
const STACK_POINTER = process.arch === "arm64" ? 31 : 7;
/** Above these bits, arm64 may sign a return address. */
const ADDRESS_MASK = (1n << 48n) - 1n;

const wordAt = (bytes: Buffer, at: number): number | undefined =>
  at >= 0 && at + 8 <= bytes.length ? Number(bytes.readBigUInt64LE(at) & ADDRESS_MASK) : undefined;

function mappingsIn(maps: string): { start: number; end: number; offset: number; path: string }[] {
  return [...maps.matchAll(/^(\w+)-(\w+) \S+ (\w+) \S+ \d+ +(.*)$/gm)].map(([, ...fields]) => {
    const [start, end, offset] = fields.map((field) => parseInt(field, 16)) as [number, number, number];
    return { start, end, offset, path: fields[3] as string };
  });
}

function framesOfOutput(text: string, path: string): RawFrame[][] {
  const isLibrary = SYSTEM_LIBRARY.test(path);
  return text
    .split(/^0x[\da-f]+\n/m)
    .slice(1)
    .map((block) =>
      [...block.matchAll(/^(.*)\n(.*):(\d+|\?).*$/gm)].map(([, name = "", file = "", line]) => ({
        file: Number(line) > 0 ? file : "",
        line: Number(line) || 0,
        name: name === "??" ? `in ${builtin("path").basename(path)}` : name.replace(/::h[\da-f]{16}$/, ""),
        isLibrary,
      })),
    );
}

export class NativeStacks {
  readonly #files = new Map<string, Elf | undefined>();
  /** By path and address. An inlined function gives one address several frames. */
  readonly #frames = new Map<string, readonly RawFrame[]>();

  framesOf(dump: Dump): RawFrame[] {
    const places = this.#unwind(dump);
    const unknown = places.filter(({ path, address }) => !this.#frames.has(`${path} ${address}`));
    for (const path of new Set(unknown.map((one) => one.path)))
      this.#lookUp(
        path,
        unknown.filter((one) => one.path === path).map(({ address }) => address),
      );
    return places.flatMap(({ path, address }) => this.#frames.get(`${path} ${address}`) ?? []);
  }

  #elfAt(path: string): Elf | undefined {
    if (!this.#files.has(path)) this.#files.set(path, readElf(path));
    return this.#files.get(path);
  }

  #unwind({ maps, registers, memory }: Dump): Place[] {
    const mappings = mappingsIn(maps);
    const values = Array.from({ length: registers.length / 8 }, (_, at) => wordAt(registers, 8 * at));
    const [bottom = 0, places] = [values[STACK_POINTER], [] as Place[]];
    // Each program counter is that of the instruction after a call.
    for (let counter = values.at(-1); counter !== undefined && places.length < MAX_FRAMES;) {
      const inCall = counter - 1;
      const mapping = mappings.find(({ start, end }) => start <= inCall && inCall < end);
      const elf = mapping && this.#elfAt(mapping.path);
      const address = mapping && elf?.addressOf(inCall - mapping.start + mapping.offset);
      if (mapping === undefined || elf === undefined || address === undefined) break;
      places.push({ path: mapping.path, address });
      const rules = rulesAt(elf.frames, address);
      const base = rules && values[rules.register];
      if (rules === undefined || base === undefined) break;
      const frame = base + rules.offset;
      for (const [register, rule] of rules.saved)
        values[register] = rule === "lost" ? undefined : wordAt(memory, frame + rule - bottom);
      // Only the innermost function can have its return address in a register.
      counter = places.length === 1 || rules.saved.has(rules.returnRegister) ? values[rules.returnRegister] : undefined;
      values[STACK_POINTER] = frame;
    }
    return places;
  }

  #lookUp(path: string, addresses: readonly number[]): void {
    const tool = findIn(["addr2line", "llvm-addr2line"]);
    if (tool === undefined) return;
    const words = ["-afiC", "-e", path, ...addresses.map((address) => `0x${address.toString(16)}`)];
    // DEBUGINFOD_URLS would make it download.
    const options = { encoding: "utf8", env: {}, timeout: 60_000, maxBuffer: 1 << 24 } as const;
    const { stdout } = builtin("child_process").spawnSync(tool, words, options);
    const frames = framesOfOutput(stdout ?? "", path);
    for (const [at, address] of addresses.entries()) this.#frames.set(`${path} ${address}`, frames[at] ?? []);
  }
}
