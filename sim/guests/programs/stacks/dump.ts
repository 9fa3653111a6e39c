/** Collects the records in which `native/shim/inspect/stack.c` reports a thread's stack. */
import type { Stack } from "../../../runtime/marks.ts";
import type { Report } from "../messages.ts";

/** In the order of `enum stack_part`. */
const PARTS = ["maps", "registers", "memory", "runtime", "text", "end", "note"] as const;

export const partOf = ({ values }: Report): (typeof PARTS)[number] | undefined => PARTS[values[1]];

/** A frame as the program names it, before it is looked up in the project. */
export interface RawFrame {
  readonly file: string;
  readonly line: number;
  readonly name: string;
  /** Set if the runtime shows that by something other than the path. */
  readonly isLibrary?: boolean;
}

export interface Dump {
  readonly process: number;
  readonly thread: number;
  /** The process's, as `ps` shows it. */
  readonly name: string;
  readonly runtime: Stack["runtime"];
  /** What the runtime printed. */
  readonly text: string;
  /** The executable files' lines of /proc/self/maps, with real paths. */
  readonly maps: string;
  readonly registers: Buffer;
  /** From the stack pointer upwards. */
  readonly memory: Buffer;
}

export class DumpReader {
  #reports: Report[] = [];

  /** Returns the dump that this record completes. */
  add(report: Report): Dump | undefined {
    this.#reports.push(report);
    if (partOf(report) !== "end") return undefined;
    const reports = this.#reports.splice(0);
    const bytesOf = (part: (typeof PARTS)[number]): Buffer =>
      Buffer.concat(reports.filter((record) => partOf(record) === part).map(({ bytes }) => bytes));
    const [name = "", runtime] = [bytesOf("end"), bytesOf("runtime")].map((bytes) => String(bytes).split("\0")[0]);
    return {
      process: report.values[0],
      thread: report.id,
      name,
      runtime: (runtime || "native") as Stack["runtime"],
      text: String(bytesOf("text")),
      maps: String(bytesOf("maps")),
      registers: bytesOf("registers"),
      memory: bytesOf("memory"),
    };
  }
}

export function dumpsIn(reports: readonly Report[]): Dump[] {
  const reader = new DumpReader();
  return reports.flatMap((report) => (report.kind === "stack" && reader.add(report)) || []);
}
