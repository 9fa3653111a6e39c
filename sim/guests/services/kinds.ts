/** How each kind of service runs. `sim/scenario/services/kinds.ts` has their keys and formats. */
import { command } from "../programs/command.ts";
import { mariadb, postgres, redis } from "../servers/kinds.ts";
import type { ServiceKind } from "./kind.ts";
import { program } from "./program.ts";

export const kinds: { readonly [key: string]: ServiceKind } = { run: program, command, postgres, redis, mariadb };
