/**
 * Finds the names of modelled settings in a configuration file's text, whatever its format. The caller compares them
 * with what the format's reader found, so that no setting is dropped silently.
 */
import { normalized } from "../text/normalized.ts";
import { withoutComments } from "./formats/text.ts";

export interface Mention {
  readonly name: string;
  readonly line: number;
}

export interface Vocabulary {
  readonly names: readonly string[];
  /** Words that may precede a name in a variable, as in `patroni_ttl` or `PATRONI_TTL`. In lower case. */
  readonly prefixes: readonly string[];
  /** The current name for an older or a prefixed one. */
  readonly renamed?: (word: string) => string;
  /** Whether a dot is part of a name, as in Kafka's properties. Otherwise it joins keys. */
  readonly hasDots?: boolean;
}

/** For Kafka's properties, whose variables start like `KAFKA_CFG_` (Bitnami) or `SPRING_KAFKA_PRODUCER_`. */
export const propertyVocabulary = (names: readonly string[]): Vocabulary => ({
  names,
  prefixes: ["kafka", "cfg", "spring", "producer", "consumer"],
  hasDots: true,
});

/**
 * The names that a word may stand for. An environment variable is matched by its whole name after the system's
 * prefixes, so `KAFKA_METADATA_LOG_SEGMENT_MS` is not `segment.ms`. A template's variable, such as `patroni_dcs_ttl`,
 * has a name of its author's choice, so any ending counts.
 */
function endingsOf(word: string, { prefixes }: Vocabulary): string[] {
  const parts = word.split("_");
  const endings = parts.map((_, at) => parts.slice(at).join("_"));
  if (word !== word.toUpperCase()) return prefixes.includes(parts[0]!) ? endings : [word];

  const prefixLength = parts.findIndex((part) => !prefixes.includes(part.toLowerCase()));
  return endings.slice(0, prefixLength + 1);
}

/** Each occurrence of a name of the vocabulary outside comments, with its line. */
export function mentionsIn(text: string, vocabulary: Vocabulary): Mention[] {
  const names = new Map(vocabulary.names.map((name) => [normalized(name), name]));
  const { renamed = (word) => word, hasDots } = vocabulary;
  return withoutComments(text)
    .split("\n")
    .flatMap((line, index) => {
      const indent = line.search(/\S/);
      return [...line.matchAll(hasDots ? /\w[\w.-]*/g : /\w[\w-]*/g)].flatMap(({ 0: whole, index: at }) => {
        // Java's `-Dname=value`.
        const word = line[at - 1] === "-" ? whole.replace(/^D(?=[a-z])/, "") : whole;
        const endings = word.length > 100 ? [] : endingsOf(word, vocabulary);
        const name = endings.map((ending) => names.get(normalized(renamed(ending)))).find(Boolean);
        // An ordinary word, such as `save`, counts only where a key would be.
        const isKey =
          at === indent ||
          word.includes("_") ||
          line.startsWith("--", at - 2) ||
          /^["']? ?([:=]|\d|yes\b|no\b)/.test(line.slice(at + whole.length, at + whole.length + 6));
        // A one-letter name after a dash, as in `-w`, is taken for some command's flag.
        const isFlagOfOther = name?.length === 1 && line[at - 1] === "-";
        if (name === undefined || isFlagOfOther) return [];
        return /^[a-z]+$/.test(name) && !isKey ? [] : { name, line: index + 1 };
      });
    });
}
