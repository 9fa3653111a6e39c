/** The DNS server of a simulated machine (RFC 1035). It knows the scenario's host names, and no others. */

const HEADER_BYTES = 12;
const TYPE_A = 1;
const TYPE_AAAA = 28;
/** A response, authoritative, with recursion desired and available. */
const RESPONSE = 0x8580;
const NO_SUCH_NAME = 3;
/** A pointer to the question's name; type A; class IN; a time to live of 0; four bytes of data. */
const ANSWER = [0xc0, HEADER_BYTES, 0, TYPE_A, 0, 1, 0, 0, 0, 0, 0, 4];
/** More would not fit in 512 bytes. */
const MAX_ANSWERS = 14;

/** Returns none for an unknown name. `isHost` is false in a query for other records, such as gRPC's for SRV and TXT. */
type LookUp = (name: string, isHost: boolean) => readonly string[];

/** Undefined for anything but a query. */
export function answerQuery(query: Buffer, addressesOf: LookUp): Buffer | undefined {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (let length = query[at] ?? 0; length > 0; length = query[at] ?? 0) {
    labels.push(query.toString("latin1", at + 1, at + 1 + length));
    at += 1 + length;
  }

  // The question ends with the name's zero byte, a type and a class.
  const end = at + 5;
  if (end > query.length || query.readUInt16BE(2) >= 0x8000) return undefined;

  const type = query.readUInt16BE(at + 1);
  const addresses = addressesOf(labels.join("."), type === TYPE_A || type === TYPE_AAAA);
  const answers = type === TYPE_A ? addresses.slice(0, MAX_ANSWERS) : [];
  const records = answers.map((address) => Buffer.from([...ANSWER, ...address.split(".").map(Number)]));
  const response = Buffer.concat([query.subarray(0, end), ...records]).fill(0, 2, HEADER_BYTES);
  response.writeUInt16BE(RESPONSE | (addresses.length === 0 ? NO_SUCH_NAME : 0), 2);
  response.writeUInt16BE(1, 4);
  response.writeUInt16BE(answers.length, 6);
  return response;
}
