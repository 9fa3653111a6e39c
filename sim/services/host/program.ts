/**
 * The service kind `run`: an unchanged Node.js program in a simulated context. The program is bundled once, and each
 * boot runs it in a new `Guest`, which is that context with its event loop. No real process or shell is involved.
 */
import type { Crash } from "../../guests/common/guest.ts";
import type { AnyMessage, LogLevel, Value } from "../../protocol.ts";
import type { Orchestrator, Packet } from "../../runtime/process.ts";
import { Guest, type Program } from "../../guests/async/guest.ts";
import { builtin } from "../../platform/machine.ts";
import type { ServiceBoot, ServiceReport } from "../../guests/async/service-bridge.ts";
import { ErrorWatch } from "../../guests/programs/tracebacks/watch.ts";
import { instanceVariables } from "../../guests/common/instance-variables.ts";
import { addressFor } from "../../guests/tcp/addresses.ts";
import type { Variables } from "./env-file.ts";
import { factsOf } from "./code-facts.ts";
import type { Instance, ServiceKind, ServiceProcess } from "../../guests/contract/kind.ts";
import { noteFindings } from "./findings.ts";
import type { Workspace } from "./workspace.ts";

export const program: ServiceKind<Workspace> = {
  open(service, workspace) {
    const env = { ...workspace.readEnv(service.envFile), ...service.env };
    const { bundle } = workspace.program(service.spec as string, service.files);
    // The fingerprint changes with anything that would invalidate the cached result of a job.
    const fingerprint = (): string =>
      JSON.stringify([bundle.text, env, service.files.map((path) => fileMetadataOf(workspace.resolve(path)))]);

    const start = (instance: Instance): ServiceProcess => {
      const { self, nodes, machine } = instance.ctx;
      // A `deploy` fault may have replaced the service's entry file.
      const entry = machine.orchestrator?.deployedOn(self) ?? (service.spec as string);
      const code = workspace.program(entry, service.files);
      const instanceEnv = instanceVariables(
        service,
        self,
        nodes,
        addressFor(self, nodes, machine.orchestrator?.movesOf(self)),
      );
      const argv = [mainPath(code), ...service.args.map((word) => expandVariables(word, instanceEnv))];
      const boot = { argv, env: { ...instanceEnv, ...env }, isTest: false, epochMs: instance.run.epochMs };
      return new SimulatedNodeProcess(code, instance, boot);
    };
    return { start, fingerprint };
  },
};

/** Replaces `$NAME` and `${NAME}` in an argument, because no shell does. Unknown variables are left as they are. */
const expandVariables = (word: string, variables: Partial<Variables>): string =>
  word.replace(/\$(?:(\w+)|\{(\w+)\})/g, (reference, bare?: string, braced = "") => {
    const name = bare ?? braced;
    return Object.hasOwn(variables, name) ? (variables[name] as string) : reference;
  });

/** The names, sizes and times of a file, or of everything in a folder. */
function fileMetadataOf(path: string): unknown {
  const { readdirSync, statSync } = builtin("fs");
  const status = statSync(path);
  return status.isDirectory()
    ? readdirSync(path).map((name) => [name, fileMetadataOf(`${path}/${name}`)])
    : [status.size, status.mtimeMs];
}

const mainPaths = new WeakMap<Program, string>();

/** The entry file on the simulated disk. As in Node.js, symbolic links are resolved. */
function mainPath(code: Program): string {
  const { existsSync, realpathSync } = builtin("fs");
  const { path } = code.bundle;
  if (!mainPaths.has(code)) {
    mainPaths.set(code, code.sources.layout.pathOf(existsSync(path) ? realpathSync(path) : path));
  }
  return mainPaths.get(code) as string;
}

class SimulatedNodeProcess implements ServiceProcess {
  readonly #program: Program;
  readonly #guest: Guest;
  readonly #node: string;
  readonly #errors: ErrorWatch;
  readonly #orchestrator: Orchestrator;

  constructor(code: Program, { ctx, state, run }: Instance, service: ServiceBoot) {
    this.#program = code;
    this.#node = ctx.self;
    this.#orchestrator = ctx.machine.orchestrator as Orchestrator;
    this.#errors = new ErrorWatch(ctx, true);

    const guestHooks = {
      log: (level: LogLevel, text: string) => {
        ctx.log(level, text);
        // A log line may report the instance's state, or start a fault that waits for it.
        for (const line of text.split("\n")) {
          run.states?.onLine(line, ctx);
          run.steps?.onStep(this.#node, "logged", line);
        }
        // A stack trace has several lines. In a JSON log, their breaks are escaped.
        if (text.includes("\n") || text.includes("\\n")) this.#errors.onText(text);
      },
      hasNode: (name: string) => run.hasMachine(name),
      resolveService: (name: string) => run.resolve(name).join(" "),
      report: (json: string) => this.#onReport(JSON.parse(json) as ServiceReport),
    };

    this.#guest = new Guest(code, ctx, state, { name: undefined, isProbe: false, service }, guestHooks);
    this.#guest.maySend = (to, segment) => run.requests.onSend(this.#node, to, segment);
  }

  get crash(): Crash | undefined {
    return this.#guest.crash;
  }

  get isListening(): boolean {
    return this.#guest.entries.service.isListening();
  }

  get mayListen(): boolean {
    return factsOf(this.#program).listens;
  }

  boot(): void {
    this.#guest.boot();
  }

  onMessage(message: AnyMessage, from: string): void {
    this.#guest.onMessage(message, from);
  }

  onTimer(): void {
    this.#guest.onTimer();
  }

  onSynced(token: Value): void {
    this.#guest.onSynced(token as number);
  }

  terminate(): void {
    this.#guest.terminate();
  }

  close(): readonly Packet[] {
    if (this.crash !== undefined) this.#errors.onCrash(this.crash);
    // A process that exited because its event loop was empty may have been waiting for a promise that never settles.
    const isStuck = this.crash?.isIdle === true && !this.#guest.isTerminating;
    noteFindings(this.#guest, this.#node, this.#orchestrator, isStuck ? 0 : Infinity);
    return this.#guest.sockets.close();
  }

  onRunEnd(): void {
    noteFindings(this.#guest, this.#node, this.#orchestrator);
  }

  #onReport(report: ServiceReport): void {
    if (report.type === "violated") {
      this.#orchestrator.note({ type: "failed", stage: "always", node: this.#node, ...report.error });
    }
  }
}
