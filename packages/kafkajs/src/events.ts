/**
 * The payloads of the events that producers, consumers and admin clients emit.
 */
import type { InstrumentationEvent } from './instrumentation.ts';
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

/** Partitions by topic. */
export interface IMemberAssignment {
  [topic: string]: number[];
}

export type ConnectEvent = InstrumentationEvent<null>;
export type DisconnectEvent = InstrumentationEvent<null>;
export type RequestEvent = InstrumentationEvent<SentRequest & { duration: number; size: number }>;
export type RequestTimeoutEvent = InstrumentationEvent<SentRequest>;
export type RequestQueueSizeEvent = InstrumentationEvent<{ broker: string; clientId: string; queueSize: number }>;

export type ConsumerHeartbeatEvent = InstrumentationEvent<Member & { groupGenerationId: number }>;
export type ConsumerCommitOffsetsEvent = InstrumentationEvent<
  Member & { groupGenerationId: number; topics: TopicOffsets[] }
>;
export type ConsumerGroupJoinEvent = InstrumentationEvent<
  Member & {
    duration: number;
    isLeader: boolean;
    leaderId: string;
    groupProtocol: string;
    memberAssignment: IMemberAssignment;
  }
>;
/** As in kafkajs, `nodeId` is declared as a number and contains digits. */
export type ConsumerFetchStartEvent = InstrumentationEvent<{ nodeId: number }>;
export type ConsumerFetchEvent = InstrumentationEvent<{ numberOfBatches: number; duration: number; nodeId: number }>;
export type ConsumerStartBatchProcessEvent = InstrumentationEvent<BatchProgress>;
export type ConsumerEndBatchProcessEvent = InstrumentationEvent<BatchProgress & { duration: number }>;
export type ConsumerCrashEvent = InstrumentationEvent<{ error: Error; groupId: string; restart: boolean }>;
export type ConsumerRebalancingEvent = InstrumentationEvent<Member>;
/** The name has this spelling in kafkajs. */
export type ConsumerReceivedUnsubcribedTopicsEvent = InstrumentationEvent<
  Member & { generationId: number; assignedTopics: string[]; topicsSubscribed: string[]; topicsNotSubscribed: string[] }
>;

/** The events by their keys in `events` of a client. */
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
