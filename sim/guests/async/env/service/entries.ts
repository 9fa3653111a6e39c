/** The host's calls for signals, services and their test. */
import type { ServiceEntries } from "../../service-bridge.ts";
import { counts, named } from "./assert.ts";
import { terminate } from "./life-cycle.ts";
import { currentCall, currentMachine } from "./machine.ts";
import { oversights } from "./oversights.ts";
import { outputOrigin } from "./origins.ts";
import { unsettled } from "./places.ts";
import { tally } from "./tally.ts";
import { callTest, caughtAssertions } from "./test.ts";
import { transports } from "../network/packets.ts";

const tcp = () => require("../network/tcp.ts") as typeof import("../network/tcp.ts");

export const serviceEntries: ServiceEntries = {
  terminate,
  isListening: () => transports.tcp !== undefined && tcp().listeners.size > 0,
  call: callTest,
  machine: currentMachine,
  runningCall: currentCall,
  evaluations: () => counts.evaluations,
  named: () => JSON.stringify([...named.values()]),
  assertions: () => tally.assertions + counts.evaluations,
  caught: () => JSON.stringify(caughtAssertions()),
  oversights: () => JSON.stringify(oversights()),
  unsettled: () => JSON.stringify(unsettled()),
  origin: (connection) => JSON.stringify(outputOrigin(connection)),
};
