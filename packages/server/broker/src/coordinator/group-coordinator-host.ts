/**
 * Runs the group coordinator in this broker. Offers its requests as async methods, and passes it metadata changes and
 * transaction markers.
 *
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorService.
 */
import type { Clock, Logger } from '@skarab/base';
import {
  type AlteredOffsets,
  type ClusterChange,
  type ClusterImage,
  errorResponse,
  type ForgottenTopics,
  type GroupCoordinator,
  type GroupEffect,
  type GroupRequest,
  type GroupRequestKind,
  type GroupResponse,
  type OffsetsToDelete,
  type ShareStates,
  type StatesToDelete,
  type StatesToInitialize,
  type TransactionEnd,
} from '@skarab/coordinator';
import type { AlterShareGroupOffsetsRequest, DeleteShareGroupOffsetsRequest, ErrorCode } from '@skarab/protocol';
import type { CompressionType } from '@skarab/records';
import { clientHostOf } from '@skarab/security';
import type { RequestContext } from '../dispatch/request-context.ts';
import { CoordinatorDriver } from './coordinator-driver.ts';
import type { CoordinatorLog } from './coordinator-log.ts';

interface GroupCoordinatorHostOptions {
  readonly groups: GroupCoordinator;
  readonly log: CoordinatorLog;
  /** `offsets.topic.compression.codec`. */
  readonly compression: CompressionType;
  /**
   * Asks the share coordinator to initialize the states of share partitions. Resolves with true if every state was
   * initialized.
   */
  readonly initializeShareStates: (states: StatesToInitialize) => Promise<boolean>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class GroupCoordinatorHost {
  readonly #groups: GroupCoordinator;
  readonly #initializeShareStates: (states: StatesToInitialize) => Promise<boolean>;
  /** The driver, to which the broker reports elections, commits and the shutdown. */
  readonly driver: CoordinatorDriver<GroupEffect>;

  constructor(options: GroupCoordinatorHostOptions) {
    const { groups, log, compression, clock, logger } = options;
    this.#groups = groups;
    this.#initializeShareStates = options.initializeShareStates;
    this.driver = new CoordinatorDriver<GroupEffect>({
      coordinator: groups,
      log,
      name: 'group coordinator',
      compression,
      execute: (effect) => this.#execute(effect),
      clock,
      logger,
    });
  }

  #execute(effect: GroupEffect): void {
    if (effect.type === 'transactionEnded') this.driver.respond(effect.token, effect.errorCode);
    else if (effect.type === 'shareStates') this.driver.respond(effect.token, effect.result);
    else void this.#initialize(effect.states);
  }

  async #initialize(states: StatesToInitialize): Promise<void> {
    const isDone = await this.#initializeShareStates(states).catch(() => false);
    this.driver.apply((nowMs) => this.#groups.onShareStatesInitialized(states, isDone, nowMs));
  }

  /**
   * Sets the start offsets of a share group. The caller must then initialize the returned states at the share
   * coordinator.
   */
  alterShareOffsets(request: AlterShareGroupOffsetsRequest): Promise<AlteredOffsets> {
    return this.driver.request((token, nowMs) => this.#groups.alterShareOffsets(request, token, nowMs));
  }

  /**
   * Starts deleting offsets of a share group. The caller must then delete the returned states and call
   * `endShareOffsetsDeletion`.
   */
  beginShareOffsetsDeletion(request: DeleteShareGroupOffsetsRequest): Promise<OffsetsToDelete> {
    return this.driver.request((token, nowMs) => this.#groups.beginShareOffsetsDeletion(request, token, nowMs));
  }

  /** Completes the deletion of offsets once the share coordinator has deleted the states. */
  endShareOffsetsDeletion(forgotten: ForgottenTopics): Promise<ErrorCode> {
    return this.driver.request((token, nowMs) => this.#groups.endShareOffsetsDeletion(forgotten, token, nowMs));
  }

  /** Must be called when the share coordinator has initialized states. */
  onShareStatesInitialized(states: ShareStates): void {
    this.driver.apply((nowMs) => this.#groups.onShareStatesInitialized(states, true, nowMs));
  }

  /** Returns the partitions that have state for this group in the share coordinator. */
  shareGroupStates(groupId: string): Promise<StatesToDelete> {
    return this.driver.request((token, nowMs) => this.#groups.shareGroupStates(groupId, token, nowMs));
  }

  /**
   * Starts deleting a share group. The caller must delete the returned states at the share coordinator before it
   * deletes the group.
   */
  beginShareGroupDeletion(groupId: string): Promise<StatesToDelete> {
    return this.driver.request((token, nowMs) => this.#groups.beginShareGroupDeletion(groupId, token, nowMs));
  }

  /** The groups and committed offsets of this broker, for metrics. */
  get view(): Pick<GroupCoordinator, 'groups' | 'committedOffsets' | 'descriptionCounts'> {
    return this.#groups;
  }

  /** Returns the partition of `__consumer_offsets` that holds a group. */
  partitionFor(groupId: string): number {
    return this.#groups.partitionFor(groupId);
  }

  /**
   * Sends a request to the group coordinator and resolves with its response. Never rejects. The response has the error
   * NOT_COORDINATOR if this broker is not the group's coordinator.
   *
   * Code path: group-heartbeat, step 2 — submits the request to the coordinator core and awaits its response.
   */
  send<K extends GroupRequestKind>(
    kind: K,
    context: RequestContext,
    request: GroupRequest<K>,
  ): Promise<GroupResponse<K>> {
    return this.driver.request((token, nowMs) => {
      const from = {
        apiVersion: context.apiVersion,
        clientId: context.clientId ?? '',
        clientHost: clientHostOf(context.connection.remoteAddress),
        mayDescribe: (topic: string) =>
          context.whenDecided('DESCRIBE', 'TOPIC', () => [topic], 'if allowed') === undefined
            ? context.isAuthorized('DESCRIBE', 'TOPIC', topic, 'if allowed')
            : undefined,
      };
      this.#groups.handleRequest(kind, from, request, token, nowMs);
    });
  }

  /** Returns the error response for a request that the handler rejects itself. */
  reject<K extends GroupRequestKind>(
    kind: K,
    request: GroupRequest<K>,
    errorCode: ErrorCode,
    apiVersion: number,
  ): GroupResponse<K> {
    return errorResponse(kind, request, errorCode, apiVersion);
  }

  /**
   * Writes a transaction marker to a partition of `__consumer_offsets`; resolves with NONE once it is committed, else
   * with an error code.
   */
  endTransaction(partition: number, end: TransactionEnd): Promise<ErrorCode> {
    return this.driver.request((token, nowMs) => this.#groups.endTransaction(partition, end, token, nowMs));
  }

  onMetadataUpdate(image: ClusterImage, change: ClusterChange): void {
    this.driver.apply((nowMs) => this.#groups.onMetadataUpdate(image, change, nowMs));
  }

  /** Deletes the offsets of deleted topics. */
  onTopicsDeleted(topics: readonly { readonly id: string; readonly name: string }[]): void {
    this.driver.apply((nowMs) => this.#groups.onTopicsDeleted(topics, nowMs));
  }
}
