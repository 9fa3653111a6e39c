/** A segment of a known conversation in words, for lists of requests and their replies. */
import { countOf } from "../text/units.ts";
import { abridge } from "./bytes.ts";
import type { Transmission } from "./conversations.ts";
import { describeBytes } from "./describe.ts";
import type { Operation } from "./operation.ts";

const MAX_TEXT = 400;

export interface Worded {
  readonly text: string;
  /** Lists leave out such a request and its reply. */
  readonly isSetup: boolean;
  readonly isError: boolean;
}

export function describeReply({ reply, replySummary }: Operation): string {
  if (replySummary !== undefined || reply === undefined) return replySummary ?? "";
  if (reply.type === "error") return `ERROR ${reply.message}`;
  if (reply.type === "status") return abridge(`${reply.status} ${reply.body}`, MAX_TEXT);
  if (reply.type === "value") return abridge(reply.value ?? "nothing", MAX_TEXT);
  return reply.count === undefined ? "OK" : `OK, ${countOf(reply.count, "document")}`;
}

/** Undefined unless it completes a request or a reply. Every segment of PostgreSQL and Redis says something. */
export function wordsOf({
  conversation,
  isRequest,
  bytes,
  started,
  answered,
}: Transmission<unknown>): Worded | undefined {
  const { protocol } = conversation;
  if (protocol === "postgresql" || protocol === "redis") return describeBytes(protocol, bytes, isRequest);
  const texts = isRequest ? started.map(({ summary, text }) => summary ?? text) : answered.map(describeReply);
  if (texts.length === 0) return undefined;
  return {
    text: abridge(texts.join("; "), MAX_TEXT),
    isSetup: started.every(({ isSetup }) => isSetup === true),
    isError: answered.some(({ reply }) => reply?.type === "error"),
  };
}
