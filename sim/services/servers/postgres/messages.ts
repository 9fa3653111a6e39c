/** The few messages that Splitbrain itself sends to PostgreSQL. */
import { PROTOCOL_3, readFrames, type Frame } from "../../../wire/postgres/messages.ts";

export function message(type: string, body: string | Buffer = ""): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(4 + Buffer.byteLength(body));
  return Buffer.concat([Buffer.from(type), length, Buffer.from(body)]);
}

export function startup(user: string, database: string, settings: { readonly [name: string]: string } = {}): Buffer {
  const extra = Object.entries(settings)
    .map(([name, value]) => `${name}\0${value}\0`)
    .join("");
  const version = Buffer.alloc(4);
  version.writeUInt32BE(PROTOCOL_3);
  const parameters = `user\0${user}\0database\0${database}\0application_name\0splitbrain\0${extra}\0`;
  return message("", Buffer.concat([version, Buffer.from(parameters)]));
}

export const query = (sql: string): Buffer => message("Q", `${sql}\0`);

export const framesOf = (bytes: Buffer): Frame[] => readFrames(bytes.toString("latin1")).frames;
