/** What the cache records about an unpacked image, and the settings in its configuration. */
import type { HealthCheck } from "../../scenario/services/config.ts";
import { healthCommand } from "../../scenario/services/container.ts";
import { signalNumber } from "../../scenario/services/image-names.ts";

/** A file whose owner is not root, or whose mode differs from that of the unpacked file. */
export interface Entry {
  readonly path: string;
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

/** `image.json`, beside the folder `root`. */
export interface Description {
  readonly digest: string;
  /** As the image has it, and so not to be trusted. */
  readonly configuration: { readonly [key: string]: unknown };
  readonly entries: readonly Entry[];
  readonly bytes: number;
  /** A hash of the names and sizes of its files. Earlier versions did not record it. */
  readonly listing?: string;
}

/** Unless `isRefused`, the problem is the machine's, such as a full disk. */
export type Unpacked = { readonly digest: string } | { readonly problem: string; readonly isRefused: boolean };

export interface ImageSettings {
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly env: { readonly [name: string]: string };
  readonly user: string;
  readonly workdir: string;
  readonly stopSignal: number | undefined;
  readonly volumes: readonly string[];
  readonly exposesPort: boolean;
  readonly healthcheck: HealthCheck | undefined;
}

const fieldsOf = (value: unknown): { readonly [key: string]: unknown } => Object(value);
/** A C string would end at a NUL, and what follows would be taken for another argument. */
const textOf = (value: unknown): string => (typeof value === "string" ? (value.split("\0")[0] as string) : "");
const textsOf = (value: unknown): string[] => [value ?? []].flat().map(textOf);
const amountOf = (value: unknown): number | undefined =>
  Number.isSafeInteger(value) && (value as number) > 0 ? (value as number) : undefined;

function healthCheckOf(value: unknown): HealthCheck | undefined {
  const { Test, Interval, Timeout, Retries, StartPeriod, StartInterval } = fieldsOf(value);
  const test = healthCommand(textsOf(Test));
  if (test === false || test.length === 0) return undefined;
  return {
    test,
    interval: amountOf(Interval),
    timeout: amountOf(Timeout),
    retries: amountOf(Retries),
    startPeriod: amountOf(StartPeriod),
    startInterval: amountOf(StartInterval),
  };
}

/** The keys are those of the OCI image specification, and Docker's `Healthcheck`. */
export function settingsOf({ configuration }: Description): ImageSettings {
  const config = fieldsOf(configuration["config"]);
  const variables = textsOf(config["Env"]).filter((assignment) => assignment.indexOf("=") > 0);
  return {
    entrypoint: textsOf(config["Entrypoint"]),
    command: textsOf(config["Cmd"]),
    env: Object.fromEntries(variables.map((assignment) => assignment.split(/=(.*)/s, 2))),
    user: textOf(config["User"]),
    workdir: textOf(config["WorkingDir"]),
    stopSignal: signalNumber(textOf(config["StopSignal"])),
    volumes: Object.keys(fieldsOf(config["Volumes"])).map(textOf),
    exposesPort: Object.keys(fieldsOf(config["ExposedPorts"])).some((port) => !port.endsWith("/udp")),
    healthcheck: healthCheckOf(config["Healthcheck"]),
  };
}
