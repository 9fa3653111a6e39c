/**
 * Counts how often the two instances of a twinned node contradict each other, in messages that reach a correct receiver.
 *
 * A message makes **claims**, each a value for a subject, such as "n2" for "vote in term 3". An **equivocation** is a
 * pair of values for one subject, of which each instance claimed one and never the other. If n1 votes for n2 and its
 * twin for n3, that is one. If both also vote for the other candidate, it is none.
 */
import { canonicalJson } from "../../data/canonical.ts";
import { encode } from "../../data/codec.ts";
import { SortedMap } from "../../data/sorted-map.ts";
import { isForbidden } from "../../runtime/forbidden.ts";
import { thrownInWords } from "../../runtime/thrown.ts";
import type { Topology } from "../../runtime/topology.ts";
import type { Flight } from "../network/message.ts";

type Claim = [subject: string, value: unknown];

/** The claims of one node on one subject. Each pair has the original instance first, and then its twin. */
interface Claimed {
  /** As JSON. */
  readonly values: readonly [SortedMap<string, true>, SortedMap<string, true>];
  /** How many of those values the other instance lacks. */
  readonly exclusive: readonly [number, number];
}

const NOTHING_CLAIMED: Claimed = { values: [SortedMap.of(), SortedMap.of()], exclusive: [0, 0] };

export class Equivocations {
  /** What the protocol's `twins.claims` threw first. */
  thrown: string | undefined;
  /** Whether a twinned node has opened or accepted a TCP connection. */
  usesTcp: boolean;
  readonly #topology: Topology;
  /** By node and subject. The entries are immutable, so copies of the world share them. */
  readonly #claimed: Map<string, Claimed>;

  constructor(topology: Topology, original?: Equivocations) {
    this.#topology = topology;
    this.#claimed = new Map(original && original.#claimed);
    this.thrown = original?.thrown;
    this.usesTcp = original?.usesTcp ?? false;
  }

  /** Without `twins.claims`, a message's subject is its type, so that any two different messages count. */
  get isEstimate(): boolean {
    return this.#topology.protocol.twins?.claims === undefined;
  }

  get count(): number {
    let count = 0;
    for (const { exclusive } of this.#claimed.values()) count += Math.min(...exclusive);
    return count;
  }

  onDeliver({ from, to, name, body }: Flight): void {
    const topology = this.#topology;
    const isFromTwinToCorrectNode = topology.isTwinned(from) && !topology.isTwinned(to);
    if (body.type !== "message" || !isFromTwinToCorrectNode) return;

    const isHandshake = (name === "SYN" || name === "SYN-ACK") && payloadOf(body.message) !== undefined;
    if (isHandshake) this.usesTcp = true;

    // Like the protocol's handlers, `claims` knows nothing of the messages of its parts.
    const isOfPart = name !== body.message.type;
    if (isOfPart && !this.isEstimate) return;

    const identity = topology.identityOf(from);
    const instance = from === identity ? 0 : 1;
    try {
      const claims = this.isEstimate
        ? estimatedClaims(name, body.message)
        : declaredClaims(topology.protocol.twins?.claims?.(body.message, topology.nameOf(to)));
      for (const [subject, value] of claims) this.#add(`${identity} ${subject}`, instance, canonicalJson(value));
    } catch (error) {
      if (isForbidden(error)) throw error;
      this.thrown ??= thrownInWords(error);
    }
  }

  #add(subject: string, instance: 0 | 1, value: string): void {
    const before = this.#claimed.get(subject) ?? NOTHING_CLAIMED;
    if (before.values[instance].has(value)) return;

    const values: [...Claimed["values"]] = [...before.values];
    values[instance] = values[instance].set(value, true);

    // If the other instance has claimed it too, the value is no longer exclusive to that one.
    const other = instance === 0 ? 1 : 0;
    const exclusive: [number, number] = [...before.exclusive];
    if (values[other].has(value)) exclusive[other] -= 1;
    else exclusive[instance] += 1;

    this.#claimed.set(subject, { values, exclusive });
  }
}

/** Throws unless the claims are plain data by subject. As JSON, any two Sets or Maps would be equal. */
function declaredClaims(claims: unknown): Claim[] {
  if (!claims) return [];
  if (typeof claims !== "object" || Array.isArray(claims)) {
    throw new TypeError('it must return values by subject, such as { "vote in term 3": "n2" }');
  }

  encode(claims); // Throws for anything but plain data.
  return Object.entries(claims);
}

/** Of a packet only the payload counts. Ports and connection ids are random, so they differ between the instances. */
function estimatedClaims(name: string, message: object): Claim[] {
  const payload = payloadOf(message);
  if (payload === "") return [];
  return [[name, payload ?? message]];
}

/** The payload of an async node's TCP segment or datagram. Undefined for any other message. */
function payloadOf(message: object): string | undefined {
  const { port, fromPort, text, base64 } = message as { readonly [field: string]: unknown };
  const isPacket = typeof port === "number" && typeof fromPort === "number";
  const payload = text ?? base64 ?? "";
  return isPacket && typeof payload === "string" ? payload : undefined;
}
