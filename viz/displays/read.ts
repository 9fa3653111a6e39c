/** What a protocol's display adds to the tab that is open. */
import { formatCount } from "../../sim/text/units.ts";
import { TABLES_TAB, type Snapshot, type Table } from "./display.ts";
import { displayed } from "./index.ts";

const MOST_ROWS = 40;

export interface Displayed {
  readonly tables?: readonly Table[] | undefined;
  readonly note?: string | undefined;
}

function limited(table: Table): Table {
  const { title, rows } = table;
  if (rows.length <= MOST_ROWS) return table;
  return { ...table, title: `${title} (${MOST_ROWS} of ${formatCount(rows.length)})`, rows: rows.slice(0, MOST_ROWS) };
}

export function displayedIn(header: { readonly protocol: string }, tab: string, snapshot: () => Snapshot): Displayed {
  return {
    tables: displayed(header, ({ tables }) =>
      (tables?.tab ?? TABLES_TAB) === tab ? tables?.of(snapshot()).map(limited) : undefined,
    ),
    note: displayed(header, ({ notes = {} }) => {
      const note = Object.hasOwn(notes, tab) ? notes[tab] : undefined;
      return typeof note === "function" ? note(snapshot()) : note;
    }),
  };
}
