/**
 * Makes the attempts of one operation of a cluster's client. It moves on to another instance only after a refusal,
 * which is a reply that says the request had no effect, such as "not the leader". So it never applies a write twice.
 */
import type { Refusal } from "../../../runtime/process.ts";
import { NOTHING_TO_COMPARE } from "../../../scenario/services/requests.ts";
import { MISMATCH } from "./replies.ts";
import type { NodeOutcome, NodeRequest } from "./sender.ts";

/** Redirects are limited, because two instances that each take the other for the leader would redirect for ever. */
const MAX_REDIRECTS = 3;

export interface Route {
  readonly instances: readonly string[];
  /** Whether it may try other instances. A redirect to the same one is followed either way. */
  readonly retries: boolean;
  leader(): string | undefined;
  send(request: NodeRequest, onEnd: (outcome: NodeOutcome) => void): void;
}

export interface Served {
  readonly outcome: NodeOutcome;
  /** The instance that gave the outcome. */
  readonly node: string;
  /** The refusals that preceded the outcome. */
  readonly refusals: readonly Refusal[];
  /** The last attempt: `write to kv-1:9090 after a redirect`. */
  readonly lastRequest: string;
}

/** A failed compare-and-set is a result, and not a reason to try another instance. */
export const isRefused = ({ refusal }: NodeOutcome): boolean =>
  refusal !== undefined && refusal !== MISMATCH && refusal !== NOTHING_TO_COMPARE;

/** Asks each instance at most once, apart from redirects: first the one in `first`, then the leader, then the rest. */
export function attemptInTurn(first: NodeRequest, route: Route, onEnd: (served: Served) => void): void {
  const { instances } = route;
  const start = instances.indexOf(first.node);
  const refusals: Refusal[] = [];
  let redirects = 0;
  // Where the next attempt goes after `node` has refused, or undefined to give up.
  const nextAfter = (node: string, { redirect }: NodeOutcome): NodeOutcome["redirect"] => {
    if (redirect !== undefined && (route.retries || redirect.node === node)) {
      redirects += 1;
      if (redirects <= MAX_REDIRECTS) return redirect;
    }

    const order = [route.leader(), ...instances.slice(start + 1), ...instances];
    const wasTried = (name: string): boolean => name === node || refusals.some((refusal) => refusal.node === name);
    const untried = order.find((name) => name !== undefined && !wasTried(name));
    return untried === undefined || !route.retries ? undefined : { node: untried, url: undefined };
  };
  const attempt = (request: NodeRequest, isRedirected = false): void =>
    route.send(request, (outcome) => {
      const { node } = request;
      const next = isRefused(outcome) ? nextAfter(node, outcome) : undefined;
      const lastRequest = `${request.f} to ${outcome.address ?? node}${isRedirected ? " after a redirect" : ""}`;
      if (next === undefined) return onEnd({ outcome, node, refusals, lastRequest });
      refusals.push({ node, reason: outcome.refusal as string });
      attempt({ ...request, ...next, attempt: request.attempt + 1 }, next === outcome.redirect);
    });
  attempt(first);
}
