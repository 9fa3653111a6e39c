/**
 * Pairs the commands of a Redis connection with their replies, and finds the keys that they read and write.
 *
 * Replies come in the order of the commands. Between MULTI and EXEC each reply is `QUEUED`, and EXEC returns the real
 * ones. Scripts are not interpreted: one counts as changing every key that it declares, unless it is read-only.
 * Below, `name` is a command's name in upper case, and `words` are its arguments.
 *
 * An operation's `statement` and `shape` are its name and key without the parts that vary: `GET user:7` has the shape
 * `GET user:?`. `applied` is when its write took effect.
 */
import { abridge, isBinary, MAX_STATEMENT, utf8, withoutIds } from "../bytes.ts";
import { streamFacts } from "./streams.ts";
import { Subscriptions } from "./subscriptions.ts";
import { describeCommand, readValues, type RedisValue } from "./values.ts";
import { MAX_ALL_ROWS, type Access, type Decoder, type Moment, type Operation, type Reply } from "../operation.ts";

/** Only the first elements of a reply are kept. */
export const MAX_ELEMENTS = 200;
const MAX_STRING = 2_000;

/**
 * What each command does to its key. `take` removes what it returns. Any other command with a key is a `change`, whose
 * result depends on the stored value, as with INCR.
 */
const VERBS: readonly (readonly [Access["verb"], RegExp])[] = [
  [
    "read",
    /^(M?GET|GETRANGE|GETBIT|STRLEN|EXISTS|TYPE|P?TTL|H(M?GET|GETALL|EXISTS|KEYS|VALS|LEN|SCAN)|L(LEN|RANGE|INDEX|POS)|S(MEMBERS|M?ISMEMBER|CARD|SCAN|RANDMEMBER|INTER|UNION|DIFF)|Z(M?SCORE|(REV)?(RANGE(BY\w+)?|RANK)|CARD|COUNT|SCAN)|X(LEN|(REV)?RANGE|READ|PENDING)|PFCOUNT|BITCOUNT|JSON\.GET|\w+_RO)$/,
  ],
  ["take", /^(B?[LR]POP|B?RPOPLPUSH|B?LMOVE|SPOP|B?ZPOP(MIN|MAX)|GETDEL|XREADGROUP|X(AUTO)?CLAIM)$/],
  ["set", /^(M?SET|P?SETEX|GETSET|HM?SET|LSET|JSON\.SET)$/],
  ["insert", /^([LR]PUSHX?|[SZX]ADD|H?SETNX|PUBLISH)$/],
  ["delete", /^(DEL|UNLINK|[HX]DEL|[LSZ]REM|XACK)$/],
];
const WITHOUT_KEY =
  /^(PING|INFO|HELLO|AUTH|SELECT|QUIT|CLIENT|CONFIG|COMMAND|SCRIPT|CLUSTER|SENTINEL|ROLE|READONLY|TIME|MULTI|EXEC|DISCARD|(UN)?WATCH|WAIT\w*|[PS]?(UN)?SUBSCRIBE|SCAN|KEYS|DBSIZE|FLUSH\w+|XGROUP|XINFO)$/;
/** Commands whose second argument selects a field or member of the key, as in `HGET key field`. */
const WITH_MEMBER = /^(H(GET|EXISTS|SETNX|INCRBY\w*)|SISMEMBER|ZSCORE)$/;
/** Commands that return 0 if they changed nothing. */
const COUNTING = /^(H?SETNX|SADD|DEL|UNLINK|[HX]DEL|[LSZ]REM|XACK|P?EXPIRE)$/;
const SCRIPT = /^(EVAL|FCALL)/;

/** The arguments that are keys. By default, that is the first. */
function keysOf(name: string, words: readonly string[]): readonly string[] {
  const streams = words.findIndex((word) => word.toUpperCase() === "STREAMS") + 1;
  if (WITHOUT_KEY.test(name)) return [];
  // EVAL script numkeys key… arg…
  if (SCRIPT.test(name)) return words.slice(2, 2 + Number(words[1]));
  // XREAD … STREAMS key… id…, with one id for each key.
  if (name.startsWith("XREAD")) return words.slice(streams, (streams + words.length) / 2);
  if (/^(MGET|DEL|UNLINK|EXISTS)$/.test(name)) return words;
  // A blocking pop ends with its timeout.
  if (/^B([LR]POP|ZPOP...)$/.test(name)) return words.slice(0, -1);
  if (name === "MSET") return words.filter((_, at) => at % 2 === 0);
  // Commands that move data have a source key and a destination key.
  return words.slice(0, /MOVE$|POPLPUSH$|^RENAME/.test(name) ? 2 : 1);
}

