/**
 * Call frame information (DWARF 5, section 6.4), as `.eh_frame` has it: where a function keeps its caller's registers.
 *
 * The section has one frame description entry (FDE) for each function, which refers to a common information entry
 * (CIE). Both contain a small program. Running the CIE's and then the FDE's up to an instruction yields the rules
 * there.
 *
 * Not supported: DWARF expressions, rules that keep a register in another one, `DW_CFA_set_loc`, and 64-bit entries.
 */
import { getOrAdd } from "../../../data/maps.ts";
import type { Elf } from "./elf.ts";

export interface FrameRules {
  /** The canonical frame address (CFA) is this register plus this offset. The register is -1 if it is not known. */
  register: number;
  offset: number;
  /** By register, its offset from the frame's address. `lost` if it cannot be restored; unset if it is unchanged. */
  saved: Map<number, number | "lost">;
  readonly returnRegister: number;
}

/** The opcodes `DW_CFA_*`. */
// oxfmt-ignore
const CFA = {
advanceLoc1: 0x02, advanceLoc4: 0x04, offsetExtended: 0x05, restoreExtended: 0x06, undefined: 0x07, sameValue: 0x08,
register: 0x09, rememberState: 0x0a, restoreState: 0x0b, defCfa: 0x0c, defCfaRegister: 0x0d, defCfaOffset: 0x0e,
defCfaExpression: 0x0f, expression: 0x10, offsetExtendedSf: 0x11, defCfaSf: 0x12, defCfaOffsetSf: 0x13,
valOffset: 0x14, valOffsetSf: 0x15, valExpression: 0x16, gnuArgsSize: 0x2e,
};
/** These three are in the high two bits of a byte, and have their operand in the low six. */
const PACKED = { advanceLoc: 1, offset: 2, restore: 3 };

const LOSES_REGISTER = [CFA.undefined, CFA.register, CFA.expression, CFA.valOffset, CFA.valOffsetSf, CFA.valExpression];
/** The last operand of these is not used, but must be skipped. */
const ENDS_WITH_NUMBER = [CFA.register, CFA.valOffset, CFA.valOffsetSf, CFA.gnuArgsSize];
const ENDS_WITH_BLOCK = [CFA.defCfaExpression, CFA.expression, CFA.valExpression];

/** A cursor over the section. Each method reads a value and advances. */
class CallFrameBytes {
  readonly bytes: Buffer;
  at: number;

  constructor(bytes: Buffer, at: number) {
    this.bytes = bytes;
    this.at = at;
  }

  fixed(size: number, isSigned = false): number {
    const { at } = this;
    this.at += size;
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

  /** Reads a `DW_EH_PE` value. The low three bits give its size (0: 8 bytes, 1: LEB128, 2 to 4: 2, 4 or 8 bytes). */
  encoded(encoding: number): number {
    const format = encoding & 7;
    const isSigned = (encoding & 8) !== 0;
    if (format === 1) return this.leb128(isSigned);
    return this.fixed(format === 0 ? 8 : 2 ** (format - 1), isSigned);
  }

  skipBlock(): void {
    const length = this.leb128();
    this.at += length;
  }
}

/** A common information entry. */
interface CommonEntry {
  readonly codeFactor: number;
  readonly dataFactor: number;
  readonly returnRegister: number;
  readonly encoding: number;
  readonly hasAugmentation: boolean;
  readonly program: Buffer;
}

const PC_RELATIVE = 0x10;

function readCommonEntry(bytes: Buffer, start: number): CommonEntry {
  // The augmentation string follows the length (4 bytes), the id (4) and the version (1).
  const augmentation = bytes.toString("latin1", start + 9, bytes.indexOf(0, start + 9));
  const cursor = new CallFrameBytes(bytes, start + 10 + augmentation.length);
  const codeFactor = cursor.leb128();
  const dataFactor = cursor.leb128(true);
  const returnRegister = cursor.leb128();

  // With "z", a block of data follows, with a field for each further letter. Only "R", the FDEs' encoding, is needed.
  const hasAugmentation = augmentation.startsWith("z");
  const programAt = (hasAugmentation ? cursor.leb128() : 0) + cursor.at;
  let encoding = 0;
  for (const letter of augmentation) {
    if (letter === "R") encoding = cursor.fixed(1);
    else if (letter === "L") cursor.fixed(1);
    else if (letter === "P") cursor.encoded(cursor.fixed(1));
  }

  const program = bytes.subarray(programAt, start + 4 + bytes.readUInt32LE(start));
  return { codeFactor, dataFactor, returnRegister, encoding, hasAugmentation, program };
}

class Interpreter {
  rules: FrameRules;
  /** The rules after the CIE's program, to which a `restore` returns. */
  initial: FrameRules["saved"] = new Map();
  readonly #common: CommonEntry;
  /** The stack of `DW_CFA_remember_state` and `DW_CFA_restore_state`. */
  readonly #remembered: FrameRules[] = [];

