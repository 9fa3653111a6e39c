/**
 * Reads the fields of Kafka's messages. From some version on, an API is *flexible*: its lengths are varints that hold
 * the length plus one, and its structures end with optional tagged fields.
 */
import { printable, utf8 } from "../bytes.ts";
import { Cursor } from "../cursor.ts";

export class Fields extends Cursor {
  readonly version: number;
  readonly #isFlexible: boolean;

  constructor(bytes: string, version: number, isFlexible: boolean) {
    super(bytes);
    this.version = version;
    this.#isFlexible = isFlexible;
  }

  #length(bytes: number): number {
    return this.#isFlexible ? this.varint() - 1 : this.signed(bytes);
  }

  /** Skips a field that the versions `from` to `until` have. */
  skip(bytes: number, from = 0, until = Infinity): void {
    if (this.version >= from && this.version <= until) this.take(bytes);
  }

  skipTags(): void {
    if (this.#isFlexible) this.repeat(this.varint(), () => [this.varint(), this.take(this.varint())]);
  }

  text(): string {
    return utf8(this.take(this.#length(2)));
  }

  bytes(): string {
    return this.take(this.#length(4));
  }

  numbers(): number[] {
    return this.repeat(this.#length(4), () => this.signed(4));
  }

  /** An array of structures. */
  list<Item>(read: () => Item): Item[] {
    return this.repeat(this.#length(4), () => {
      const item = read();
      this.skipTags();
      return item;
    });
  }
}

export interface KafkaRecord {
  readonly offset: number;
  /** `key=value`, or the value. */
  readonly text: string;
  /** The value as it was sent. */
  readonly bytes?: string;
  /** Set if it stands for several: a compressed batch, or the rest of a long one. */
  readonly count?: number;
}

const MAX_RECORDS = 200;
const ATTRIBUTE = { compression: 7, control: 0x20 };

function zigzag(cursor: Cursor): number {
  const value = cursor.varint();
  return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
}

/** The records of batches in the format 2. A compressed batch, or one in an older format, gives one placeholder. */
export function recordsIn(bytes: string): KafkaRecord[] {
  const batches = new Cursor(bytes);
  const readBatch = (): KafkaRecord[] => {
    const base = batches.signed(8);
    const length = batches.signed(4);
    const batch = new Cursor(batches.take(length));
    // A fetch may end in the middle of a batch.
    if (batch.left < length || length <= 0) return [];

    batch.take(4); // The leader epoch.
    const magic = batch.unsigned(1);
    batch.take(4); // The checksum.
    const attributes = batch.unsigned(2);
    if (magic !== 2) return [{ offset: base, text: "(a message in an old format)" }];
    batch.take(34); // The last offset's delta, two timestamps, and the producer's id, epoch and sequence number.
    const count = batch.signed(4);
    if ((attributes & ATTRIBUTE.control) !== 0) return [];
    if ((attributes & ATTRIBUTE.compression) !== 0) {
      return [{ offset: base, text: `(a compressed batch of ${count})`, count }];
    }

    const records = batch.repeat(Math.min(count, MAX_RECORDS), (): KafkaRecord => {
      const record = new Cursor(batch.take(zigzag(batch)));
      record.take(1); // The attributes.
      zigzag(record); // The timestamp's delta.
      const delta = zigzag(record);
      const key = printable(record.take(zigzag(record)));
      const bytes = record.take(zigzag(record));
      const value = printable(bytes);
      return { offset: base + delta, text: key === "" ? value : `${key}=${value}`, bytes };
    });
    // If the limit cut the batch short, the last record that was read stands for the rest.
    const last = records[MAX_RECORDS - 1];
    return last === undefined ? records : records.with(-1, { ...last, count: count - MAX_RECORDS + 1 });
  };
  return batches.repeat(MAX_RECORDS, readBatch).flat();
}
