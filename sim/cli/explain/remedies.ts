/** The rows of "What would have helped", and the lines that report each change as it is tried. */
import { effectOf, type Remedy } from "../../diagnose/remedies/confirm.ts";
import type { TriedChange } from "../../diagnose/remedies/trial.ts";

const LABELS = {
  gone: "✓ prevents it",
  unconfirmed: "? unconfirmed",
  less: "~ halves it",
  shorter: "~ shortens it",
  shifted: "✗ only moves it",
  remains: "✗ does not help",
  longer: "✗ prolongs it",
  unknown: "? inconclusive",
  same: "– no effect",
} as const;

export function triedText(tried: TriedChange): string {
  const { what, outcome, seeds } = tried;
  if (seeds > 1) return `tried ${what}, on ${seeds} seeds: ${LABELS[effectOf(tried)]}`;
  // One passing run may be a coincidence. Other seeds follow.
  return `tried ${what}: ${outcome === "gone" ? "it does not occur with this seed" : LABELS[effectOf(tried)]}`;
}

function resultText(remedy: Remedy): string {
  const { detail, cost, advice = "", outageRatio, seeds } = remedy;
  const effect = effectOf(remedy);
  if (effect === "remains" && outageRatio !== undefined && seeds === 1) return "outages last about as long";
  const helps = cost !== undefined && ["gone", "unconfirmed", "less", "shorter"].includes(effect);
  return helps ? `${detail.replace(/\.$/, "")}. Its cost: ${cost}. ${advice}`.trim() : detail;
}

/** Changes that do not help share a row if their results are the same. */
export function remedyRows(remedies: readonly Remedy[]): string[][] {
  const rows: { label: string; changes: string[]; result: string }[] = [];
  for (const remedy of remedies) {
    const label = LABELS[effectOf(remedy)];
    const result = resultText(remedy);
    const isUseless = label === LABELS.same || label === LABELS.remains;
    const shared = isUseless && rows.find((row) => row.label === label && row.result === result);
    if (shared) shared.changes.push(remedy.what);
    else rows.push({ label, changes: [remedy.what], result });
  }
  return rows.map(({ label, changes, result }) => [label, `${changes.join("; ")}: ${result}`]);
}
