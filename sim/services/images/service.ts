/** A service with `image` or `build`. */
import { getOrAdd } from "../../data/maps.ts";
import { withMachine } from "../../platform/guard.ts";
import { TEST_MACHINE, type Container, type ServiceConfig } from "../../scenario/services/config.ts";
import { machineVariables } from "../../guests/programs/command.ts";
import { ProgramError } from "../../guests/programs/errors.ts";
import { healthPlan } from "../../guests/programs/health.ts";
import { hostOf, locate, requirePermission } from "../../guests/programs/host.ts";
import { ProgramProcess } from "../../guests/programs/process.ts";
import type { Image } from "../../guests/programs/sandbox.ts";
import type { Instance, OpenService, ProjectFolder, ServiceKind } from "../../guests/contract/kind.ts";
import { cachedImage, isCached, type CachedImage } from "./cache.ts";
import { findImage, labelOf, ONLY_LOCAL, type ImageSource } from "./find.ts";
import { afterFirstBoot } from "./first-boot.ts";
import { Release } from "./launch.ts";

/** A queue's worker gets the digest from the hunt, and must find the same image on its own machine. */
export function imageFor(source: ImageSource, workspace: ProjectFolder): CachedImage {
  const digest = workspace.digestOf(source);
  if (!isCached(digest)) findImage(source, workspace.folder, ONLY_LOCAL);
  const image = cachedImage(digest);
  if (image !== undefined) return image;
  throw new ProgramError(`the image ${labelOf(source)} on this machine is not ${digest}, with which the hunt began`);
}

/** Nothing is looked for before the first boot, so a trace opens without its images. */
class ImageService implements OpenService {
  readonly #service: ServiceConfig;
  readonly #container: Container;
  readonly #workspace: ProjectFolder;
  readonly #env: ServiceConfig["env"];
  /** By what `deploy` installs, and by `undefined` for the service's own image. */
  readonly #releases = new Map<string | undefined, Release>();
  /** Without and with the files of a cached first boot. */
  #plainDisk: Image | undefined;
  #bootedDisk: Image | undefined;

  constructor(service: ServiceConfig, workspace: ProjectFolder) {
    this.#service = service;
    this.#container = service.container as Container;
    this.#workspace = workspace;
    this.#env = { ...workspace.readEnv(service.envFile), ...service.env };
  }

  start(instance: Instance): ProgramProcess {
    try {
      requirePermission();
      return this.#start(instance);
    } catch (error) {
      throw locate(this.#service, error);
    }
  }

  /** A job in an image is never cached. */
  fingerprint(): string {
    return "";
  }

  #start(instance: Instance): ProgramProcess {
    const { ctx, call } = instance;
    const { args, healthcheck } = this.#service;
    const orchestrator = call === undefined ? ctx.machine.orchestrator : undefined;
    const release = this.#release(orchestrator?.deployedOn(ctx.self));
    const words = call === undefined ? [...release.words, ...args] : release.wordsOfTest(call.command);
    const machine = { ...machineVariables(instance), HOSTNAME: this.#container.hostname ?? ctx.self };
    const launch = release.launch(words, machine, this.#env);
    const host = hostOf(instance, this.#firstDisk(instance));
    host.install(release.root, orchestrator?.deploysOn(ctx.self) ?? 0);
    // A job or a test often shares its image with a server, whose check and port it does not have.
    if (call !== undefined) return new ProgramProcess(instance, host, { launch: { ...launch, init: "absent" } });
    if (this.#service.isJob) return new ProgramProcess(instance, host, { launch });
    const health = healthPlan(healthcheck, release.settings.healthcheck);
    return new ProgramProcess(instance, host, { launch, health, exposesPort: release.settings.exposesPort });
  }

  /** The members of a cluster may need each other for their first boot. */
  #firstDisk({ run: { firstBootOf }, call }: Instance): Image {
    const [service, release] = [this.#service, this.#release(undefined)];
    const plain = (this.#plainDisk ??= this.#diskOf(release));
    const isAlone = call === undefined && !service.isJob && service.instances.join() === service.name;
    if (firstBootOf === undefined || !isAlone) return plain;
    return (this.#bootedDisk ??= withMachine(() => {
      const fingerprint = JSON.stringify([this.#workspace.digestOf(this.#container), this.#env]);
      return release.initializesOnce ? afterFirstBoot(plain, firstBootOf(service, fingerprint)) : plain;
    }));
  }

  #release(deployed: string | undefined): Release {
    const source = deployed === undefined ? this.#container : { image: deployed };
    return getOrAdd(this.#releases, deployed, () =>
      withMachine(() => new Release(imageFor(source, this.#workspace), this.#container)),
    );
  }

  #diskOf({ root, user }: Release): Image {
    // A test writes its reports into the project, whichever user its image has.
    const owner = this.#service.name === TEST_MACHINE && { uid: user?.uid ?? 0, gid: user?.gid ?? 0 };
    const mounts = this.#container.mounts.map(({ from, to, readOnly }) => ({
      path: to,
      source: this.#workspace.resolve(from),
      isReadOnly: readOnly,
      ...owner,
    }));
    return { project: undefined, installed: [], root, mounts };
  }
}

export const image: ServiceKind = { open: (service, workspace) => new ImageService(service, workspace) };
