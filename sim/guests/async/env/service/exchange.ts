/** Sends one request of a template, on a new connection. The host decides what the reply means. */
import type { NetworkRequest } from "../../../../scenario/services/request-template.ts";
import type { TestOutcome } from "../../service-bridge.ts";
import { loadModule } from "../modules.ts";

type Reply = NonNullable<TestOutcome["reply"]>;

/** No request has been sent if connecting fails like this. */
const UNREACHABLE = ["ECONNREFUSED", "ENOTFOUND"];

async function overHttp(request: NetworkRequest & { type: "http" }, signal: AbortSignal): Promise<Reply> {
  const { url, method, body = null } = request;
  // An idle connection would block a server that has one thread.
  const headers = { connection: "close", ...request.headers };
  const response = await fetch(url, { method, headers, body, signal, redirect: "manual" });
  const location = response.headers.get("location") ?? undefined;
  return { status: response.status, text: await response.text(), location };
}

/** The reply is complete once it ends with a line break, or the server has closed the connection. */
function overTcp({ address, line }: NetworkRequest & { type: "tcp" }, signal: AbortSignal): Promise<Reply> {
  const [host = "", port] = address.split(":");
  const socket = loadModule("net").connect(Number(port), host);
  let text = "";
  return new Promise<Reply>((resolve, reject) => {
    signal.addEventListener("abort", () => reject(signal.reason));
    socket.setEncoding("utf8").on("error", reject);
    socket.on("data", (chunk: string) => (text += chunk).endsWith("\n") && resolve({ text }));
    socket.on("end", () => (text === "" ? reject(new Error("closed without a reply")) : resolve({ text })));
    socket.write(line);
  }).finally(() => socket.destroy());
}

export async function exchange(request: NetworkRequest & { readonly timeoutMs: number }): Promise<TestOutcome> {
  const signal = AbortSignal.timeout(request.timeoutMs);
  try {
    return { reply: await (request.type === "http" ? overHttp(request, signal) : overTcp(request, signal)) };
  } catch (error) {
    const { code = "", message } = Object(Object(error).cause ?? error) as { code?: string; message: string };
    if (UNREACHABLE.includes(code)) return { refusal: message };
    return { error: { kind: "other", message: signal.aborted ? "no reply in time" : message, stack: "" } };
  }
}
