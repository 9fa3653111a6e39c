/**
 * Adapts the `kafka` protocol for use as a topic in an architecture. Each service that consumes the topic is a consumer
 * group, and runs Kafka's client programs itself (`service/clients.ts`). `model.ts` describes the fields.
 *
 * The standalone protocol also simulates an application. Here the user's handlers take its place, so its options are
 * fixed at their defaults and its metrics are removed.
 */
import { onMetadataAge } from "../../../protocols/kafka/client/connection.ts";
import { consumer } from "../../../protocols/kafka/client/consumer.ts";
import { producer } from "../../../protocols/kafka/client/producer.ts";
import { newConsumer, type Client, type Consumer } from "../../../protocols/kafka/client/state.ts";
import { kafka } from "../../../protocols/kafka/index.ts";
import { exclusiveAssignment, pollLiveness } from "../../../protocols/kafka/invariants/consumers.ts";
import type { Options } from "../../../protocols/kafka/options.ts";
import { seconds, type Invariant, type Shape } from "../../protocol.ts";
import { filterTable } from "../messages.ts";
import { deliveryIn, type Model } from "./model.ts";

/** Transactions, windows and schemas belong to the model's own application, which the handlers replace. */
const REPLACED = /^(transaction|sharedTransactionalId|abortRate|isolationLevel|groups$|initialOffsets|processingTime)/;
const OF_WINDOWS = ["window", "outOfOrderness", "allowedLateness", "idleTimeout", "watermarkInterval", "eventDelay"];
const OF_SCHEMAS = ["compatibility", "onUndecodable"];
const isReplaced = (option: string): boolean =>
  REPLACED.test(option) || OF_WINDOWS.includes(option) || OF_SCHEMAS.includes(option);

/** These are checked on the services' consumers, through `consumerInvariants`, and not on the brokers. */
const OF_CONSUMERS: readonly Invariant[] = [exclusiveAssignment, pollLiveness];

const shapes = kafka.options as { readonly [option: string]: Shape & { readonly default?: unknown } };

/** The controllers' longest election timeout. */
const ELECTION = seconds(3);

function bootConsumer(group: string, ctx: Client): Consumer {
  const state = newConsumer(group);
  onMetadataAge(state, ctx);
  if (ctx.options.commit === "auto") ctx.setTimer("autoCommit", ctx.options.autoCommitInterval);
  return state;
}

export const kafkaModel: Model = {
  name: "kafka",
  protocol: {
    ...kafka,
    options: {
      ...shapes,
      commit: {
        type: "choice",
        of: ["auto", "after", "before"],
        default: "auto",
        weakens: true,
        summary: "When offsets are committed: periodically, or after or before handling each poll's records.",
      },
    },
    // Kafka's validation checks the kinds of clients, so pass it one consumer.
    validate: (options, cluster, setup) => kafka.validate!(options, cluster, { ...setup, clients: ["consumer-1"] }),
    invariants: kafka.invariants!.filter(
      (invariant) => !invariant.onClientChange && !OF_CONSUMERS.some(({ name }) => name === invariant.name),
    ),
    metrics: filterTable(
      kafka.metrics,
      // Drops the events of windows, transactions, and late or undecodable records.
      (_, { event }) => !/^(window|transaction|lateness|record\.(late|und))/.test(event),
    ),
  },
  methods: ["send"],
  fixed: Object.fromEntries(
    Object.keys(shapes)
      .filter(isReplaced)
      .map((option) => [option, shapes[option]!.default]),
  ),
  // A dead member's session expires only after a new coordinator has taken over. Then the group rebalances.
  recoveryTime: (options: Options) =>
    Math.max(ELECTION, options.brokerSessionTimeout) +
    Math.max(options.sessionTimeout, options.requestTimeout) +
    options.heartbeatInterval +
    options.groupInitialRebalanceDelay,
  broker: {
    kind: "topic",
    producer,
    send: "send",
    consumer: (service) => ({ ...consumer, boot: (ctx) => bootConsumer(service, ctx) }),
    showConsumer: (state) => consumer.inspect!(state, "consumer") as object,
    consumerInvariants: OF_CONSUMERS,
    workTimer: "processed",
    // The record being handled is the first of those polled.
    working: ({ polled: [item] }: Consumer) =>
      item?.record ? { delivery: deliveryIn(item.record.value), receipt: item.next } : undefined,
    // The consumer sets one timer for several quick records, and one for each slow record.
    clientOptions: { producer: {}, consumer: { processingTime: [seconds(1), seconds(1)] } },
  },
};
