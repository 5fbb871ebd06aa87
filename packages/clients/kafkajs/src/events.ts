/**
 * The payloads of the events that producers, consumers and admin clients emit.
 */
import type { TopicOffsets } from './producer/transaction.ts';

interface SentRequest {
  apiKey: number;
  apiName: string;
  apiVersion: number;
  broker: string;
  clientId: string;
  correlationId: number;
  createdAt: number;
  pendingDuration: number;
  sentAt: number;
}

interface Member {
  groupId: string;
  memberId: string;
}

interface BatchProgress {
  topic: string;
  partition: number;
  highWatermark: string;
  offsetLag: string;
  offsetLagLow: string;
  batchSize: number;
  firstOffset: string;
  lastOffset: string;
}

/** Maps each topic name to its assigned partition numbers. */
export interface IMemberAssignment {
  [topic: string]: number[];
}

/** A client has connected. */
export type ConnectEvent = InstrumentationEvent<null>;
/** A client has disconnected. */
export type DisconnectEvent = InstrumentationEvent<null>;
/**
 * A broker has responded to a request. `duration` is in milliseconds, and `size` is the size of the response in bytes.
 */
export type RequestEvent = InstrumentationEvent<SentRequest & { duration: number; size: number }>;
/** A request has timed out. */
export type RequestTimeoutEvent = InstrumentationEvent<SentRequest>;
/** The size of a connection's request queue has changed. The size counts all requests in flight except the oldest. */
export type RequestQueueSizeEvent = InstrumentationEvent<{ broker: string; clientId: string; queueSize: number }>;

/**
 * A liveness signal. A consumer emits this event every `heartbeatInterval` in which the coordinator has responded,
 * unless a handler hangs.
 */
export type ConsumerHeartbeatEvent = InstrumentationEvent<Member & { groupGenerationId: number }>;
/** The consumer has committed offsets. */
export type ConsumerCommitOffsetsEvent = InstrumentationEvent<
  Member & { groupGenerationId: number; topics: TopicOffsets[] }
>;
/** The consumer has received its assignment. With the protocol `consumer`, `isLeader` and `leaderId` are missing. */
export type ConsumerGroupJoinEvent = InstrumentationEvent<
  Member & {
    duration: number;
    isLeader: boolean;
    leaderId: string;
    groupProtocol: string;
    memberAssignment: IMemberAssignment;
  }
>;
/** The consumer has sent a fetch request. As in kafkajs, `nodeId` is declared as a number but is a string. */
export type ConsumerFetchStartEvent = InstrumentationEvent<{ nodeId: number }>;
/** A broker has responded to a fetch request. As in kafkajs, `numberOfBatches` is always 0. */
export type ConsumerFetchEvent = InstrumentationEvent<{ numberOfBatches: number; duration: number; nodeId: number }>;
/** The consumer is about to process a batch. */
export type ConsumerStartBatchProcessEvent = InstrumentationEvent<BatchProgress>;
/** The consumer has processed a batch. `duration` is in milliseconds. */
export type ConsumerEndBatchProcessEvent = InstrumentationEvent<BatchProgress & { duration: number }>;
/** The consumer has stopped because of an error. `restart` says whether it will start again by itself. */
export type ConsumerCrashEvent = InstrumentationEvent<{ error: Error; groupId: string; restart: boolean }>;
/** The consumer is giving up partitions in a rebalance. */
export type ConsumerRebalancingEvent = InstrumentationEvent<Member>;
/** The group has assigned topics that this member has not subscribed to. The misspelled name comes from kafkajs. */
export type ConsumerReceivedUnsubcribedTopicsEvent = InstrumentationEvent<
  Member & { generationId: number; assignedTopics: string[]; topicsSubscribed: string[]; topicsNotSubscribed: string[] }
>;

/** Maps each key of a client's `events` object to the type of that event. */
export interface EventsByKey {
  CONNECT: ConnectEvent;
  DISCONNECT: DisconnectEvent;
  REQUEST: RequestEvent;
  REQUEST_TIMEOUT: RequestTimeoutEvent;
  REQUEST_QUEUE_SIZE: RequestQueueSizeEvent;
  HEARTBEAT: ConsumerHeartbeatEvent;
  COMMIT_OFFSETS: ConsumerCommitOffsetsEvent;
  GROUP_JOIN: ConsumerGroupJoinEvent;
  FETCH_START: ConsumerFetchStartEvent;
  FETCH: ConsumerFetchEvent;
  START_BATCH_PROCESS: ConsumerStartBatchProcessEvent;
  END_BATCH_PROCESS: ConsumerEndBatchProcessEvent;
  STOP: InstrumentationEvent<null>;
  CRASH: ConsumerCrashEvent;
  REBALANCING: ConsumerRebalancingEvent;
  RECEIVED_UNSUBSCRIBED_TOPICS: ConsumerReceivedUnsubcribedTopicsEvent;
}

/** An event that a listener of `on` receives. `timestamp` is in milliseconds since the epoch. */
export interface InstrumentationEvent<Payload> {
  /** A counter of events. As in kafkajs, it is declared as a string but is a number. */
  id: string;
  type: string;
  timestamp: number;
  payload: Payload;
}
