/** The loose values of Compose files and Dockerfiles. */
import { splitWords } from "../../configuration/formats/words.ts";
import { isRecord } from "../../data/is-record.ts";

export type Fields = { readonly [key: string]: unknown };
export type Variables = { readonly [name: string]: string };

export const fieldsOf = (value: unknown): Fields => (isRecord(value) ? value : {});

export const listOf = (value: unknown): unknown[] => (value === undefined || value === null ? [] : [value].flat());

export const textOf = (value: unknown): string | undefined =>
  value === undefined || typeof value === "object" ? undefined : String(value);

/** A line with a quote that is not closed is split at its spaces. */
export const wordsOf = (line: string): string[] => splitWords(line) ?? line.trim().split(/\s+/);

/** A list, or a string of words. Undefined if the key is absent or null, which keeps the image's command. */
export function commandOf(value: unknown): string[] | undefined {
  if (Array.isArray(value)) return value.map(String);
  const line = textOf(value);
  return line === undefined ? undefined : wordsOf(line);
}

/** A map, or a list of `NAME=VALUE`, as a map. A name without a value is null. */
export function pairsOf(value: unknown): { readonly [name: string]: string | null } {
  if (!Array.isArray(value)) {
    return Object.fromEntries(Object.entries(fieldsOf(value)).map(([name, item]) => [name, textOf(item) ?? null]));
  }
  return Object.fromEntries(
    value.map(String).map((line) => {
      const [name, ...rest] = line.split("=");
      return [name, rest.length === 0 ? null : rest.join("=")];
    }),
  );
}

/** A variable makes a boolean a string, and Compose also accepts the words of YAML 1.1. */
export const isTrue = (value: unknown): boolean => /^(true|yes|on|y)$/i.test(textOf(value) ?? "");
export const isFalse = (value: unknown): boolean => /^(false|no|off|n)$/i.test(textOf(value) ?? "");
