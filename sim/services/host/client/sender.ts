/**
 * Sends one attempt of an operation to one instance, through the scenario's request template or else the test's
 * `operations`. It does not retry or follow redirects. A redirect is returned as a refusal that names the next
 * instance.
 *
 * A refusal is a reply that says that the operation was not performed. `f` is the operation's name, such as `read`.
 */
import type { StoreReply, TestFunction, TestOutcome } from "../../../guests/async/service-bridge.ts";
import { addressFor } from "../../../guests/tcp/addresses.ts";
import { NS_PER_MS } from "../../../kernel/time.ts";
import type { Operation, Value } from "../../../protocol.ts";
import { placeholdersOf } from "../../../scenario/services/members.ts";
import { filledRequest, type StoreRequest } from "../../../scenario/services/request-template.ts";
import { NOTHING_TO_COMPARE, type RequestTemplate } from "../../../scenario/services/requests.ts";
import type { RunningServices } from "../run.ts";
import type { ClientCtx } from "../test-process.ts";
import type { RequestCommands } from "./commands.ts";
import { MISMATCH, outcomeOfReply, quoted, unknownOutcome } from "./replies.ts";

export interface NodeRequest extends Pick<Operation, "f" | "key" | "value"> {
  /** The client's machine. */
  readonly machine: string;
  /** The number of the workload's operation, or -1 for a probe. */
  readonly operation: number;
  /** Unique in the run, and the same in each attempt. */
  readonly id: number;
  readonly node: string;
  readonly attempt: number;
  readonly deadlineNs: number;
  /** Set after a redirect. */
  readonly url?: string | undefined;
}

export interface NodeOutcome extends TestOutcome {
  /** Set if a refusal names the instance to ask. */
  readonly redirect?: Pick<NodeRequest, "node" | "url">;
  /** The host and port that a template's request went to. */
  readonly address?: string | undefined;
}

/** Calls a function in the test's process, on the machine whose event is in progress. */
export type CallTest = (stage: TestFunction, argument: object, onEnd: OnOutcome) => void;
export type OnOutcome = (outcome: NodeOutcome) => void;

const NEXT = "attempt";
const REDIRECTS = [301, 302, 307, 308];
/** For a read this is a redirect. For a write it means that the write has been processed. */
const SEE_OTHER = 303;

const textOf = (value: Value | undefined): string =>
  typeof value === "string" ? value : JSON.stringify(value ?? null);

function addressOf(request: StoreRequest): string | undefined {
  if (request.type === "http") return URL.canParse(request.url) ? new URL(request.url).host : undefined;
  return request.type === "tcp" ? request.address : undefined;
}

export class Sender {
  static readonly timer = NEXT;
  readonly #run: RunningServices;
  readonly #callTest: CallTest;
  readonly #commands: RequestCommands | undefined;
  /** Each value that a template has sent, by its text, so that a read's text can be mapped back to the value. */
  readonly #written = new Map<string, Value>();
  /** By machine: the requests that have yet to start. Each starts in its own timer event. */
  readonly #queued = new Map<string, ((ctx: ClientCtx) => void)[]>();
  #lastId = 0;

  constructor(run: RunningServices, callTest: CallTest, commands: RequestCommands | undefined) {
    this.#run = run;
    this.#callTest = callTest;
    this.#commands = commands;
  }

  nextId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  /** The test's process cannot be called while it reports an outcome, so each request is a separate event. */
  send(request: NodeRequest, onEnd: OnOutcome): void {
    const { machine } = request;
    this.#queued.set(machine, [...(this.#queued.get(machine) ?? []), (ctx) => this.#start(ctx, request, onEnd)]);
    this.#run.orchestrator.setTimer(machine, NEXT, 0);
  }

  onTimer(ctx: ClientCtx): void {
    const queue = this.#queued.get(ctx.self);
    const start = queue?.shift();
    if (queue?.[0] !== undefined) this.#run.orchestrator.setTimer(ctx.self, NEXT, 0);
    start?.(ctx);
  }

