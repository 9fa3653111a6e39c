/** `node:http` and `node:https`: HTTP/1.1 over the simulated TCP. */
import { callable } from "../callable.ts";
import { secured } from "../network/tls.ts";
import { onReset } from "../reset.ts";
import { Agent, SecureAgent } from "./agent.ts";
import { ClientRequest, defaults, optionsOf } from "./client.ts";
import { IncomingMessage, MAX_HEADER_BYTES, METHODS } from "./incoming.ts";
import { OutgoingMessage, validateHeaderName, validateHeaderValue } from "./outgoing.ts";
import { Server, ServerResponse } from "./server.ts";
import { STATUS_CODES } from "./status.ts";

function moduleOf(AgentKind: typeof Agent, ServerKind: typeof Server) {
  let agent: Agent | undefined;
  onReset(() => (agent = undefined));
  const request = (...parameters: unknown[]): ClientRequest =>
    new ClientRequest({ ...optionsOf(parameters), _defaultAgent: module.globalAgent }, parameters.at(-1));
  const module = {
    Agent: callable(AgentKind),
    Server: callable(ServerKind),
    createServer: (...parameters: ConstructorParameters<typeof Server>) => new ServerKind(...parameters),
    request,
    get: (...parameters: unknown[]) => request(...parameters).end(),
    get globalAgent(): Agent {
      return (agent ??= new AgentKind({ keepAlive: true, timeout: 5_000 }));
    },
    set globalAgent(other) {
      agent = other;
    },
  };
  return module;
}

export const https = moduleOf(SecureAgent, secured(Server));

export const http = Object.assign(moduleOf(Agent, Server), {
  METHODS,
  STATUS_CODES,
  ClientRequest: callable(ClientRequest),
  IncomingMessage: callable(IncomingMessage),
  OutgoingMessage: callable(OutgoingMessage),
  ServerResponse: callable(ServerResponse),
  maxHeaderSize: MAX_HEADER_BYTES,
  validateHeaderName,
  validateHeaderValue,
  // Parsers are not pooled.
  setMaxIdleHTTPParsers() {},
});

defaults.agent = () => http.globalAgent;
