/** Splitbrain's own connection to MariaDB during its set-up, in the MySQL client protocol. */
import { ProgramError } from "../../../guests/programs/errors.ts";
import type { InitFile } from "../postgres/init.ts";
import type { SetUp } from "../set-up.ts";

export const PORT = 3306;

const MAX_PACKET_BYTES = 0xff_ff_ff;
/** PROTOCOL_41, SECURE_CONNECTION, MULTI_STATEMENTS and MULTI_RESULTS. */
const CAPABILITIES = 0x3_82_00;
const UTF8MB4 = 45;
const [COM_QUERY, COM_STATISTICS] = [3, 9];
const ERROR = 0xff;
const EMPTY_QUERY = 1065;

/** A payload that fills a packet is continued in the next. */
function packets(payload: Buffer, sequence: number): Buffer {
  const header = Buffer.of(0, 0, 0, sequence);
  header.writeUIntLE(Math.min(payload.length, MAX_PACKET_BYTES), 0, 3);
  const rest = payload.length < MAX_PACKET_BYTES ? [] : [packets(payload.subarray(MAX_PACKET_BYTES), sequence + 1)];
  return Buffer.concat([header, payload.subarray(0, MAX_PACKET_BYTES), ...rest]);
}

/** The payloads of the complete packets. A header has 3 bytes of length and a sequence number. */
function payloadsOf(bytes: Buffer): Buffer[] {
  const payloads: Buffer[] = [];
  let start = 0;
  while (start + 4 <= bytes.length) {
    const end = start + 4 + bytes.readUIntLE(start, 3);
    if (end > bytes.length) break;
    payloads.push(bytes.subarray(start + 4, end));
    start = end;
  }
  return payloads;
}

/** DELIMITER is a command of the `mariadb` client. The server finds the end of a procedure without it. */
export function withoutDelimiters(script: string): string {
  let delimiter = ";";
  const convert = (line: string): string => {
    const next = /^\s*DELIMITER\s+(\S+)\s*$/i.exec(line)?.[1];
    if (next !== undefined) {
      delimiter = next;
      return "";
    }
    return delimiter !== ";" && line.trimEnd().endsWith(delimiter)
      ? `${line.trimEnd().slice(0, -delimiter.length)};`
      : line;
  };
  return script.split("\n").map(convert).join("\n");
}

export class Session {
  readonly #server: SetUp;

  constructor(server: SetUp) {
    // The handshake response: 32 fixed bytes, the user's name, and an empty password.
    const login = Buffer.concat([Buffer.alloc(32), Buffer.from("root\0\0")]);
    login.writeUInt32LE(CAPABILITIES);
    login[8] = UTF8MB4;
    this.#server = server;
    server.connect(PORT);
    // The greeting, and the reply to the login.
    server.send(packets(login, 1), (reply) => payloadsOf(reply).length === 2);
  }

  /** Runs any number of statements, and returns the replies' bytes. */
  run(sql: string, file?: InitFile["file"]): string {
    const query = packets(Buffer.concat([Buffer.of(COM_QUERY), Buffer.from(sql)]), 0);
    // Only the reply to a second command shows where the results of the first end.
    const request = Buffer.concat([query, packets(Buffer.of(COM_STATISTICS), 0)]);
    const reply = this.#server.send(request, (bytes) => String(payloadsOf(bytes).at(-1)).startsWith("Uptime: "));
    const error = payloadsOf(reply).find((payload) => payload[0] === ERROR && payload.readUInt16LE(1) !== EMPTY_QUERY);
    if (error === undefined) return reply.toString("latin1");
    const where = file === undefined ? "" : ` for ${file}`;
    // The message follows the marker, the code, `#` and the five characters of SQLSTATE.
    throw new ProgramError(`MariaDB reports${where}: ${error.toString("utf8", 9)}`);
  }
}
