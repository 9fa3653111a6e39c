/**
 * Before 0.18, some options, rules and hooks had the prefix `sb_`. Stored scenarios, journals and results lose it as
 * they are read, so that all other code knows one spelling. The lists are closed.
 *
 * The messages, timers, events and state fields with that prefix are not listed. Traces record them, so they keep it.
 */

const OPTIONS = `PR PW allProperties balanced colocated connections controlledShutdown deduplicate
  driver_heartbeat_interval driver_heartbeat_timeout fanout firstSave holdLocks internode_tcp_user_timeout repl-timeout
  replace replaces voteTimeout wal_receiver_timeout wal_writer_delay`;
const RULES = "hasPrimaries heartbeat isHidden isObsolete levelOf pairUp repairPeers";
const METRICS = "voteTimeouts";
const HOOKS = `action conflicts convergesWithin copies effects inSync members onDisconnect preset remedies requests
  synonyms system tcp timing wasRefused`;

/** Matches one of these names with its prefix, and captures the name. In JSON, a line's first word follows a `\n`. */
function prefixedPattern(...lists: readonly string[]): RegExp {
  const names = lists.join(" ").split(/\s+/);
  return new RegExp(String.raw`(?<=^|\W|\\n)sb_(${names.join("|")})\b`, "g");
}

const IN_STORED_FILES = prefixedPattern(OPTIONS, RULES, METRICS);
const IN_MODULES = prefixedPattern(OPTIONS, RULES, METRICS, HOOKS);

/** A stored file's text with today's names: `options: { sb_PW: 2 }` becomes `options: { PW: 2 }`. */
export function withoutPrefixes(text: string): string {
  return text.includes("sb_") ? text.replace(IN_STORED_FILES, "$1") : text;
}

/** Today's names for the prefixed ones in a piece of a module. */
export function prefixedNamesIn(code: string): string[] {
  if (!code.includes("sb_")) return [];
  return [...code.matchAll(IN_MODULES)].map(([, name]) => name!);
}
