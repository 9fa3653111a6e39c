/** Which texts count as secrets, and the encodings in which they are found. */
import { inspect } from "node:util";
import { expect, test } from "vitest";
import { Secrets } from "../../sim/app/secrets/secrets.ts";
import { rewriteStream } from "../../sim/app/secrets/streams.ts";
import { maskedTrace } from "../../sim/app/secrets/trace.ts";
import { concatBytes } from "../../sim/data/bytes.ts";
import { composed } from "../../sim/services/compose/services.ts";
import { shortenAmong, shortenMiddle } from "../../sim/text/shorten.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { TraceEncoder } from "../../sim/trace/encode.ts";
import { TraceEvent } from "../../sim/trace/event.ts";
import { fingerprintsOf } from "../../sim/trace/fingerprints.ts";
import { HeaderReader } from "../../sim/wire/grpc/hpack.ts";
import { folders } from "../guests/async/support.ts";

const create = folders();
const fromHex = (hex: string): string => Buffer.from(hex, "hex").toString("latin1");

test.each([
  ["Authorization: Bearer made-up-1", "Authorization: Bearer *********"],
  ["Cookie: a=1; id=made-up-2", "Cookie: a=1; id=*********"],
  ["set-cookie: id=made-up-3; Path=/checkout", "set-cookie: id=*********; Path=/checkout"],
  [`{"x-api-key":"made-up-4"} made-up-4`, `{"x-api-key":"*********"} *********`],
  [`authorization: Basic ${btoa("me:made-up-5")}\nmade-up-5`, "authorization: Basic ****************\n*********"],
  ["Authorization: Bearer 1234567", "Authorization: Bearer 1234567"],
  ["Idempotency-Key: order-12345", "Idempotency-Key: order-12345"],
])("%j is shown as %j", (text, shown) => {
  expect(new Secrets([]).maskData(text)).toBe(shown);
});

test.each([
  ["a query", "postgresql://db/shop?user=app&password=made-up-7a"],
  ["a URL whose user has an @", "smtp://mailer@example.com:made-up-7a@mail:587"],
  ["a URL with a lone token", "https://made-up-7a@git/repo"],
  ["Go's MySQL form", "app:made-up-7a@tcp(db:3306)/shop"],
  ["a URL that escapes it", "redis://:made%2Dup%2D7a@cache"],
])("the password in %s is masked by itself", (_, value) => {
  expect(new Secrets([], [value]).mask("login made-up-7a failed")).toBe("login ********** failed");
});

test.each([
  ["PHP's json_encode", String.raw`made\/up&key=1`],
  ["Go's json.Marshal", String.raw`made/up\u0026key=1`],
  ["Python's quote", "made/up%26key%3D1"],
  ["a URL inside JSON", String.raw`made\/up%26key%3d1`],
])("a value is masked as %s writes it", (_, escaped) => {
  expect(new Secrets([], ["made/up&key=1"]).mask(`<${escaped}>`)).toBe(`<${"*".repeat(escaped.length)}>`);
});

test.each([
  ["hex", (value: string) => Buffer.from(value).toString("hex"), /^\*+$/],
  ["a Buffer", (value: string) => inspect(Buffer.from(value)), /^<Buffer \*+>$/],
  ["a truncated Buffer", (value: string) => inspect(Buffer.from(" ".repeat(40) + value)), /20 \*+\.\.\. \d+ more/],
  ["JSON inside a URL", (value: string) => encodeURIComponent(JSON.stringify(value)), /^%22\*+%22$/],
  ["a form inside JSON", (value: string) => JSON.stringify(`${new URLSearchParams({ k: value })}`), /^"k=\*+"$/],
])("a value with escapes of its own is masked in %s", (_, encode, shown) => {
  const value = String.raw`made%40up"\d+é &amp;x`;
  expect(new Secrets([], [value]).mask(encode(value))).toMatch(shown);
});

test("overlapping and truncated values are masked, and our own tags are not", () => {
  const secrets = new Secrets([], ["abcdefghij", "ghijklmnop", "postgres"]);
  expect(secrets.mask("<abcdefghijklmnop> 'abcdefgh…' abcdefgh")).toBe("<****************> '********…' abcdefgh");
  expect(secrets.maskData({ protocol: "postgres", user: "postgres" })).toEqual({
    protocol: "postgres",
    user: "********",
  });
});

test("a value that is truncated without an ellipsis is masked, and a text that only starts alike is not", () => {
  const { mask } = new Secrets([], ["made-up-0123456789/abcdef", "http://localhost:3000"]);
  expect(mask("printed `made-up-0123456789/a`")).toBe("printed `********************`");
  expect(mask("?key=made-up-0123456789%2")).toBe("?key=******************%2");
  expect(mask("http://localhost:5005 made-up")).toBe("http://localhost:5005 made-up");
});

test("so is a value whose front is cut off, as in the tail of a program's output", () => {
  const { mask } = new Secrets([], ["made-up-0123456789/abcdef", "http://localhost:3000"]);
  expect(mask("p-0123456789/abcdef was refused")).toBe("******************* was refused");
  expect(mask("printed `0123456789/abcdef`")).toBe("printed `*****************`");
  expect(mask("ws://localhost:3000 /abcdef")).toBe("ws://localhost:3000 /abcdef");
});

