/** How each kind of service runs. `sim/scenario/services/kinds.ts` has their keys and formats. */
import { image } from "../images/service.ts";
import { command as installed } from "../../guests/programs/command.ts";
import { mariadb, postgres, redis } from "../servers/kinds.ts";
import type { ServiceKind } from "../../guests/contract/kind.ts";
import { program } from "./program.ts";
import type { Workspace } from "./workspace.ts";

const command: ServiceKind = {
  open: (service, workspace) => (service.container === undefined ? installed : image).open(service, workspace),
};

export const kinds: { readonly [key: string]: ServiceKind<Workspace> } = {
  run: program,
  command,
  postgres,
  redis,
  mariadb,
};
