/**
 * The stack of compiled code, in two steps. Unwinding turns a dump's registers and stack memory into return addresses,
 * by each file's call frame information. Then `addr2line`, which comes with the C compiler, maps those to source lines.
 *
 * Frame pointers are not followed, so a stack ends at the first code without such information, such as a JIT's.
 */
import { getOrAdd } from "../../../data/maps.ts";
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

/** Parses the lines of /proc/self/maps. */
function mappingsIn(maps: string): { start: number; end: number; offset: number; path: string }[] {
  return [...maps.matchAll(/^(\w+)-(\w+) \S+ (\w+) \S+ \d+ +(.*)$/gm)].map(([, ...fields]) => {
    const [start, end, offset] = fields.map((field) => parseInt(field, 16)) as [number, number, number];
    return { start, end, offset, path: fields[3] as string };
  });
}

/**
 * The frames of each address. The output has the address, and then two lines for each frame: its name and its place.
 */
function parseAddr2lineOutput(text: string, path: string): RawFrame[][] {
  const isLibrary = SYSTEM_LIBRARY.test(path);
  return text
    .split(/^0x[\da-f]+\n/m)
    .slice(1)
    .map((block) =>
      [...block.matchAll(/^(.*)\n(.*):(\d+|\?).*$/gm)].map(([, name = "", file = "", line]) => ({
        file: Number(line) > 0 ? file : "",
        line: Number(line) || 0,
        // Rust appends a hash to each name.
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
    for (const path of new Set(unknown.map((place) => place.path))) {
      const addresses = unknown.filter((place) => place.path === path).map(({ address }) => address);
      this.#lookUp(path, addresses);
    }
    return places.flatMap(({ path, address }) => this.#frames.get(`${path} ${address}`) ?? []);
  }

  #elfAt(path: string): Elf | undefined {
    return getOrAdd(this.#files, path, () => readElf(path));
  }

  /**
   * The call in each frame, the innermost first. Invariant: at the top of the loop, `values` holds the registers of the
   * frame that is about to be added, by DWARF number, and undefined for those that cannot be recovered.
   */
  #unwind({ maps, registers, memory }: Dump): Place[] {
    const mappings = mappingsIn(maps);
    const values = Array.from({ length: registers.length / 8 }, (_, at) => wordAt(registers, 8 * at));
    const memoryStart = values[STACK_POINTER] ?? 0;
    const places: Place[] = [];

    // The dump's last register is the program counter.
    let programCounter = values.at(-1);
    while (programCounter !== undefined && places.length < MAX_FRAMES) {
      // The program counter points after the call, so subtract 1 to get an address inside the call instruction.
      const inCall = programCounter - 1;
      const mapping = mappings.find(({ start, end }) => start <= inCall && inCall < end);
      if (mapping === undefined) break;
      const elf = this.#elfAt(mapping.path);
      const address = elf?.addressOf(inCall - mapping.start + mapping.offset);
      if (elf === undefined || address === undefined) break;
      places.push({ path: mapping.path, address });

      const rules = rulesAt(elf.frames, address);
      const base = rules && values[rules.register];
      if (rules === undefined || base === undefined) break;
      const frameAddress = base + rules.offset;
      for (const [register, rule] of rules.saved) {
        values[register] = rule === "lost" ? undefined : wordAt(memory, frameAddress + rule - memoryStart);
      }

      // Only the innermost function can have its return address in a register.
      const knowsReturnAddress = places.length === 1 || rules.saved.has(rules.returnRegister);
      programCounter = knowsReturnAddress ? values[rules.returnRegister] : undefined;
      values[STACK_POINTER] = frameAddress;
    }
    return places;
  }

  /** Caches the frames of these addresses in one file. */
  #lookUp(path: string, addresses: readonly number[]): void {
    const tool = findIn(["addr2line", "llvm-addr2line"]);
    if (tool === undefined) return;

    // -a prints each address, -f function names, -i inlined frames, and -C demangles.
    const toolArguments = ["-afiC", "-e", path, ...addresses.map((address) => `0x${address.toString(16)}`)];
    // The environment is empty, because DEBUGINFOD_URLS would make the tool download debug information.
    const options = { encoding: "utf8", env: {}, timeout: 60_000, maxBuffer: 1 << 24 } as const;
    const { stdout } = builtin("child_process").spawnSync(tool, toolArguments, options);

    const frames = parseAddr2lineOutput(stdout ?? "", path);
    for (const [at, address] of addresses.entries()) this.#frames.set(`${path} ${address}`, frames[at] ?? []);
  }
}
