/** Bytes in a message or on the disk: as text if they are ASCII, which the replay can show, and otherwise as base64. */
export interface Payload {
  readonly text?: string;
  readonly base64?: string;
}

export function payloadOf(bytes: Buffer): Payload {
  const text = bytes.toString("latin1");
  return /^[\t\n\r -~]*$/.test(text) ? { text } : { base64: bytes.toString("base64") };
}

export const bytesOf = ({ text, base64 }: Payload, buffers: Pick<typeof Buffer, "from">): Buffer =>
  text === undefined ? buffers.from(base64 ?? "", "base64") : buffers.from(text, "latin1");
