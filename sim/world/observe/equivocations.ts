/** Counts how often the two instances of a node contradict each other, in messages that reach a correct receiver. */
import { canonicalJson } from "../../data/canonical.ts";
import { encode } from "../../data/codec.ts";
import { SortedMap } from "../../data/sorted-map.ts";
import { isForbidden } from "../../runtime/forbidden.ts";
import { thrownInWords } from "../../runtime/thrown.ts";
import type { Topology } from "../../runtime/topology.ts";
import type { Flight } from "../network/message.ts";

/** For one identity and subject: the values that each instance has claimed, and how many only it has. */
interface Claimed {
  readonly values: readonly [SortedMap<string, true>, SortedMap<string, true>];
  readonly exclusive: readonly [number, number];
}

const NOTHING: Claimed = { values: [SortedMap.of(), SortedMap.of()], exclusive: [0, 0] };

/** The payload of an async node's TCP segment or datagram. Undefined for any other message. */
function payloadOf(message: object): string | undefined {
  const { port, fromPort, text, base64 } = message as { readonly [field: string]: unknown };
  const payload = text ?? base64 ?? "";
  return typeof port === "number" && typeof fromPort === "number" && typeof payload === "string" ? payload : undefined;
}

/** Ports and connection ids are random, so they differ even between instances that send the same bytes. */
function estimatedClaims(name: string, message: object): [string, unknown][] {
  const payload = payloadOf(message);
  return payload === "" ? [] : [[name, payload ?? message]];
}

/** Throws unless the claims are plain data by subject. As JSON, any two Sets or Maps would be equal. */
function declaredClaims(claims: unknown): [string, unknown][] {
  if (!claims) return [];
  if (typeof claims !== "object" || Array.isArray(claims))
    throw new TypeError('it must return values by subject, such as { "vote in term 3": "n2" }');
  encode(claims);
  return Object.entries(claims);
}

export class Equivocations {
  /** What the protocol's `twins.claims` threw first. */
  thrown: string | undefined;
  /** Whether a twinned node has opened or accepted a TCP connection. */
  usesTcp: boolean;
  readonly #topology: Topology;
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

  /** The pairs of values for one subject, of which each instance claimed one and never the other. */
  get count(): number {
    return [...this.#claimed.values()].reduce((sum, { exclusive }) => sum + Math.min(...exclusive), 0);
  }

  onDeliver({ from, to, name, body }: Flight): void {
    const topology = this.#topology;
    if (body.type !== "message" || !topology.isTwinned(from) || topology.isTwinned(to)) return;
    const identity = topology.identityOf(from);
    this.usesTcp ||= (name === "SYN" || name === "SYN-ACK") && payloadOf(body.message) !== undefined;
    // Like the protocol's handlers, `claims` knows nothing of the messages of its parts.
    if (!this.isEstimate && name !== body.message.type) return;
    try {
      const claims = this.isEstimate
        ? estimatedClaims(name, body.message)
        : declaredClaims(topology.protocol.twins?.claims?.(body.message, topology.nameOf(to)));
      for (const [subject, value] of claims)
        this.#note(`${identity} ${subject}`, from === identity ? 0 : 1, canonicalJson(value));
    } catch (error) {
      if (isForbidden(error)) throw error;
      this.thrown ??= thrownInWords(error);
    }
  }

  #note(subject: string, instance: 0 | 1, value: string): void {
    const before = this.#claimed.get(subject) ?? NOTHING;
    if (before.values[instance].has(value)) return;
    const values: [...Claimed["values"]] = [...before.values];
    const exclusive: [number, number] = [...before.exclusive];
    const other = instance === 0 ? 1 : 0;
    values[instance] = values[instance].set(value, true);
    if (values[other].has(value)) exclusive[other] -= 1;
    else exclusive[instance] += 1;
    this.#claimed.set(subject, { values, exclusive });
  }
}
