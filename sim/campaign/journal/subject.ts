/** What a journal is about, read without validating its scenario, which this version may no longer accept. */
import { parseDocument } from "yaml";
import type { JournalHeader } from "./journal.ts";

export interface JournalSubject {
  readonly name: string;
  readonly description: string;
  readonly protocol: string;
  readonly mutant: string | undefined;
  /** The keys under `expect`. */
  readonly expected: readonly string[];
}

export function subjectOf({ plan }: JournalHeader): JournalSubject {
  const document = parseDocument(plan.text, { merge: true });
  const textAt = (...path: string[]): string | undefined => {
    const value = document.getIn(path);
    return typeof value === "string" ? value : undefined;
  };
  const { expect } = (document.toJS() ?? {}) as { readonly expect?: object | null };
  return {
    name: textAt("name") ?? plan.file,
    description: textAt("description") ?? "",
    protocol: textAt("protocol") ?? plan.module?.name ?? "unnamed protocol",
    mutant: plan.mutant ?? textAt("options", "mutant"),
    expected: Object.keys(expect ?? {}),
  };
}

/** `raft` of `out/raft-seed1.hunt.jsonl.old`: the stem of the files that its report writes. */
export function stemOf(path: string): string {
  return path.replace(/^.*[\\/]/, "").replace(/(-seed\d+)?(\.(hunt|sweep))?(\.jsonl)?(\.old\d*)?$/, "") || "journal";
}
