/** Call frame information (DWARF 5, section 6.4), as `.eh_frame` has it: where a function keeps its caller's registers. */
import type { Elf } from "./elf.ts";

export interface FrameRules {
  /** The frame's address is this register plus this offset. */
  register: number;
  offset: number;
  /** By register, its offset from the frame's address. `lost` if it cannot be restored; unset if it is unchanged. */
  saved: Map<number, number | "lost">;
  readonly returnRegister: number;
}

class CallFrameBytes {
  readonly bytes: Buffer;
  at: number;

  constructor(bytes: Buffer, at: number) {
    this.bytes = bytes;
    this.at = at;
  }

  fixed(size: number, isSigned = false): number {
    const at = (this.at += size) - size;
    if (size === 8) return Number(this.bytes.readBigInt64LE(at));
    return isSigned ? this.bytes.readIntLE(at, size) : this.bytes.readUIntLE(at, size);
  }

  leb128(isSigned = false): number {
    for (let value = 0, scale = 1; ; scale *= 128) {
      const byte = this.fixed(1);
      value += (byte & 127) * scale;
      if (byte < 128) return isSigned && byte >= 64 ? value - 128 * scale : value;
    }
  }

  /** By the low bits of a `DW_EH_PE` encoding. */
  encoded(encoding: number): number {
    const [format, isSigned] = [encoding & 7, (encoding & 8) !== 0];
    return format === 1 ? this.leb128(isSigned) : this.fixed(format === 0 ? 8 : 2 ** (format - 1), isSigned);
  }

  skipBlock(): void {
    const length = this.leb128();
    this.at += length;
  }
}

/** A common information entry. */
interface Common {
  readonly codeFactor: number;
  readonly dataFactor: number;
  readonly returnRegister: number;
  readonly encoding: number;
  readonly hasAugmentation: boolean;
  readonly program: Buffer;
}

const PC_RELATIVE = 0x10;

function commonAt(bytes: Buffer, start: number): Common {
  const augmentation = bytes.toString("latin1", start + 9, bytes.indexOf(0, start + 9));
  const cursor = new CallFrameBytes(bytes, start + 10 + augmentation.length);
  const [codeFactor, dataFactor, returnRegister] = [cursor.leb128(), cursor.leb128(true), cursor.leb128()];
  const hasAugmentation = augmentation.startsWith("z");
  const programAt = (hasAugmentation ? cursor.leb128() : 0) + cursor.at;
  let encoding = 0;
  for (const letter of augmentation)
    if (letter === "R") encoding = cursor.fixed(1);
    else if (letter === "L") cursor.fixed(1);
    else if (letter === "P") cursor.encoded(cursor.fixed(1));
  const program = bytes.subarray(programAt, start + 4 + bytes.readUInt32LE(start));
  return { codeFactor, dataFactor, returnRegister, encoding, hasAugmentation, program };
}

class Interpreter {
  rules: FrameRules;
  initial: FrameRules["saved"] = new Map();
  readonly #common: Common;
  readonly #remembered: FrameRules[] = [];

  constructor(common: Common) {
    this.#common = common;
    this.rules = { register: -1, offset: 0, saved: new Map(), returnRegister: common.returnRegister };
  }

  /** Stops at the row for the instruction at this distance from the function's start. */
  run(program: Buffer, distance: number): void {
    for (const cursor = new CallFrameBytes(program, 0); cursor.at < program.length && distance >= 0;) {
      const code = cursor.fixed(1);
      if (code >> 6 === 1) distance -= (code & 63) * this.#common.codeFactor;
      else if (code >= 2 && code <= 4) distance -= cursor.fixed(2 ** (code - 2)) * this.#common.codeFactor;
      else if (code >> 6 === 2) this.rules.saved.set(code & 63, cursor.leb128() * this.#common.dataFactor);
      else if (code >> 6 === 3) this.#restore(code & 63);
      else this.#execute(code, cursor);
    }
  }

  #restore(register: number): void {
    const rule = this.initial.get(register);
    if (rule === undefined) this.rules.saved.delete(register);
    else this.rules.saved.set(register, rule);
  }

  /** What needs an expression counts as lost. Compilers use those only for signal frames and realigned stacks. */
  #execute(code: number, cursor: CallFrameBytes): void {
    const { rules } = this;
    const factored = (isSigned: boolean): number => cursor.leb128(isSigned) * this.#common.dataFactor;
    if (code === 0x05 || code === 0x11) rules.saved.set(cursor.leb128(), factored(code === 0x11));
    else if (code === 0x06) this.#restore(cursor.leb128());
    else if (code === 0x08) rules.saved.delete(cursor.leb128());
    else if (code === 0x0a) this.#remembered.push({ ...rules, saved: new Map(rules.saved) });
    else if (code === 0x0b) this.rules = this.#remembered.pop() ?? rules;
    else if (code === 0x0c) [rules.register, rules.offset] = [cursor.leb128(), cursor.leb128()];
    else if (code === 0x12) [rules.register, rules.offset] = [cursor.leb128(), factored(true)];
    else if (code === 0x0d) rules.register = cursor.leb128();
    else if (code === 0x0e) rules.offset = cursor.leb128();
    else if (code === 0x13) rules.offset = factored(true);
    else if (code === 0x0f) rules.register = -1;
    else if ([0x07, 0x09, 0x10, 0x14, 0x15, 0x16].includes(code)) rules.saved.set(cursor.leb128(), "lost");
    if ([0x09, 0x14, 0x15, 0x2e].includes(code)) cursor.leb128();
    if ([0x0f, 0x10, 0x16].includes(code)) cursor.skipBlock();
  }
}

function findRules({ address, bytes }: Elf["frames"], target: number): FrameRules | undefined {
  const commons = new Map<number, Common>();
  for (let at = 0, length; at < bytes.length && (length = bytes.readUInt32LE(at)) > 0; at += 4 + length) {
    const distance = bytes.readUInt32LE(at + 4);
    if (distance === 0) continue;
    const common = commons.get(at + 4 - distance) ?? commonAt(bytes, at + 4 - distance);
    commons.set(at + 4 - distance, common);
    const cursor = new CallFrameBytes(bytes, at + 8);
    const start = cursor.encoded(common.encoding) + (common.encoding & PC_RELATIVE ? address + at + 8 : 0);
    if (target < start || target >= start + cursor.encoded(common.encoding)) continue;
    if (common.hasAugmentation) cursor.skipBlock();
    const interpreter = new Interpreter(common);
    interpreter.run(common.program, Infinity);
    interpreter.initial = new Map(interpreter.rules.saved);
    interpreter.run(bytes.subarray(cursor.at, at + 4 + length), target - start);
    return interpreter.rules;
  }
  return undefined;
}

/** `target` is an address as the file has it. Undefined if no entry covers it, or the section is damaged. */
export function rulesAt(frames: Elf["frames"], target: number): FrameRules | undefined {
  try {
    return findRules(frames, target);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
