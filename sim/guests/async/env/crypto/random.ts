/** Random bytes from the seed. They are not secure. */
import { host } from "../host.ts";
import { Buffer, toBuffer } from "../library/buffer.ts";

export function fill<View extends ArrayBufferView>(view: View, offset = 0, size = view.byteLength - offset): View {
  const bytes = toBuffer(view).subarray(offset, offset + size);
  for (let at = 0, word = 0; at < bytes.length; at += 1, word >>>= 8) {
    if (at % 4 === 0) word = Math.floor(host.random() * 2 ** 32);
    bytes[at] = word & 255;
  }
  return view;
}

export function randomUUID(): string {
  const bytes = fill(Buffer.alloc(16));
  bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
  return bytes.toString("hex").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}