  #start(ctx: ClientCtx, request: NodeRequest, onEnd: OnOutcome): void {
    const { orchestrator, options } = this.#run;
    const { f, key, value, node, attempt, operation, deadlineNs } = request;
    const timeoutMs = Math.ceil((deadlineNs - orchestrator.now) / NS_PER_MS);
    if (timeoutMs <= 0) return onEnd(unknownOutcome("no reply in time"));
    // This attributes the messages that follow to the operation.
    if (operation >= 0) orchestrator.serving = { operation, attempt };

    const template = options.deployment.requests?.templates[f];
    if (template === undefined) {
      const argument = { f, key, value, node, operation, attempt, client: ctx.self, timeoutMs };
      return this.#callTest("operation", argument, onEnd);
    }

    const filled = this.#filled(template, request);
    const onReply = ({ reply, ...rest }: TestOutcome): void => {
      const outcome = reply === undefined ? rest : this.#outcomeOf(reply, { ...template, request: filled }, request);
      onEnd({ ...outcome, address: addressOf(filled) });
    };
    if (filled.type === "command") this.#commands?.start(ctx, filled.command, timeoutMs * NS_PER_MS, onReply);
    else this.#callTest("request", { ...filled, timeoutMs }, onReply);
  }

  /** Fills in a template's placeholders, and records the value that it writes. */
  #filled({ request }: RequestTemplate, { f, key, value, node, id, url }: NodeRequest): StoreRequest {
    const { services, cluster } = this.#run.options.deployment;
    const [expected, written = null] = f === "cas" ? (value as readonly Value[]) : [null, value];
    if (written !== null) this.#written.set(textOf(written), written);
    const nodePlaceholders = placeholdersOf(node, cluster?.instances ?? [], services);
    const values = { ...nodePlaceholders, key, value: textOf(written), expected: textOf(expected), id: String(id) };
    return { ...filledRequest(request, values), ...(url !== undefined && { url }) };
  }

  /** `template` has the request as it was sent. */
  #outcomeOf(reply: StoreReply, template: RequestTemplate, { f, value, node }: NodeRequest): NodeOutcome {
    const { status = 0, location } = reply;
    const { request } = template;
    const isRedirect = REDIRECTS.includes(status) || (status === SEE_OTHER && f === "read");
    if (request.type === "http" && isRedirect) {
      const redirect = location === undefined ? undefined : this.#redirectTo(location, request.url, node);
      const refusal = location === undefined ? quoted(reply, template) : `HTTP ${status} to ${location}`;
      return { refusal, ...(redirect && { redirect }) };
    }

    const outcome = outcomeOfReply(f, reply, template, this.#written);
    // A template sends a missing expected value as the text `null`, so this mismatch says nothing about the key.
    const expectsNothing = f === "cas" && (value as readonly Value[])[0] === null;
    return outcome.refusal === MISMATCH && expectsNothing ? { refusal: NOTHING_TO_COMPARE } : outcome;
  }

  /** The instance that a `Location` header names. Undefined if it names none, such as `localhost` on another port. */
  #redirectTo(location: string, from: string, repliedNode: string): NodeOutcome["redirect"] {
    if (!URL.canParse(location, from)) return undefined;
    const { members, orchestrator, options } = this.#run;
    const url = new URL(location, from);
    const isAt = (name: string): boolean => {
      const { hosts = [], instances = [] } = members.get(name)?.service ?? {};
      const address = addressFor(name, [...members.keys()], orchestrator.movesOf(name));
      const hostNames = [name, address, ...(instances.length === 1 ? hosts : [])];
      return hostNames.some((host) => host.toLowerCase() === url.hostname);
    };
    const node = url.host === new URL(from).host ? repliedNode : options.deployment.cluster?.instances.find(isAt);
    if (node === undefined) return undefined;

    // Some stores name only their leader, and not the resource.
    const namesOnlyHost = url.pathname + url.search === "/";
    return { node, url: namesOnlyHost ? undefined : url.href };
  }
}
