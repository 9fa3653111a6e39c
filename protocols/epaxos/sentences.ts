/**
 * The steps of EPaxos in words, for the viewer. A step is one handled input, with the node's state `before` and `after`
 * it. A handler's sentence says what the node did with the input, and `consequences` adds what followed. A falsy
 * sentence is left out. `sent(type)` is a message that the step sent, and `to(type)` lists the recipients. `isIgnored`
 * means that it changed and sent nothing.
 *
 * An instance is one slot of consensus. A round is one request about it with the replies so far, and `round.step` is
 * the round's phase, such as `accept`.
 */
import { equal, type Handled, type NodeId, type Sentence, type Sentences } from "../../sim/protocol.ts";
import { describeDeps, type Deps, type Id } from "./dependencies.ts";
import type { Message } from "./messages.ts";
import { instanceOf, type State } from "./state.ts";

type EPaxosStep = Handled<State, Message>;
type InstanceMessage = { readonly type: string; readonly id: Id; readonly ballot?: number };

/** The reply that each step of a round collects. A waiting recovery collects none. */
const REPLIES = {
  preaccept: "PreAcceptOK",
  accept: "AcceptOK",
  recover: "RecoverOK",
  validate: "ValidateOK",
  wait: "",
};

const dependencies = (deps: Deps): string =>
  Object.keys(deps).length === 0 ? "no dependencies" : `the dependencies ${describeDeps(deps)}`;

/** Explains why a request got no vote. */
function refusal(
  { self, before, sent, isIgnored }: EPaxosStep,
  { type, id, ballot = 0 }: InstanceMessage,
  from: NodeId,
): Sentence {
  const instance = instanceOf(before, id);
  if (sent("Commit") && instance.phase === "committed") {
    return `${self} sends Commit to ${from}, because ${id} is already committed.`;
  }
  return (
    isIgnored &&
    ballot < instance.ballot &&
    `${self} ignores ${type} from ${from}, because it has promised ballot ${instance.ballot} for ${id}.`
  );
}

/** Says that a reply came too late to matter, or lists the nodes whose replies the round now has. */
function describeReply(
  { self, before, after, list }: EPaxosStep,
  { type, id }: InstanceMessage,
  from: NodeId,
): Sentence {
  const round = before.rounds.get(id);
  if (instanceOf(before, id).phase === "committed") {
    return `${self} no longer needs the reply of ${from}, because ${id} is already committed.`;
  }
  if (round === undefined || equal(round, after.rounds.get(id))) return `${self} no longer needs the reply of ${from}.`;
  const isOfRound = type === REPLIES[round.step];
  return isOfRound && `${self} has ${type} for ${id} from ${list(Object.keys({ ...round.replies, [from]: true }))}.`;
}

/** What became of the instances whose rounds this node drives. */
function describeRounds({ before, after, emitted, sent }: EPaxosStep): Sentence[] {
  return after.rounds.changes(before.rounds).map(({ key: id, before: previous, after: current }) => {
    const { deps, command, ballot } = instanceOf(after, id);
    if (previous?.step === current?.step) return undefined;
    if (current === undefined) {
      // The round has ended. Only a recovery uses a ballot above 0.
      let path = "on the slow path";
      if (ballot > 0) path = "by recovery";
      else if (previous?.step === "preaccept") path = "on the fast path";
      return sent("Commit")?.id === id && `It commits ${id} ${path}.`;
    }

    if (current.step === "preaccept") return `It proposes ${id} with ${dependencies(deps)}.`;
    if (current.step === "validate") return `It checks whether ${id} can have committed on the fast path.`;
    if (current.step === "wait") return `It waits for the commands that conflict with ${id}.`;
    // The start of a recovery has its sentence in `consequences`. What remains after this line is an accept round.
    if (current.step === "recover") return undefined;
    if (emitted("slow-path.started").length > 0 && ballot === 0) {
      return `It takes the slow path for ${id} with ${dependencies(deps)}.`;
    }
    return `It proposes ${command === null ? "a no-op" : "the original command"} for ${id}.`;
  });
}

