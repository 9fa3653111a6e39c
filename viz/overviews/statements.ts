/** Joins the rows that belong to one statement, so that a race between sessions fits on the screen. */

export interface Statement {
  readonly event: number;
  /** `api (105)→db` for a request, `db→api (105)` for a later reply, and `db` for an event of the server. */
  readonly between: string;
  readonly text: string;
  readonly outcome: string;
}

const LOCK_WAIT = /^.+? \(process (\d+)\) (waits for .+?) in \S+, behind (.+?): /;

/** A lock wait and the reply after it go into their statement's row, and a `BEGIN` into the next row of its session. */
export function joined(rows: readonly Statement[]): Statement[] {
  const kept: (Statement | undefined)[] = [];
  /** By server and process: the position of its last statement. */
  const last = new Map<string, number>();
  for (const row of rows) {
    const [, waiter, waits, holder = ""] = LOCK_WAIT.exec(row.text) ?? [];
    const [, process, server] = /\((\d+)\)→(.+)$/.exec(row.between) ?? [];
    const [, replier, receiver] = /^(.+)→.+ \((\d+)\)$/.exec(row.between) ?? [];
    const session = `${server ?? replier ?? row.between} ${process ?? receiver ?? waiter}`;
    const at = last.get(session) ?? -1;
    const previous = kept[at];
    const isWaiting = previous?.outcome.startsWith("waits ") === true;
    if (previous !== undefined && (previous.outcome === "" || isWaiting) && waiter !== undefined) {
      kept[at] = { ...previous, outcome: `${waits} behind ${holder.replaceAll("process ", "")}` };
    } else if (isWaiting && receiver !== undefined) {
      kept[at] = { ...previous, outcome: `${previous.outcome.replace("waits", "waited")}, then ${row.outcome}` };
    } else if (process === undefined) {
      kept.push(row);
    } else {
      const isAfterBegin = previous?.outcome === "BEGIN";
      if (isAfterBegin) kept[at] = undefined;
      last.set(session, kept.push(isAfterBegin ? { ...row, text: `${previous.text}; ${row.text}` } : row) - 1);
    }
  }
  return kept.filter((row) => row !== undefined);
}
