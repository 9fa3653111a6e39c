/** The records that a request to Kafka publishes, delivers or acknowledges. Their offsets identify them. */
import type { Operation } from "../operation.ts";
import type { KafkaRecord } from "./fields.ts";

interface Records {
  readonly topic: string;
  readonly index: number;
  readonly offset?: number;
  readonly error?: number;
  readonly records?: readonly KafkaRecord[];
}

/** A damaged batch may state any count. */
const MAX_COUNT = 100_000;

const nameOf = ({ topic, index }: Records): string => `${topic}[${index}]`;
const offsetsIn = ({ records = [] }: Records): number[] =>
  records.flatMap(({ offset, count = 1 }) =>
    Array.from({ length: Math.min(count, MAX_COUNT) }, (_, at) => offset + at),
  );
const identify = (partition: Records, offset: number) => ({
  queue: partition.topic,
  body: "",
  id: `${nameOf(partition)}@${offset}`,
});

/** Pairs each partition of the response with that of the request. It omits errors and internal topics (`__…`). */
const paired = (requested: readonly Records[], responded: readonly Records[]): (readonly [Records, Records])[] =>
  responded.flatMap((answer) => {
    const request = requested.find((partition) => nameOf(partition) === nameOf(answer));
    return request === undefined || answer.error || answer.topic.startsWith("__") ? [] : [[request, answer] as const];
  });

/** The response has the offset of a partition's first record, and the others follow it. */
export const produced = (requested: readonly Records[], responded: readonly Records[]): Partial<Operation> => ({
  publications: paired(requested, responded).flatMap(([request, { offset = 0 }]) =>
    offsetsIn(request).map((_, at) => identify(request, offset + at)),
  ),
});

/** A response has whole batches, whose first records may precede the offset that was asked for. */
export const fetched = (requested: readonly Records[], responded: readonly Records[]): Partial<Operation> => ({
  deliveries: paired(requested, responded).flatMap(([{ offset: from = 0 }, answer]) => {
    const values = new Map(answer.records?.map(({ offset, text }) => [offset, [text]]));
    return offsetsIn(answer)
      .filter((offset) => offset >= from)
      .map((offset) => ({
        ...identify(answer, offset),
        values: values.get(offset) ?? [],
        receipt: nameOf(answer),
        offset,
      }));
  }),
});

/** A committed offset acknowledges every record below it. */
export const committed = (requested: readonly Records[]): Partial<Operation> => ({
  acks: requested.map((partition) => ({ receipt: nameOf(partition), below: partition.offset ?? 0 })),
});
