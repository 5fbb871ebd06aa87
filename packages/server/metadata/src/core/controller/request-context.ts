/**
 * The data of a controller request other than its body. The controller has no authorizer, so the caller passes
 * functions that check the client's permissions.
 *
 * Source: org.apache.kafka.controller.ControllerRequestContext.
 */
import type { Principal } from '@skarab/security';
import type { ConfigResource } from '../image/configurations-image.ts';
import type { ErrorValue } from './decision.ts';

/**
 * The client that sent a request. If the request is forwarded to an active controller in another process, that
 * controller uses this information to authorize the request again.
 */
export interface RequestOrigin {
  readonly principal: Principal;
  /** IP address as a string. */
  readonly host: string;
  readonly clientId: string | null;
}

export interface ControllerRequestContext {
  /** API version of the client's request. */
  readonly requestVersion: number;
  /** Absent for requests that a node sends on its own behalf. */
  readonly origin?: RequestOrigin;
  /**
   * Charges created or deleted partitions to the client's quota (KIP-599). Returns null if the quota allows them.
   * Otherwise returns how many milliseconds the client must wait, and the controller rejects the request for that
   * topic.
   */
  readonly chargePartitionMutations?: (partitionCount: number) => number | null;
}

/** Whether the client may perform an operation on a topic. */
export type TopicPredicate = (topicName: string) => boolean;

/** Permissions of the client of CreateTopics. */
export interface CreateTopicsAccess {
  readonly mayCreate: TopicPredicate;
  /** Topics whose configurations may be included in the response. */
  readonly mayDescribeConfigs: TopicPredicate;
  /** Whether the client may choose the ID of a topic. */
  readonly mayRestore?: boolean;
}

/** Permissions of the client of DeleteTopics. */
export interface DeleteTopicsAccess {
  readonly mayDelete: TopicPredicate;
  readonly mayDescribe: TopicPredicate;
}

/** Permissions of the client of AlterConfigs and IncrementalAlterConfigs. */
export interface AlterConfigsAccess {
  /** Returns an error unless the resource may be altered. */
  readonly reasonForbidden: (resource: ConfigResource) => ErrorValue | null;
  /** Whether a broker has validated and forwarded the request, so that the directory paths in it can be trusted. */
  readonly forwarded: boolean;
}

/** Allows everything; for nodes without an authorizer. */
export const UNRESTRICTED: CreateTopicsAccess & DeleteTopicsAccess & AlterConfigsAccess = {
  mayCreate: () => true,
  mayDescribeConfigs: () => true,
  mayDelete: () => true,
  mayDescribe: () => true,
  reasonForbidden: () => null,
  forwarded: true,
};
