/** `node:stream`: the `readable-stream` package, which is Node.js's own implementation. */
import type * as NodeStream from "node:stream";
import { Buffer, toBuffer } from "./buffer.ts";
import { codedError } from "../errors.ts";
import { refusing } from "../host.ts";
import { onReset } from "../reset.ts";
import { TextDecoder } from "./text.ts";

type Chunks = AsyncIterable<string | Uint8Array>;

export const stream = require("readable-stream/lib/stream.js") as typeof NodeStream;

onReset(() => {
  stream.setDefaultHighWaterMark(false, 16_384);
  stream.setDefaultHighWaterMark(true, 16);
});

/** A web stream that reads from the chunks on demand. */
export function webStreamOf(chunks: AsyncIterable<unknown> | Iterable<unknown>): ReadableStream {
  const Polyfill: { from(source: typeof chunks): ReadableStream } = require("web-streams-polyfill").ReadableStream;
  return Polyfill.from(chunks);
}

Object.assign(stream.Readable, {
  toWeb: webStreamOf,
  fromWeb: (web: Chunks, options?: object) => stream.Readable.from(web, { objectMode: false, ...options }),
});
for (const name of ["Writable", "Duplex"] as const) {
  Object.assign(stream[name], { fromWeb: refusing(`stream.${name}.fromWeb`), toWeb: refusing(`stream.${name}.toWeb`) });
}

async function buffer(chunks: Chunks): Promise<Buffer> {
  const parts: Buffer[] = [];
  if (chunks instanceof stream.Readable && chunks.readable && !chunks.readableObjectMode) await drain(chunks, parts);
  else for await (const chunk of chunks) parts.push(toBuffer(chunk));
  return Buffer.concat(parts);
}

/** Several times as fast as a stream's iterator. */
function drain(readable: NodeStream.Readable, parts: Buffer[]): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const onClose = (): unknown =>
      readable.readableEnded || reject(codedError("ERR_STREAM_PREMATURE_CLOSE", "Premature close"));
    readable.on("end", resolve).on("error", reject).on("close", onClose);
    readable.on("data", (chunk) => parts.push(toBuffer(chunk))).resume();
  });
}

export const consumers = {
  buffer,
  blob: async (chunks: Chunks) => new Blob([new Uint8Array(await buffer(chunks))]),
  arrayBuffer: async (chunks: Chunks) => new Uint8Array(await buffer(chunks)).buffer,
  text: async (chunks: Chunks) => new TextDecoder().decode(await buffer(chunks)),
  json: async (chunks: Chunks) => JSON.parse(new TextDecoder().decode(await buffer(chunks))),
};
