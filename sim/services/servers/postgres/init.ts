/**
 * Creates the scenario's role and database, and runs its `init` files over the wire protocol, in place of psql.
 *
 * Omitted: psql's variables and its commands other than `\connect`. The commands in `IGNORED` are skipped, and the rest
 * are errors. Loading stops at the first SQL error.
 */
import { fieldsOf, valuesOf, type Frame } from "../../../wire/postgres/messages.ts";
import { ProgramError } from "../../../guests/programs/errors.ts";
import { EPOCH_SECONDS } from "../../../guests/programs/messages.ts";
import type { Installation } from "../programs.ts";
import { requireVirtualTime, type SetUp } from "../set-up.ts";
import { framesOf, message, query, startup } from "./messages.ts";
import { splitScript, type Statement } from "./script.ts";

export const PORT = 5432;
export const SUPERUSER = "postgres";

export interface InitFile {
  readonly file: string;
  readonly text: string;
}

export interface Initial {
  readonly user: string;
  readonly database: string;
  readonly files: readonly InitFile[];
}

/** psql commands that change only what psql prints or permits. */
const IGNORED = /^\\(restrict|unrestrict|echo|timing|pset|encoding|set\s+(ON_ERROR_STOP|QUIET|VERBOSITY))\b/;
/** `\c shop` or `\connect "my shop"`. The database is in group 1 if it is quoted, and otherwise in group 2. */
const CONNECT = /^\\c(?:onnect)?\s+(?:"([^"]+)"|([^\s;=-][^\s;=]*))\s*;?\s*$/;

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** Where a statement starts, in a file with these lines. */
interface StatementStart {
  readonly file: string;
  readonly line: number;
  readonly lines: readonly string[];
}

/** The file position of an error. PostgreSQL's `position` counts characters of the statement from 1. */
function placeOf({ file, line, lines }: StatementStart, sql: string, position: number): ProgramError["place"] {
  const linesBefore = Array.from(sql)
    .slice(0, position - 1)
    .join("")
    .split("\n");
  // The statement's first line is `lines[line - 1]`, and the error is `linesBefore.length - 1` lines below it.
  const excerpt = lines[line + linesBefore.length - 2] ?? "";
  // On its first line, the statement may follow indentation or another statement.
  const indent = linesBefore.length === 1 ? Math.max(0, excerpt.indexOf(sql.split(/\r?\n/, 1)[0] ?? "")) : 0;
  return { file, line: line + linesBefore.length - 1, column: indent + (linesBefore.at(-1) ?? "").length + 1, excerpt };
}

/** Whether it is a ParameterStatus (`S`) that reports an encoding other than UTF-8, whichever command has set it. */
const leavesUtf8 = ({ type, body }: Frame): boolean =>
  type === "S" && body.startsWith("client_encoding\0") && body !== "client_encoding\0UTF8\0";

class InitSession {
  /** The transaction status in the last ReadyForQuery: `I` for idle, `T` in a transaction. */
  status = "I";
  readonly #server: SetUp;

  constructor(server: SetUp) {
    this.#server = server;
  }

  connect(user: string, database: string, place?: StatementStart): void {
    this.#server.connect(PORT);
    this.#send(startup(user, database), "", place);
  }

  run({ text, rows }: Omit<Statement, "line">, place?: StatementStart): Frame[] {
    // The rows of a COPY follow as CopyData and CopyDone.
    const copy = rows === undefined ? [] : [message("d", rows), message("c")];
    return this.#send(Buffer.concat([query(text), ...copy]), text, place);
  }

  /**
   * Sends a request and returns the replies up to ReadyForQuery (`Z`). An ErrorResponse (`E`) throws a
   * ProgramError.
   */
  #send(bytes: Buffer, sql: string, place: StatementStart | undefined): Frame[] {
    const frames = framesOf(this.#server.send(bytes, (reply) => framesOf(reply).at(-1)?.type === "Z"));
    this.status = frames.at(-1)?.body ?? "";
    const error = frames.find(({ type }) => type === "E");
    if (error === undefined) {
      // Files are sent as UTF-8, even a converted dump that still declares its old encoding.
      if (frames.some(leavesUtf8)) this.run({ text: "SET client_encoding = 'UTF8'" }, place);
      return frames;
    }

    const { M: full = "", D: detail, H: hint, P: position } = fieldsOf(error.body);
    // After an unterminated comment or string, the server quotes the rest of the file.
    const text = full.replace(/(at or near ".*)\r?\n[^]*"$/, '$1…"');
    const advice = [detail, hint].filter((text) => text !== undefined).join(" ") || undefined;
    throw new ProgramError(`PostgreSQL reports: ${text}`, advice, place && placeOf(place, sql, Number(position ?? 1)));
  }
}

/** Checks that the server follows virtual time: sleeping advances it, and the server's clock agrees within 1 ms. */
function checkClock(server: SetUp, session: InitSession, program: Installation): void {
  const frames = session.run({ text: "SELECT pg_sleep(0.5), extract(epoch FROM clock_timestamp())" });
  // `D` is a DataRow. Its second column is the server's time, which should be `EPOCH_SECONDS` plus the virtual time.
  const seconds = Number(valuesOf(frames.find(({ type }) => type === "D")?.body ?? "")[1]);
  const clockError = Math.abs(seconds - EPOCH_SECONDS - server.nowNs / 1e9);
  requireVirtualTime(program, server.nowNs > 0 && clockError < 0.001);
}

function runFile(session: InitSession, { file, text }: InitFile, { user, database }: Initial): void {
  session.connect(user, database);
  const lines = text.split(/\r?\n/);
  for (const statement of splitScript(text)) {
    const place = { file, line: statement.line, lines };
    const connect = CONNECT.exec(statement.text);
    if (connect !== null) session.connect(user, connect[1] ?? connect[2] ?? "", place);
    else if (!statement.text.startsWith("\\")) session.run(statement, place);
    else if (!IGNORED.test(statement.text)) {
      const hint = "Use SQL or `\\connect DATABASE`. To include a file, list it in `init`.";
      throw new ProgramError(
        `the psql command \`${statement.text.trim()}\` is not supported`,
        hint,
        placeOf(place, statement.text, 1),
      );
    }
  }

  const end = { file, line: text.trimEnd().split("\n").length };
  if (session.status === "T") throw new ProgramError("the file ends inside a transaction", "Add COMMIT.", end);
}

/** `server` is PostgreSQL as it runs for this preparation, with a separate virtual clock (`nowNs`). */
export function initialize(server: SetUp, initial: Initial, program: Installation): void {
  const { user, database, files } = initial;
  const session = new InitSession(server);
  session.connect(SUPERUSER, "postgres");
  if (user !== SUPERUSER) session.run({ text: `CREATE ROLE ${quoted(user)} LOGIN SUPERUSER` });
  if (database !== "postgres") session.run({ text: `CREATE DATABASE ${quoted(database)} OWNER ${quoted(user)}` });
  for (const file of files) runFile(session, file, initial);

  // The clock check advances time. It comes last, so that rows from `init` are not dated after the start of a run.
  session.connect(SUPERUSER, "template1");
  session.run({ text: "SET statement_timeout = 0" });
  checkClock(server, session, program);
}
