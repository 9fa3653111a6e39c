import { bytesOf as decode, type Payload } from "../../tcp/payload.ts";
import { Buffer } from "./library/buffer.ts";

export { payloadOf, type Payload } from "../../tcp/payload.ts";

export const bytesOf = (payload: Payload): Buffer => decode(payload, Buffer);
