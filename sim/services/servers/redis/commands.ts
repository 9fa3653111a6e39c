/** The few commands that Splitbrain itself sends to Redis. */

export const command = (...words: string[]): Buffer =>
  Buffer.from(`*${words.length}\r\n${words.map((one) => `$${Buffer.byteLength(one)}\r\n${one}\r\n`).join("")}`);