/** The expiry of a lock that is taken as in `SET key token NX PX 500`. Undefined for any other command. */
function lockNsOf(name: string, words: readonly string[]): number | undefined {
  const options = words.slice(2).map((word) => word.toUpperCase());
  const at = options.findIndex((option) => option === "PX" || option === "EX");
  if (name !== "SET" || at < 0 || !options.includes("NX")) return undefined;
  return Number(options[at + 1]) * (options[at] === "PX" ? 1e6 : 1e9);
}

function textOf({ content }: RedisValue): string {
  if (content === null) return "nil";
  if (typeof content !== "string") return `[${content.slice(0, MAX_ELEMENTS).map(textOf).join(", ")}]`;
  const text = utf8(content.slice(0, MAX_STRING));
  return isBinary(text) ? text.replace(/[^ -~]+/g, "·") : text;
}

/** Whether `textOf` leaves something out. */
function isAbridged({ content }: RedisValue): boolean {
  if (content === null) return false;
  if (typeof content !== "string") return content.length > MAX_ELEMENTS || content.some(isAbridged);
  return content.length > MAX_STRING || isBinary(utf8(content));
}

const HOUSEKEEPING = /^(HELLO|INFO|CLIENT|AUTH|SELECT|PING|QUIT|COMMAND|SCRIPT|CONFIG|CLUSTER|READONLY|)$/;

/** A command with its first key, without ids. Scripts are distinguished by their first two keys. */
function maskedOf(name: string, words: readonly string[]): string | undefined {
  if (HOUSEKEEPING.test(name)) return undefined;
  const keys = SCRIPT.test(name) ? words.slice(2, 2 + Math.min(2, Number(words[1]))) : words.slice(0, 1);
  const masked = keys.map((key) => withoutIds(key.slice(0, MAX_STATEMENT)));
  return abridge([name.replace("EVALSHA", "EVAL"), ...masked].join(" "), MAX_STATEMENT);
}

function scriptOf(name: string, [first = "", second = ""]: readonly string[]): Pick<Operation, "script"> {
  if (name.startsWith("EVAL")) return { script: name.startsWith("EVALSHA") ? { digest: first } : { text: first } };
  return name === "SCRIPT" && first.toUpperCase() === "LOAD" ? { script: { text: second } } : {};
}

/** Whether `textOf` leaves out some of a command's data. The source of a script does not count as data. */
function hasHiddenData(name: string, { content }: RedisValue): boolean {
  if (HOUSEKEEPING.test(name) || !Array.isArray(content)) return false;
  return content.slice(SCRIPT.test(name) ? 2 : 1).some(isAbridged);
}

function verbOf(name: string, words: readonly string[]): Access["verb"] {
  const isConditional = name === "SET" && words.slice(2).some((word) => word.toUpperCase() === "NX");
  if (isConditional) return "insert";
  return VERBS.find(([, names]) => names.test(name))?.[0] ?? "change";
}

