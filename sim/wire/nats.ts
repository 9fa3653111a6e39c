/** The protocol of NATS: publishes, their replies, and the messages of subscriptions, with those of JetStream. */
import { printable, utf8, withoutDottedIds } from "./bytes.ts";
import { answer, message, type Access, type Decoder, type Delivery, type Moment, type Operation } from "./operation.ts";

export const isNats = (bytes: string): boolean => /^(INFO|CONNECT) ?\{/.test(bytes);

interface Line {
  readonly verb: string;
  readonly args: readonly string[];
  readonly headers: string;
  readonly payload: string;
}

/** Their last argument is the length of what follows. `RMSG` and `LMSG` are between servers. */
const WITH_PAYLOAD = /^(H?PUB|[HRL]?MSG)$/;
const MAX_LINE = 1 << 20;

/** One direction. */
class LineReader {
  #rest = "";
  #needed = 0;

  read(bytes: string): Line[] {
    const lines: Line[] = [];
    for (this.#rest += this.#needed === Infinity ? "" : bytes; this.#rest.length >= this.#needed;) {
      const end = this.#rest.indexOf("\r\n");
      if (end < 0 && this.#rest.length > MAX_LINE) this.#needed = Infinity;
      if (end < 0) break;
      const [first = "", ...args] = utf8(this.#rest.slice(0, end))
        .trim()
        .split(/[ \t]+/);
      const verb = first.toUpperCase();
      const count = (at: number): number => (/^\d+$/.test(args.at(at) ?? "") ? Number(args.at(at)) : 0);
      this.#needed = end + 2 + (WITH_PAYLOAD.test(verb) ? count(-1) + 2 : 0);
      if (this.#rest.length < this.#needed) break;
      const content = this.#rest.slice(end + 2, this.#needed - 2);
      const [counts, headerBytes] = verb.startsWith("H") ? [2, count(-2)] : [WITH_PAYLOAD.test(verb) ? 1 : 0, 0];
      const payload = printable(content.slice(headerBytes));
      lines.push({ verb, args: args.slice(0, args.length - counts), headers: content.slice(0, headerBytes), payload });
      [this.#rest, this.#needed] = [this.#rest.slice(this.#needed), 0];
    }
    return lines;
  }
}

/** The rest of an inbox, or of an acknowledgement's subject, differs for each message. */
const masked = (subject: string): string =>
  /^(_INBOX|_R_|\$JS\.ACK)(?=\.)/.exec(subject)?.[0] ?? withoutDottedIds(subject);

/** The subjects of the system and of replies are no data. */
const accessOf = (name: string, verb: Access["verb"]): Access[] =>
  /^[$_](?!KV\.)/.test(name) ? [] : [{ store: "queue", name, verb, where: {} }];

/** JetStream gives each delivery a subject for its acknowledgement. */
const receiptOf = (subject = ""): string | undefined => (subject.startsWith("$JS.ACK.") ? subject : undefined);

/** `$JS.ACK.stream.consumer.deliveries.sequence.…`. The longer form has a domain and an account before the stream. */
function deliveryOf(queue: string, body: string, receipt: string): Delivery {
  const tokens = receipt.split(".");
  const [stream, group, , sequence] = tokens.slice(tokens.length > 9 ? 4 : 2);
  return { queue, body, group, receipt, id: `${stream} ${sequence}` };
}

/** `-NAK` asks for a redelivery, and `+WPI` for more time. */
const SETTLING = /^($|\+(ACK|NXT|TERM))/;

function messagesOf(subject: string, body: string): Pick<Operation, "publications" | "acks"> {
  if (receiptOf(subject) !== undefined) return { acks: SETTLING.test(body) ? [{ receipt: subject }] : [] };
  return /^[$_]/.test(subject) ? {} : { publications: [{ queue: subject, body }] };
}

/** JetStream confirms a publish with its stream and its sequence number. */
function identify({ publications: [publication] = [] }: Operation, reply: string): void {
  const stream = /"stream": *"([^"]+)"/.exec(reply)?.[1];
  const sequence = /"seq": *(\d+)/.exec(reply)?.[1];
  if (publication !== undefined && stream && sequence) publication.id = `${stream} ${sequence}`;
}

export class NatsDecoder implements Decoder {
  readonly #requests = new LineReader();
  readonly #replies = new LineReader();
  /** By the subject of the reply. */
  readonly #pending = new Map<string, Operation>();

  onRequest(bytes: string): Operation[] {
    return this.#requests.read(bytes).flatMap(({ verb, args: [subject = "", replyTo], payload }) => {
      if (verb === "SUB") return message("nats", `SUB ${subject}`, undefined, { isOneWay: true });
      if (verb.endsWith("MSG")) return message("nats", `${verb} ${payload}`, "RMSG", { isOneWay: true, isSetup: true });
      if (!verb.endsWith("PUB")) return [];
      // The messages that a pull asks for come under their own subjects.
      const isPoll = subject.includes(".CONSUMER.MSG.NEXT.");
      const isOneWay = replyTo === undefined || isPoll;
      const facts = {
        accesses: accessOf(subject, "insert"),
        values: [subject, payload],
        isOneWay,
        isPoll,
        receipt: receiptOf(subject),
        ...messagesOf(subject, payload),
      };
      const operation = message("nats", `PUB ${subject} ${payload}`, `PUB ${masked(subject)}`, facts);
      if (!isOneWay) this.#pending.set(replyTo, operation);
      return operation;
    });
  }

  onReply(bytes: string, at: Moment): Operation[] {
    return this.#replies.read(bytes).flatMap(({ verb, args, headers, payload }) => {
      if (verb === "-ERR") return message("nats", `-ERR ${args.join(" ")}`, undefined, { isPushed: true });
      if (verb !== "MSG" && verb !== "HMSG") return [];
      const [subject = ""] = args;
      const status = /^NATS\/1\.0 +(\d+[^\r]*)/.exec(headers)?.[1]?.trim();
      const request = this.#pending.get(subject);
      this.#pending.delete(subject);
      if (request === undefined) {
        const receipt = receiptOf(args[2]);
        const facts = {
          accesses: accessOf(subject, "take"),
          values: [subject, payload],
          isPushed: true,
          receipt,
          ...(receipt && { deliveries: [deliveryOf(subject, payload, receipt)] }),
        };
        return status === undefined
          ? message("nats", `MSG ${subject} ${payload}`, `MSG ${masked(subject)}`, facts)
          : [];
      }
      identify(request, payload);
      const ofJetStream = /"error":\{[^{}]*"description":"([^"]*)"/.exec(payload)?.[1];
      const error = (status === "503" ? "503 no responders" : status) ?? ofJetStream;
      return answer(
        request,
        error === undefined ? { type: "value", value: payload } : { type: "error", message: error },
        at,
      );
    });
  }
}
