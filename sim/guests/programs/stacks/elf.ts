/**
 * Reads what unwinding needs from a 64-bit, little-endian ELF file. The numbers are the offsets of fields in elf(5):
 *
 *     file header      32 e_phoff, 40 e_shoff, 54 e_phentsize, 58 e_shentsize, 62 e_shstrndx
 *     program header   0 p_type, 8 p_offset, 16 p_vaddr, 32 p_filesz
 *     section header   0 sh_name, 16 sh_addr, 24 sh_offset, 32 sh_size
 */
import { builtin } from "../../../platform/machine.ts";

export interface Elf {
  /** Where the file's own headers place the byte at this offset. */
  addressOf(offset: number): number | undefined;
  /** `.eh_frame`, which is empty if the file has none. */
  readonly frames: { readonly address: number; readonly bytes: Buffer };
}

const PT_LOAD = 1;
const MAX_SECTION_BYTES = 256 << 20;

const number64 = (bytes: Buffer, at: number): number => Number(bytes.readBigUInt64LE(at));

function parse(read: (offset: number, length: number) => Buffer): Elf {
  const header = read(0, 64);
  // The number of entries follows their size.
  const table = (offsetAt: number, sizeAt: number): Buffer[] => {
    const size = header.readUInt16LE(sizeAt);
    const count = header.readUInt16LE(sizeAt + 2);
    const entries = read(number64(header, offsetAt), size * count);
    return Array.from({ length: count }, (_, at) => entries.subarray(at * size, (at + 1) * size));
  };
  const segments = table(32, 54)
    .filter((entry) => entry.readUInt32LE(0) === PT_LOAD)
    .map((entry) => ({ offset: number64(entry, 8), address: number64(entry, 16), size: number64(entry, 32) }));
  const sections = table(40, 58);
  const contentOf = (section: Buffer | undefined): Buffer =>
    section === undefined ? Buffer.alloc(0) : read(number64(section, 24), number64(section, 32));
  const names = contentOf(sections[header.readUInt16LE(62)]).toString("latin1");
  const frames = sections.find((section) => names.startsWith(".eh_frame\0", section.readUInt32LE(0)));
  return {
    addressOf(at) {
      const segment = segments.find(({ offset, size }) => offset <= at && at < offset + size);
      return segment && segment.address + at - segment.offset;
    },
    frames: { address: frames === undefined ? 0 : number64(frames, 16), bytes: contentOf(frames) },
  };
}

/** Undefined if the file is gone or damaged. */
export function readElf(path: string): Elf | undefined {
  const { openSync, readSync, closeSync } = builtin("fs");
  let fd = -1;
  try {
    fd = openSync(path, "r");
    return parse((offset, length) => {
      const bytes = Buffer.alloc(Math.min(length, MAX_SECTION_BYTES));
      return bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, offset));
    });
  } catch {
    return undefined;
  } finally {
    if (fd >= 0) closeSync(fd);
  }
}