function operationOf(command: RedisValue): Operation {
  const [first = "", ...words] = Array.isArray(command.content)
    ? command.content.map(textOf)
    : textOf(command).split(" ");
  const name = first.toUpperCase();
  const verb = verbOf(name, words);

  // HSET, SADD, SREM and HDEL can name several members, and select a part only if they name one.
  const hasMember = WITH_MEMBER.test(name) || /^(HSET 3|(SADD|SREM|HDEL) 2)$/.test(`${name} ${words.length}`);
  const where: Access["where"] = hasMember ? { member: words[1] ?? "" } : {};
  // The value follows the key, or else a lifetime, field or index after the key.
  const value = words[/^(P?SETEX|HM?SET|LSET)$/.test(name) ? 2 : 1] ?? "";

  const keys = keysOf(name, words);
  const values = SCRIPT.test(name) ? words.slice(2) : words;
  // A library's script has many keys, of which the first few say enough.
  const shown = SCRIPT.test(name) ? ["…", ...keys.slice(0, 2), ...values.slice(keys.length)] : words;
  const lockNs = lockNsOf(name, words);

  return {
    protocol: "redis",
    text: [name, ...shown.slice(0, 20).map((word) => abridge(word, 200) || '""')].join(" "),
    // Each word of the key that has a digit becomes `?`, and so does whatever follows its last colon.
    shape: `${name.replace("EVALSHA", "EVAL")} ${keys[0]?.replace(/[\w-]*\d[\w-]*|(?<=:)[^:]+$/g, "?") ?? ""}`,
    statement: maskedOf(name, words),
    summary: describeCommand(command),
    accesses: keys.map((key) => ({
      store: "key",
      name: key,
      verb,
      where,
      ...(verb === "set" && { values: { value } }),
    })),
    values,
    ...(lockNs !== undefined && { lockNs }),
    ...(hasHiddenData(name, command) && { isUndecoded: true }),
    ...scriptOf(name, words),
  };
}

const nameOf = ({ shape }: Operation): string => shape.slice(0, shape.indexOf(" "));

/** Records a command's reply, and whether it changed anything. */
function complete(command: Operation, value: RedisValue, at: Moment): Operation {
  const isNil = value.content === null || (typeof value.content !== "string" && value.content.length === 0);
  // `-` is a simple error, and `!` a bulk error.
  const reply: Reply = "-!".includes(value.type)
    ? { type: "error", message: textOf(value) }
    : { type: "value", value: value.content === null ? null : textOf(value) };

  const name = nameOf(command);
  // A script may return nil after writing, and GETSET does so for a new key.
  const foundNothing = isNil && !SCRIPT.test(name) && name !== "GETSET";
  const changedNothing = foundNothing || (value.content === "0" && COUNTING.test(name));
  const isWrite = command.accesses.some(({ verb }) => verb !== "read");
  if (reply.type === "value" && isWrite && !changedNothing) command.applied = at;

  const { content } = value;
  if (Array.isArray(content) && content.length <= MAX_ALL_ROWS && command.accesses[0]?.verb === "read") {
    command.allRows = content.map((element) => [textOf(element)]);
  }
  if (reply.type === "value" && name.startsWith("X")) Object.assign(command, streamFacts(name, command.values, value));
  return Object.assign(command, { reply, replied: at });
}

export class RedisDecoder implements Decoder {
  #input = "";
  #output = "";
  readonly #pending: Operation[] = [];
  readonly #subscriptions = new Subscriptions();
  /** Between MULTI and EXEC. */
  #queued: Operation[] = [];

  onRequest(bytes: string): Operation[] {
    const { values, rest } = readValues(this.#input + bytes);
    this.#input = rest;
    const commands = values.map(operationOf);
    this.#pending.push(...commands);
    return commands;
  }

  onReply(bytes: string, at: Moment): Operation[] {
    const { values, rest } = readValues(this.#output + bytes);
    this.#output = rest;
    return values.flatMap((value) => {
      const [oldest] = this.#pending;
      // A message on a subscribed channel is no reply to any command.
      const isReply = this.#subscriptions.isReply(value, oldest && nameOf(oldest), oldest?.values.length);
      const command = isReply ? this.#pending.shift() : undefined;
      if (command === undefined) return [];
      if (value.type === "+" && value.content === "QUEUED") {
        this.#queued.push(command);
        return [];
      }

      // EXEC returns the results of the queued commands. After DISCARD or an aborted EXEC there are none.
      const queued = /^(EXEC|DISCARD)$/.test(nameOf(command)) ? this.#queued.splice(0) : [];
      const results = Array.isArray(value.content) ? (value.content as readonly RedisValue[]) : [];
      for (const [index, queuedCommand] of queued.entries()) {
        const result = results[index];
        if (result === undefined) Object.assign(queuedCommand, { isRolledBack: true, replied: at });
        else complete(queuedCommand, result, at);
      }
      return [...queued, complete(command, value, at)];
    });
  }
}
