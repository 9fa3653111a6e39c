/**
 * Decodes the actions of AWS's APIs, which all share one path, and the messages of SQS in its JSON protocol. For the
 * Query protocol, only the action's name is decoded. An SQS request is either one message or a batch of `Entries`.
 */
import { abridge } from "./bytes.ts";
import type { Access, Delivery, Operation, Publication } from "./operation.ts";

const MAX_TEXT = 200;
const MAX_BODY = 4_000;
const READ_ACTION = /^(Batch|Transact)?(Get|List|Describe|Query|Scan)/;

/**
 * The action of a request to AWS, such as `SendMessage`, or undefined for any other request. `head` is its request line
 * and headers. The JSON protocol names the action in a header (`X-Amz-Target: AmazonSQS.SendMessage`), and the Query
 * protocol in a parameter beside the API's version (`Action=SendMessage&Version=2012-11-05`).
 */
export function awsActionOf(head: string, body: string): string | undefined {
  const target = /^x-amz-target: *[\w.-]*\.(\w+)/im.exec(head)?.[1];
  if (target !== undefined) return target;

  const query = /^\S+ [^\s?]*\?(\S*)/.exec(head)?.[1] ?? "";
  const parameters = `&${query}&${body.slice(0, MAX_BODY)}&`;
  const isQuery = /&Version=\d{4}-\d\d-\d\d&/.test(parameters) || /^authorization: *AWS4-/im.test(head);
  return isQuery ? /&Action=([A-Z]\w+)&/.exec(parameters)?.[1] : undefined;
}

export const isSqs = (head: string): boolean => /^x-amz-target: *AmazonSQS\./im.test(head);

export const verbOfAction = (action: string): Access["verb"] => (READ_ACTION.test(action) ? "read" : "change");

type Fields = { readonly [name: string]: unknown };

function parseFields(json: string): Fields | undefined {
  try {
    return Object(JSON.parse(json));
  } catch {
    return undefined;
  }
}

const listIn = (value: unknown): Fields[] => (Array.isArray(value) ? value.map((item) => Object(item)) : []);
const textIn = (value: unknown): string => (typeof value === "string" ? value.slice(0, MAX_BODY) : "");
const entriesIn = (input: Fields): Fields[] => ("Entries" in input ? listIn(input["Entries"]) : [input]);
/** The queue's name, which is the last segment of its URL. */
const queueIn = (input: Fields): string => textIn(input["QueueUrl"] ?? input["QueueName"]).replace(/.*\//, "");

/** What a request to SQS adds to its operation. Nothing until all of its body has arrived. */
export function sqsRequest(action: string, json: string): Partial<Operation> {
  const input = parseFields(json);
  if (input === undefined) return {};
  const timeout = input["VisibilityTimeout"] ?? Object(input["Attributes"]).VisibilityTimeout;
  const seconds = typeof timeout === "number" ? timeout : Number(textIn(timeout));
  return { ...contentOf(action, input), ...(seconds > 0 && { visibilityNs: seconds * 1e9 }) };
}

/** The text, the queue access and the messages or receipts of an SQS request. */
function contentOf(action: string, input: Fields): Partial<Operation> {
  const queue = queueIn(input);
  const described = (verb: Access["verb"], values: string[], shown = values) => ({
    text: `${action} ${queue} ${abridge(shown.join(", "), MAX_TEXT)}`.trim(),
    accesses: [{ store: "queue", name: queue, verb, where: {} } as const],
    values,
  });

  if (action === "ReceiveMessage") return described("take", []);
  if (action.startsWith("SendMessage")) {
    const bodies = entriesIn(input).map((entry) => textIn(entry["MessageBody"]));
    return { ...described("insert", bodies), publications: bodies.map((body) => ({ queue, body })) };
  }
  if (!action.startsWith("DeleteMessage")) return verbOfAction(action) === "read" ? described("read", []) : {};

  const receipts = entriesIn(input).map((entry) => textIn(entry["ReceiptHandle"]));
  const shown = receipts.map((receipt) => abridge(receipt, 20));
  return { ...described("delete", [], shown), receipt: receipts[0], acks: receipts.map((receipt) => ({ receipt })) };
}

/** What a successful response adds to its operation. A batch may have failed in part. */
export function sqsResponse(request: Operation, requestJson: string, json: string): Partial<Operation> {
  const input = parseFields(requestJson) ?? {};
  const output = parseFields(json) ?? {};
  // The result of the request's entry at this index. Undefined if the entry failed.
  const resultOf = (at: number): Fields | undefined => {
    if (!("Entries" in input)) return output;
    const id = entriesIn(input)[at]?.["Id"];
    return listIn(output["Successful"]).find((result) => result["Id"] === id);
  };
  // `acks` are the messages that the request deletes, and `publications` those that it sends. Keep the successful ones.
  if (request.acks !== undefined) return { acks: request.acks.filter((_, at) => resultOf(at) !== undefined) };

  const confirmed = (publication: Publication, at: number): Publication[] => {
    const result = resultOf(at);
    return result === undefined ? [] : [Object.assign(publication, { id: textIn(result["MessageId"]) || undefined })];
  };
  if (request.publications !== undefined) return { publications: request.publications.flatMap(confirmed) };
  if (request.isPoll !== true) return {};

  const deliveries = listIn(output["Messages"]).map((received): Delivery => ({
    queue: queueIn(input),
    body: textIn(received["Body"]),
    id: textIn(received["MessageId"]) || undefined,
    receipt: textIn(received["ReceiptHandle"]),
  }));
  // Show only the messages' bodies as the reply. In the raw JSON, receipts and checksums would crowd them out.
  const body = deliveries.map((delivery) => delivery.body).join(", ");
  return {
    deliveries,
    reply: { type: "status", status: 200, body },
    replySummary: abridge(`200 OK ${body}`, MAX_TEXT),
  };
}
