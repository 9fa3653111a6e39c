/** How a protocol uses TCP. Each connection delivers its messages in order. */

/** `tcp-on-loss` is `tcp`, except that a partition drops messages. */
export const TRANSPORTS = ["datagram", "tcp", "tcp-on-loss"] as const;
export type NetworkTransport = (typeof TRANSPORTS)[number];

/** The connection that carries a message. Times are nanoseconds. */
export interface TcpRoute {
  /** Two endpoints have one connection for each name. Its first message decides its other settings. */
  readonly name?: string;
  /** The message takes an idle connection from a pool, so it never waits behind another. */
  readonly isPooled?: boolean;
  /** Each direction has its own socket, so data carries no acknowledgements. */
  readonly isOneWay?: boolean;
  /** The message opens a new connection, which replaces the one with this name. */
  readonly opens?: boolean;
  /** The connection closes, and loses its messages, after so long without progress. Default: Linux's 925 s. */
  readonly giveUpAfter?: number;
  /** The limit for a handshake. Default: `giveUpAfter`, and at most Linux's 127 s. */
  readonly connectTimeout?: number;
}

/** A route that also says what enforces its `giveUpAfter`. */
export interface TimedTcpRoute extends TcpRoute {
  /** The kernel enforces `giveUpAfter`, as with TCP_USER_TIMEOUT, so a client also notices a crashed machine. */
  readonly isUserTimeout?: boolean;
  /** The application enforces it, and reconnects once a message is that late. Later ones can overtake that one. */
  readonly isRequestTimeout?: boolean;
}

export interface TcpUse<Options = any> {
  /** The default of `network.transport`. */
  readonly transport?: NetworkTransport;
  /** Without it, two endpoints share one connection. A plain client's message has only a type: its operation, or `reply`. */
  route?(
    this: void,
    message: { readonly type: string; readonly [field: string]: any },
    link: { readonly isOfClient: boolean; readonly options: Options },
  ): TimedTcpRoute | undefined;
}

const FIELDS = [
  "name",
  "isPooled",
  "isOneWay",
  "opens",
  "giveUpAfter",
  "isUserTimeout",
  "isRequestTimeout",
  "connectTimeout",
];

export function checkedRoute(route: TimedTcpRoute): TimedTcpRoute {
  for (const field in route) {
    if (!FIELDS.includes(field)) throw new TypeError(`a route has no field \`${field}\`, only ${FIELDS.join(", ")}`);
  }
  for (const time of [route.giveUpAfter ?? 0, route.connectTimeout ?? 0]) {
    if (!(time >= 0)) throw new TypeError(`a route's times are nanoseconds, such as seconds(5), not ${time}`);
  }
  return route;
}
