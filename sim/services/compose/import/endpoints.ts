/** Where a first test can call each service. */
import { fieldsOf, listOf, textOf } from "../values.ts";
import { imageName, type Container } from "./container.node.ts";

export interface Endpoint {
  readonly port: string;
  /** Undefined if it may not speak HTTP. The test then only connects. */
  readonly path: string | undefined;
  /** The service's health check calls it. */
  readonly isChecked?: true;
}

const DEBUGGER_PORTS = new Set(["9229", "9230", "5678", "5005", "5858", "2345"]);
/** TLS, PHP-FPM, gRPC, SSH, mail and DNS. */
const OTHER_PROTOCOLS = new Set(["443", "8443", "9000", "50051", "22", "25", "53"]);
const HTTP_PORTS = new Set(["80", "3000", "5000", "8000", "8080"]);

const SERVER_PORTS: readonly (readonly [image: RegExp, port: string])[] = [
  [/^(postgres|postgresql|postgis|pgvector|timescaledb(-ha)?)$/, "5432"],
  [/^(redis|valkey|redismod|redis-stack(-server)?)$/, "6379"],
  [/^(mysql|mariadb|percona)$/, "3306"],
  [/^(mongo|mongodb)$/, "27017"],
  [/^rabbitmq$/, "5672"],
  [/^nats$/, "4222"],
  [/^memcached$/, "11211"],
  [/^zookeeper$/, "2181"],
];

/** A database or broker. With a command of its own it may be a client, such as psql. */
export function isStockServer(container: Container): boolean {
  const [program] = [...container.entrypoint, ...container.command];
  const serves =
    program === undefined || /^-|(^|\/)(postgres|\w+-server|(mysql|mariadb|mongo|memcache)d)$/.test(program);
  return serves && SERVER_PORTS.some(([image]) => image.test(imageName(container)));
}

/** The URL of its health check, or else its first port. `containers` has all of the project's containers. */
export function endpointOf(container: Container, containers: readonly Container[]): Endpoint | undefined {
  const { fields } = container.service;
  const check = listOf(fieldsOf(fields["healthcheck"])["test"]).join(" ");
  const [localAddress, port = "80", path = "/"] =
    /(?<!https:\/\/)\b(?:localhost|127\.0\.0\.1)(?::(\d+)|(?=\/))(\/[\w./-]*)?/.exec(check) ?? [];
  if (localAddress !== undefined && /\b(curl|wget|http)\b/.test(check)) return { port, path, isChecked: true };

  const serverPort = SERVER_PORTS.find(([image]) => image.test(imageName(container)))?.[1];
  const declaredPorts = [
    ...listOf(fields["ports"]),
    ...listOf(fields["expose"]),
    ...exposedPorts(container, containers),
  ]
    .filter((entry) => fieldsOf(entry)["protocol"] !== "udp")
    .flatMap((entry) => /(?:^|:)(\d+)(?:\/tcp)?$/.exec(textOf(entry) ?? String(fieldsOf(entry)["target"]))?.[1] ?? [])
    .filter((candidate) => !DEBUGGER_PORTS.has(candidate));
  if (serverPort !== undefined) {
    // With a command of its own it may be a client, such as psql, or listen elsewhere.
    const isUsual = declaredPorts.includes(serverPort) || [...container.entrypoint, ...container.command].length === 0;
    return isUsual ? { port: serverPort, path: undefined } : undefined;
  }

  const found = declaredPorts.find((candidate) => HTTP_PORTS.has(candidate)) ?? declaredPorts[0];
  if (found === undefined) return undefined;
  const runsProjectCode = container.context !== undefined || container.mounts.length > 0;
  const speaksHttp = HTTP_PORTS.has(found) || (runsProjectCode && !OTHER_PROTOCOLS.has(found));
  return { port: found, path: speaksHttp ? "/" : undefined };
}

/** A worker often shares the Dockerfile of a web server, and has another command that does not listen. */
function exposedPorts(container: Container, containers: readonly Container[]): readonly string[] {
  const { context, image, service, entrypoint, command } = container;
  const isShared = containers.some((other) => other !== container && other.context === context);
  const hasOwnCommand = [service.fields["command"], service.fields["entrypoint"]].some(Array.isArray);
  if (!isShared || !hasOwnCommand) return image.ports;
  // In `wait-for web:8000`, the port is another service's.
  const line = [...entrypoint, ...command].join(" ").replace(/[A-Za-z][\w-]*:\d+/g, "");
  return image.ports.filter((port) => line.includes(port.replace(/\/tcp$/, "")));
}
