/** Joins the rows that belong to one statement, so that a race between sessions fits on the screen. */
import type { StatementRow } from "../../sim/explain/services/statements.ts";
import type { ListRow } from "./data.ts";

interface Joined {
  readonly request: StatementRow;
  readonly begin?: StatementRow | undefined;
  wait?: StatementRow["wait"];
  lateReply?: StatementRow;
}

/** A lock wait and the reply after it go into their statement's row, and a `BEGIN` into the next row of its session. */
export function joined(rows: readonly StatementRow[]): ListRow[] {
  const kept = new Set<Joined>();
  /** By server and process: its last statement. */
  const last = new Map<string, Joined>();
  for (const row of rows) {
    const session = `${row.server} ${row.process}`;
    const previous = last.get(session);
    // The session's last statement still has no reply, so this row may be its lock wait or its late reply.
    const isOpen = previous?.request.outcome === "" && previous.lateReply === undefined;
    if (isOpen && row.wait !== undefined) previous.wait = row.wait;
    else if (isOpen && row.type === "reply" && previous.wait !== undefined) previous.lateReply = row;
    else if (row.type !== "request" || row.process === undefined) kept.add({ request: row });
    else {
      const isAfterBegin = previous?.request.reply === "BEGIN" && previous.request.trouble === undefined;
      if (isAfterBegin) kept.delete(previous);
      const statement = { request: row, begin: isAfterBegin ? previous.request : undefined };
      kept.add(statement);
      last.set(session, statement);
    }
  }
  return [...kept].map(rowOf);
}

function rowOf({ request, begin, wait, lateReply }: Joined): ListRow {
  const { event, between: who, client, server, text, outcome } = request;
  const { trouble } = lateReply ?? request;
  const lock = `${wait?.lock} behind ${wait?.holders.map((holder) => `${holder.client} (${holder.process})`).join(", ")}`;
  const waited = lateReply === undefined ? `waits for ${lock}` : `waited for ${lock}, then ${lateReply.outcome}`;
  return {
    event,
    kind: "request",
    who,
    // The test's `check` connects again for each attempt. Other sessions stay apart, because their order shows a race.
    ...(client === "test" && request.type === "request" && { sender: `${client}→${server}` }),
    text: begin === undefined ? text : `${begin.text}; ${text}`,
    result: wait === undefined ? outcome : waited,
    isFailed: trouble !== undefined && trouble !== "late",
  };
}