  constructor(common: CommonEntry) {
    this.#common = common;
    this.rules = { register: -1, offset: 0, saved: new Map(), returnRegister: common.returnRegister };
  }

  /** Runs a program until the rules apply to the instruction that is `distance` bytes after the function's start. */
  run(program: Buffer, distance: number): void {
    const { codeFactor, dataFactor } = this.#common;
    const cursor = new CallFrameBytes(program, 0);
    while (cursor.at < program.length && distance >= 0) {
      const code = cursor.fixed(1);
      const packedCode = code >> 6;
      const operand = code & 63;
      if (packedCode === PACKED.advanceLoc) distance -= operand * codeFactor;
      else if (packedCode === PACKED.offset) this.rules.saved.set(operand, cursor.leb128() * dataFactor);
      else if (packedCode === PACKED.restore) this.#restore(operand);
      else if (code >= CFA.advanceLoc1 && code <= CFA.advanceLoc4) {
        distance -= cursor.fixed(2 ** (code - CFA.advanceLoc1)) * codeFactor;
      } else this.#execute(code, cursor);
    }
  }

  #restore(register: number): void {
    const rule = this.initial.get(register);
    if (rule === undefined) this.rules.saved.delete(register);
    else this.rules.saved.set(register, rule);
  }

  /**
   * A register that needs an expression counts as lost. Compilers use those only for signal frames and realigned
   * stacks.
   */
  #execute(code: number, cursor: CallFrameBytes): void {
    const { rules } = this;
    const factored = (isSigned: boolean): number => cursor.leb128(isSigned) * this.#common.dataFactor;

    if (code === CFA.offsetExtended) rules.saved.set(cursor.leb128(), factored(false));
    else if (code === CFA.offsetExtendedSf) rules.saved.set(cursor.leb128(), factored(true));
    else if (code === CFA.restoreExtended) this.#restore(cursor.leb128());
    else if (code === CFA.sameValue) rules.saved.delete(cursor.leb128());
    else if (code === CFA.rememberState) this.#remembered.push({ ...rules, saved: new Map(rules.saved) });
    else if (code === CFA.restoreState) this.rules = this.#remembered.pop() ?? rules;
    else if (code === CFA.defCfa || code === CFA.defCfaSf) {
      rules.register = cursor.leb128();
      rules.offset = code === CFA.defCfa ? cursor.leb128() : factored(true);
    } else if (code === CFA.defCfaRegister) rules.register = cursor.leb128();
    else if (code === CFA.defCfaOffset) rules.offset = cursor.leb128();
    else if (code === CFA.defCfaOffsetSf) rules.offset = factored(true);
    else if (code === CFA.defCfaExpression) rules.register = -1;
    else if (LOSES_REGISTER.includes(code)) rules.saved.set(cursor.leb128(), "lost");

    if (ENDS_WITH_NUMBER.includes(code)) cursor.leb128();
    if (ENDS_WITH_BLOCK.includes(code)) cursor.skipBlock();
  }
}

/** Scans the entries for the FDE that covers `target`. Each entry starts with its length, and 0 ends the section. */
function findRules({ address, bytes }: Elf["frames"], target: number): FrameRules | undefined {
  const commonEntries = new Map<number, CommonEntry>();
  for (let at = 0, length = 0; at < bytes.length; at += 4 + length) {
    length = bytes.readUInt32LE(at);
    if (length === 0) break;

    // In an FDE, the next field is the distance back to its CIE. In a CIE it is 0.
    const distanceToCommon = bytes.readUInt32LE(at + 4);
    if (distanceToCommon === 0) continue;
    const commonAt = at + 4 - distanceToCommon;
    const common = getOrAdd(commonEntries, commonAt, () => readCommonEntry(bytes, commonAt));

    const cursor = new CallFrameBytes(bytes, at + 8);
    const base = common.encoding & PC_RELATIVE ? address + at + 8 : 0;
    const start = base + cursor.encoded(common.encoding);
    if (target < start) continue;
    const codeSize = cursor.encoded(common.encoding);
    if (target >= start + codeSize) continue;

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