test("every piece of eight or more characters is masked, wherever it starts and whatever surrounds it", () => {
  const secret = "made7UpKey2Vw9Lp4Rt6Y";
  const { mask } = new Secrets([], [secret]);
  for (let from = 0; from < secret.length; from += 1) {
    for (let until = from + 1; until <= secret.length; until += 1) {
      const piece = secret.slice(from, until);
      expect(mask(`0${piece}0`)).toBe(`0${piece.length < 8 ? piece : "*".repeat(piece.length)}0`);
    }
  }
});

test.each([
  ["a word", "warehousing", "warehousing"],
  ["a word with more of the secret", "warehousing-7", "*************"],
  ["the scenario's text", "Tenant_0042", "Tenant_0042"],
  ["what only the description quotes", "Q9x8Z7c6", "********"],
  ["a scheme", "postgres://other", "postgres://other"],
  ["a host and port", "at db-1.example:5432/", "at db-1.example:5432/"],
  ["a short password beside them", "pp:pW1@db-1.ex", "******@db-1.ex"],
])("the pieces that stay: %s", (_, text, shown) => {
  const values = ["warehousing-7-Tenant_0042-Q9x8Z7c6-end", "postgres://app:pW1@db-1.example:5432/shop"];
  const secrets = new Secrets([], values).addScenario("description: got Q9x8Z7c6\nenv: { T: Tenant_0042 }\n");
  expect(secrets.mask(text)).toBe(shown);
});

test("a value is masked where a shortened text resumes inside it", () => {
  const token = "made-up-ABCDEFGHIJKLMNOPQRSTUVWXYZ-abcdefghijklmnopqrstuvwxyz";
  const { mask } = new Secrets([], [token]);
  const request = (id: number): string => `GET /orders?key=${token}&id=${id}`;
  expect(mask(shortenAmong(request(1), [request(2)], 70))).toMatch(/^GET \/orders\?key=\*+…\*+&id=1$/);
  expect(mask(shortenMiddle(request(1), 30, 20))).toMatch(/^GET \/orders\?key=\*+ … \*+&id=1$/);
});

test("a WebSocket client's frame is masked under its key", () => {
  const head = "GET / HTTP/1.1\r\nSec-WebSocket-Key: x\r\n\r\n\u0081\u0089\u0001\u0001\u0001\u0001";
  // With a key of ones, "bbbbbbbb!" is sent as "cccccccc ", and an asterisk as a plus sign.
  expect(rewriteStream(`${head}cccccccc `, new Secrets([], ["bbbbbbbb"]).mask)).toBe(`${head}++++++++ `);
});

test("an HTTP/2 header is masked in its Huffman code", () => {
  // `authorization` by its static index, and the code of "0000000000000000": five zero bits for each digit.
  const block = fromHex(`83578a${"00".repeat(10)}`);
  const start = `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${fromHex("00000d010400000001")}`;
  const secrets = new Secrets([]);
  rewriteStream(start + block, secrets.learn);
  const masked = rewriteStream(start + block, secrets.mask).slice(start.length);
  expect([...new HeaderReader().read(block).values()]).toEqual(["POST", "0".repeat(16)]);
  expect([...new HeaderReader().read(masked).values()]).toEqual(["POST", "*".repeat(10)]);
});

test("a value that spans two segments is masked, also in a retransmission", () => {
  const pieces: Uint8Array[] = [];
  const names = { program: "", protocol: "services", scenario: "s", source: "{}", nodes: ["a", "b"], clients: [] };
  const header = { ...names, version: 1, seed: 1, durationNs: 1, kinds: [], secrets: fingerprintsOf(["made-up-6"]) };
  const encoder = new TraceEncoder(header, (bytes) => pieces.push(bytes));
  for (const [id, seq] of [0, 1, 0].entries()) {
    const data = { port: 80, fromPort: 5000, id: 1, seq, text: ["key=made", "-up-6;"][seq] };
    encoder.event(Object.assign(new TraceEvent(), { id, kind: "send", node: 0, peer: 1, message: id, data }));
  }
  encoder.finish(null, true);

  const sent: unknown[] = [];
  readTrace(maskedTrace(readTrace(concatBytes(pieces)))!).forEach({ event: ({ data }) => sent.push(data) });
  expect(sent).toMatchObject([{ text: "key=****" }, { text: "*****;" }, { text: "key=****" }]);
});

test("Compose's .env, env_file and secrets are secret, and its environment is not", () => {
  const folder = create({
    ".env": "KEY=made-up-7",
    "api.env": "TOKEN=made-up-8",
    "password.txt": "made-up-9",
    "compose.yaml": `services:
  api: { image: api, env_file: api.env, environment: { MODE: production }, secrets: [password] }
secrets: { password: { file: ./password.txt } }`,
  });
  const { secrets } = composed({ files: ["compose.yaml"] }, folder);
  expect(secrets).toEqual(expect.arrayContaining(["made-up-7", "made-up-8", "made-up-9"]));
  expect(secrets).not.toContain("production");
});
