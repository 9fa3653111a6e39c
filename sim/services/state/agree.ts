/**
 * Checks the `agree` records: all instances must report the same value for each name and key, such as one command for
 * each index of a log. The result is unknown if no two instances reported the same key.
 */
import { isRecord } from "../../data/is-record.ts";
import { getOrAdd } from "../../data/maps.ts";
import { countOf, formatInstant, listOf } from "../../explain/index.ts";
import { shorten } from "../../text/shorten.ts";
import type { ExpectationResult } from "../../result/result.ts";
import { plainText } from "../../scenario/services/describe.ts";
import type { NoteOf } from "../verdict/facts.ts";

type Claim = NoteOf<"agree">;

const MAX_QUOTED_LENGTH = 200;
const MAX_NAMES = 5;

/** JSON with sorted fields, so that their order does not affect a comparison. */
export const canonical = (value: unknown): string =>
  JSON.stringify(value, (_, item: unknown) =>
    isRecord(item) ? Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1))) : item,
  );

export const quoted = (value: unknown): string => shorten(canonical(value), MAX_QUOTED_LENGTH);
const claimText = ({ node, value, atNs }: Claim): string =>
  `${node} reported ${quoted(value)} at ${formatInstant(atNs)}`;

function disagreement(first: Claim, second: Claim): ExpectationResult {
  const { name, key, event, atNs } = second;
  const subject = `“${plainText(name)}” has two values${key === null ? "" : ` for ${quoted(key)}`}`;
  const detail = `${subject}: ${claimText(first)}, and ${claimText(second)}.`;
  return { name: "agree", verdict: "fail", detail, symptom: name, event, atNs };
}

export function judgeAgreement(claims: readonly Claim[]): ExpectationResult[] {
  if (claims.length === 0) return [];
  const firsts = new Map<string, Claim>();
  const compared = new Set<Claim>();
  for (const claim of claims) {
    const id = canonical([claim.name, claim.key]);
    const first = getOrAdd(firsts, id, () => claim);
    if (canonical(first.value) !== canonical(claim.value)) return [disagreement(first, claim)];
    if (first.node !== claim.node) compared.add(first);
  }
  const uncompared = new Set(claims.map(({ name }) => name));
  for (const { name } of compared) uncompared.delete(name);
  const names = listOf([...uncompared].slice(0, MAX_NAMES).map((name) => `“${plainText(name)}”`));
  const detail = [
    ...(compared.size > 0 ? [`Two or more instances agreed on ${countOf(compared.size, "key")}.`] : []),
    ...(uncompared.size > 0 ? [`No two instances reported the same key of ${names}.`] : []),
  ].join(" ");
  const examined = { count: compared.size, noun: "key" };
  return [{ name: "agree", verdict: compared.size > 0 ? "pass" : "unknown", detail, examined }];
}
