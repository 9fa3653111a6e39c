/** `node:tls`, without encryption, certificates or a handshake: a TLS connection is a TCP connection. */
import { callable } from "../callable.ts";
import { refusing, withRefused } from "../host.ts";
import { nextTick } from "../scheduling/timers.ts";
import { optionsOf, Server as NetServer, Socket } from "./net.ts";

type Callback = (...parameters: any[]) => void;

export class TLSSocket extends Socket {
  readonly encrypted = true;
  readonly authorized = true;
  readonly authorizationError = null;
  /** No protocol is negotiated, so clients speak HTTP/1.1. */
  readonly alpnProtocol = false;
  readonly servername: string | false;

  constructor(socket?: Socket, options: any = {}) {
    super(options);
    this.servername = options.servername ?? false;
    if (socket !== undefined && !(socket instanceof Socket)) {
      // The package `got` loads http2-wrapper, which creates such a socket only to reach this class.
      const refused = refusing("TLS over a stream that is not a socket");
      Object.assign(this, { _handle: { _parentWrap: { constructor: refused } }, _write: refused });
      return;
    }
    if (socket !== undefined) this.takeOver(socket);
    const onConnected = (): void => {
      this.emit("secure");
      if (!options.isServer) this.emit("secureConnect");
    };
    if (socket === undefined || this.connecting) this.on("connect", () => nextTick(onConnected));
    else nextTick(onConnected);
  }

  getProtocol(): string {
    return "TLSv1.3";
  }

  getCipher(): object {
    return { name: "TLS_AES_256_GCM_SHA384", standardName: "TLS_AES_256_GCM_SHA384", version: "TLSv1.3" };
  }

  /** As for a peer that sent none. */
  getPeerCertificate(): object {
    return {};
  }

  getSession(): undefined {}

  isSessionReused(): boolean {
    return false;
  }
}

withRefused(
  TLSSocket.prototype,
  "tls.TLSSocket",
  `disableRenegotiation enableTrace exportKeyingMaterial getCertificate getEphemeralKeyInfo getFinished getPeerFinished
  getPeerX509Certificate getSharedSigalgs getTLSTicket getX509Certificate renegotiate setMaxSendFragment`,
);

/** Makes a server class hand out TLS sockets. */
export function secured<Kind extends new (...parameters: any[]) => NetServer>(Base: Kind): Kind {
  return class Server extends Base {
    protected override createSocket(options: object): Socket {
      const socket = new TLSSocket(undefined, options);
      this.once("connection", () => this.emit("secureConnection", socket));
      return socket;
    }

    setSecureContext(): void {}

    addContext(): void {}
  };
}

class Server extends secured(NetServer) {
  constructor(options?: any, onConnection?: Callback) {
    super(typeof options === "function" ? {} : options);
    const listener = typeof options === "function" ? options : onConnection;
    if (listener !== undefined) this.on("secureConnection", listener);
  }
}

export function connect(...parameters: any[]): TLSSocket {
  // Options may also follow a port and a host, where `optionsOf` does not look.
  const extra = parameters.findLast((parameter) => typeof parameter === "object");
  const [address, callback] = optionsOf(parameters);
  const options = { ...extra, ...address, host: address.host ?? extra?.host };
  const socket = new TLSSocket(options.socket, options);
  if (callback !== undefined) socket.once("secureConnect", callback);
  if (options.timeout) socket.setTimeout(options.timeout);
  return options.socket === undefined ? socket.connect(options) : socket;
}

class SecureContext {
  readonly context = {};
}

export const tls = {
  TLSSocket,
  SecureContext,
  Server: callable(Server),
  connect,
  createServer: (options?: unknown, onConnection?: Callback) => new Server(options, onConnection),
  createSecureContext: () => new SecureContext(),
  checkServerIdentity: () => undefined,
  rootCertificates: [],
  DEFAULT_MIN_VERSION: "TLSv1.2",
  DEFAULT_MAX_VERSION: "TLSv1.3",
};