function consequences(step: EPaxosStep): Sentence[] {
  const { before, after, list } = step;
  const committed = after.instances
    .changes(before.instances)
    .filter((change) => change.after?.phase === "committed" && change.before?.phase !== "committed")
    .map(({ key }) => key);
  // `pending` has the committed instances that are not executed. No-ops (a null command) are not mentioned.
  const executed = [...before.pending.keys(), ...committed].filter(
    (id) => !after.pending.has(id) && instanceOf(after, id).command !== null,
  );
  const blocked = committed.filter((id) => after.pending.has(id));

  return [
    ...step
      .emitted("recovery.started")
      .map(({ instance, ballot }) => `It starts to recover ${instance} in ballot ${ballot}.`),
    ...describeRounds(step),
    executed.length > 0 &&
      `It executes ${list(executed)}${executed.length > 1 ? ", in the order of their dependencies" : ""}.`,
    blocked.length > 0 && `It cannot execute ${list(blocked)} until more dependencies are committed.`,
  ];
}

export const sentences: Sentences<State, Message> = {
  onMessage: {
    PreAccept(step, m, from) {
      const vote = step.sent("PreAcceptOK");
      if (vote === undefined) return refusal(step, m, from);
      const verdict = equal(vote.deps, m.deps) ? "as proposed" : `although ${from} proposed ${describeDeps(m.deps)}`;
      return `${step.self} pre-accepts ${m.id} with ${dependencies(vote.deps)}, ${verdict}.`;
    },
    PreAcceptOK(step, m, from) {
      const text = describeReply(step, m, from);
      return text && step.emitted("slow-path.started").length > 0 ? `${text} Their dependencies differ.` : text;
    },
    Accept: (step, m, from) =>
      step.sent("AcceptOK")
        ? `${step.self} accepts ${m.id} with ${dependencies(m.deps)} in ballot ${m.ballot}.`
        : refusal(step, m, from),
    AcceptOK: describeReply,
    Commit: ({ self, before }, { id, command, deps }, from) =>
      instanceOf(before, id).phase !== "committed" &&
      `${self} learns from ${from} that ${id} is committed ${command === null ? "as a no-op" : `with ${dependencies(deps)}`}.`,
    Recover(step, m, from) {
      const vote = step.sent("RecoverOK");
      if (vote === undefined) return refusal(step, m, from);
      return `${step.self} promises ballot ${m.ballot} for ${m.id}, and reports ${vote.phase === "initial" ? "that it has not voted" : `it as ${vote.phase}`}.`;
    },
    RecoverOK: describeReply,
    Validate(step, m, from) {
      const rivals = step.sent("ValidateOK")?.rivals;
      return rivals
        ? `${step.self} reports ${step.count(rivals.length, "conflicting command")} with no dependency on ${m.id}.`
        : refusal(step, m, from);
    },
    ValidateOK: describeReply,
    Heartbeat({ self, sent, count }, _, from) {
      const commits = sent("CatchUp")?.commits;
      return commits
        ? `${self} sends CatchUp to ${from}, with ${count(commits.length, "missed commit")}.`
        : `${self} receives a heartbeat from ${from}.`;
    },
    CatchUp: ({ self, count }, m, from) => `${self} receives ${count(m.commits.length, "commit")} from ${from}.`,
  },
  onTimer: {
    fastPath: ({ self, isIgnored }, id) => !isIgnored && `${self} stops waiting for a fast quorum for ${id}.`,
    recover: ({ self }, id) => `${self} times out waiting for ${id} to commit.`,
    heartbeat: ({ self, to }) =>
      to("Heartbeat") && `${self} sends Heartbeat to ${to("Heartbeat")}, to find commits that it has missed.`,
  },
  onRequest: ({ self, to }, { client, f }) =>
    to("PreAccept") && `${self} coordinates ${client}'s ${f}, and sends PreAccept to ${to("PreAccept")}.`,
  consequences,
  grants: ({ type }) => type === "AcceptOK" || undefined,
};
