/** How the viewer words one call of a handler. A run never calls these functions. */
import type { AnyMessage, MessageOfType, NodeId, Reply, Request } from "../protocol.ts";

/** What a handler did. A mutant inherits the sentences, so they must take both outcome and reason from here. */
export interface Handled<State = any, Message extends AnyMessage = any, Options = any> {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly options: Options;
  readonly before: State;
  readonly after: State;
  /** Its first reply to a client. */
  readonly reply: Reply | undefined;
  /** It changed no state, and sent nothing. */
  readonly isIgnored: boolean;
  /** The first message of this type that it sent. */
  sent<Type extends Message["type"]>(type: Type): MessageOfType<Message, Type> | undefined;
  /** The receivers of this type as text, such as `n2 and n3`; "" if there are none. */
  to(type: Message["type"]): string;
  /** The fields of each such event. */
  emitted(event: string): readonly any[];
  /** Whether it called `ctx.sometimes` with this name. */
  reached(name: string): boolean;
  /** Formats `n1, n2 and n3`. */
  list(names: readonly string[]): string;
  /** Formats `2 entries`. */
  count(count: number, noun: string): string;
  show(value: unknown): string;
}

/** Without a text, the viewer lists what the handler changed and sent. */
export type Sentence = string | false | undefined;

export interface Sentences<State = any, Message extends AnyMessage = any, Options = any> {
  readonly onMessage?: {
    readonly [Type in Message["type"]]?: (
      step: Handled<State, Message, Options>,
      message: 0 extends 1 & Message ? any : MessageOfType<Message, Type>,
      from: NodeId,
    ) => Sentence;
  };
  readonly onTimer?: { readonly [name: string]: (step: Handled<State, Message, Options>, key: string) => Sentence };
  readonly onRequest?: (step: Handled<State, Message, Options>, request: Request) => Sentence;
  readonly onSynced?: (step: Handled<State, Message, Options>) => Sentence;
  readonly onStart?: (step: Handled<State, Message, Options>) => Sentence;
  /** What any handler may lead to, such as a commit. These follow the handler's own sentence. */
  readonly consequences?: (step: Handled<State, Message, Options>) => readonly Sentence[];
  /** True for a reply that grants a request, and false for one that denies it. */
  readonly grants?: (message: Message) => boolean | undefined;
}

/** The sentences of any protocol. */
export type AnySentences = { readonly [Hook in keyof Sentences]?: any };
