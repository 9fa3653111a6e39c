/** Answers the live page. A worker has one session at a time. */
import { registryWith } from "../../workerModules.ts";
import { complaintOf } from "../../workerRun.ts";
import type { Command, LiveAnswer, Setup } from "../wire.ts";
import { LiveSession } from "./session.ts";

let session: LiveSession | undefined;

export function answerLive(command: Command): LiveAnswer {
  try {
    return answer(command);
  } catch (error) {
    return { problem: complaintOf(error) ?? (error instanceof Error ? error.message : String(error)) };
  }
}

function answer(command: Command): LiveAnswer {
  if (command.do === "open") {
    // A model or an invariant applies only to the side that names it.
    const modulesOf = (setup: Setup) => command.modules.filter(({ name }) => JSON.stringify(setup).includes(name));
    session = new LiveSession(command.recording, (setup) => registryWith(modulesOf(setup)));
    return { frame: session.frame(), protocols: Object.keys(registryWith(command.modules)) };
  }
  if (session === undefined) return {};
  if (command.do === "act") session.act(command.action);
  else if (command.do === "advance") session.advance(command.by);
  else if (command.do === "seek") session.seek(command.to);
  else if (command.do === "select") session.key = command.key;
  else if (command.do !== "export") session[command.do]();
  return { frame: session.frame(), ...(command.do === "export" && { exported: session.export() }) };
}
