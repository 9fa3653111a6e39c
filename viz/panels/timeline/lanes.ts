/** Which lane lies where. From the top: faults, the clients that have a lane, one lane a node, then the other clients' operations. */
import type { FaultSpan } from "../../model/narrative/story.ts";
import { NEVER } from "../../model/indexing/intervals.ts";

export interface Lane {
  readonly top: number;
  readonly height: number;
  readonly middle: number;
}

export interface Lanes {
  readonly faults: Lane & {
    readonly rows: number;
    /** By fault. Those beyond the last row share a narrow strip below it. */
    readonly rowOf: readonly number[];
  };
  readonly nodes: readonly Lane[];
  /** By endpoint. */
  readonly clients?: ReadonlyMap<number, Lane>;
  readonly operations: Lane | undefined;
  /** Of all lanes. */
  readonly height: number;
}

export const FAULT_ROW = 17;
/** Above the first row: where troubles are marked. */
export const FAULTS_TOP = 7;
const FAULT_ROWS_UP_TO = 4;
const STRIP = 5;
const NODE_AT_LEAST = 18;
/** Where clients have lanes too. */
const CROWDED_AT_LEAST = 15;
const NODE_AT_MOST = 64;
const OPERATIONS = { least: 36, most: 64, share: 0.2 };

/** Fills the height where the nodes fit into it, and asks for more where they do not. */
export function lanesFor(height: number, nodes: number, rowOf: readonly number[], hasClients: boolean, clients: readonly number[] = []): Lanes {
  const [count, least] = [nodes + clients.length, clients.length > 0 ? CROWDED_AT_LEAST : NODE_AT_LEAST];
  const wanted = Math.max(0, ...rowOf) + 1;
  const room = Math.floor((height - count * least - FAULTS_TOP) / FAULT_ROW);
  const rows = Math.min(FAULT_ROWS_UP_TO, wanted, Math.max(1, room));
  const faults = { ...lane(0, FAULTS_TOP + rows * FAULT_ROW + (wanted > rows ? STRIP : 0) + 1), rows, rowOf };
  const operationsHigh = hasClients ? Math.round(Math.min(OPERATIONS.most, Math.max(OPERATIONS.least, height * OPERATIONS.share))) : 0;
  const each = Math.min(NODE_AT_MOST, Math.max(least, Math.floor((height - faults.height - operationsHigh) / Math.max(1, count))));
  const lanes = Array.from({ length: nodes }, (_, node) => lane(faults.height + (clients.length + node) * each, each));
  const ofClients = new Map(clients.map((endpoint, at) => [endpoint, lane(faults.height + at * each, each)]));
  const below = faults.height + count * each;
  const operations = hasClients ? lane(below, Math.max(operationsHigh, Math.min(120, height - below))) : undefined;
  return { faults, nodes: lanes, clients: ofClients, operations, height: below + (operations?.height ?? 0) };
}

function lane(top: number, height: number): Lane {
  return { top, height, middle: top + height / 2 };
}

/** A fault's band. */
export function faultBand({ faults }: Lanes, fault: number): { readonly top: number; readonly height: number; readonly isStrip: boolean } {
  const row = faults.rowOf[fault] ?? 0;
  const isStrip = row >= faults.rows;
  return { top: faults.top + FAULTS_TOP + Math.min(row, faults.rows) * FAULT_ROW, height: isStrip ? STRIP - 2 : FAULT_ROW - 3, isStrip };
}

/** Puts each fault into the first row that is free when it begins. */
export function faultRows(faults: readonly FaultSpan[]): number[] {
  const free: number[] = [];
  return faults.map((fault) => {
    let row = free.findIndex((until) => until <= fault.begin);
    if (row < 0) row = free.length;
    free[row] = fault.end === NEVER ? NEVER : fault.end;
    return row;
  });
}
