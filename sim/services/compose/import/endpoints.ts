/**
 * Guesses where the generated first test can call a service: a port, and a path if it speaks HTTP. The sources, in
 * order, are the URL in its health check, the usual port of a database or broker, and its declared ports.
 */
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

/** Whether it runs the server of a database's or broker's image. Another command may be a client, such as psql. */
export function isStockServer(container: Container): boolean {
  const [program] = [...container.entrypoint, ...container.command];
  // The image starts its server if the command is absent, is only options, or names the server.
  const serves =
    program === undefined || /^-|(^|\/)(postgres|\w+-server|(mysql|mariadb|mongo|memcache)d)$/.test(program);
  return serves && SERVER_PORTS.some(([image]) => image.test(imageName(container)));
}

/** Undefined if it has no port to call. `containers` has all of the project's containers. */
export function endpointOf(container: Container, containers: readonly Container[]): Endpoint | undefined {
  const { fields } = container.service;
  const healthCommand = listOf(fieldsOf(fields["healthcheck"])["test"]).join(" ");
  // As in `curl -f http://localhost:8080/health`. An https URL does not match.
  const [localAddress, port = "80", path = "/"] =
    /(?<!https:\/\/)\b(?:localhost|127\.0\.0\.1)(?::(\d+)|(?=\/))(\/[\w./-]*)?/.exec(healthCommand) ?? [];
  if (localAddress !== undefined && /\b(curl|wget|http)\b/.test(healthCommand)) return { port, path, isChecked: true };

  const serverPort = SERVER_PORTS.find(([image]) => image.test(imageName(container)))?.[1];
  // The container's port of each entry: 80 in `8080:80`, `80/tcp` or `{ target: 80 }`.
  const declaredPorts = [
    ...listOf(fields["ports"]),
    ...listOf(fields["expose"]),
    ...exposedPorts(container, containers),
  ]
    .filter((entry) => fieldsOf(entry)["protocol"] !== "udp")
    .flatMap((entry) => /(?:^|:)(\d+)(?:\/tcp)?$/.exec(textOf(entry) ?? String(fieldsOf(entry)["target"]))?.[1] ?? [])
    .filter((candidate) => !DEBUGGER_PORTS.has(candidate));
  if (serverPort !== undefined) {
    // With a custom command it may be a client, such as psql, or listen elsewhere.
    const isUsual = declaredPorts.includes(serverPort) || [...container.entrypoint, ...container.command].length === 0;
    return isUsual ? { port: serverPort, path: undefined } : undefined;
  }

  const chosenPort = declaredPorts.find((candidate) => HTTP_PORTS.has(candidate)) ?? declaredPorts[0];
  if (chosenPort === undefined) return undefined;
  const runsProjectCode = container.context !== undefined || container.mounts.length > 0;
  const speaksHttp = HTTP_PORTS.has(chosenPort) || (runsProjectCode && !OTHER_PROTOCOLS.has(chosenPort));
  return { port: chosenPort, path: speaksHttp ? "/" : undefined };
}

/**
 * The ports of the Dockerfile's EXPOSE. A worker often shares a web server's Dockerfile and does not listen, so a
 * service that shares one and has its own command keeps only the ports that its command mentions.
 */
function exposedPorts(container: Container, containers: readonly Container[]): readonly string[] {
  const { context, image, service, entrypoint, command } = container;
  const isShared = containers.some((other) => other !== container && other.context === context);
  const hasOwnCommand = [service.fields["command"], service.fields["entrypoint"]].some(Array.isArray);
  if (!isShared || !hasOwnCommand) return image.ports;
  // In `wait-for web:8000`, the port is another service's.
  const line = [...entrypoint, ...command].join(" ").replace(/[A-Za-z][\w-]*:\d+/g, "");
  return image.ports.filter((port) => line.includes(port.replace(/\/tcp$/, "")));
}
