/**
 * The group coordinator's host for tests. It executes effects on in-memory logs and records all inputs with their
 * effects.
 *
 * Appends succeed and are committed immediately, unless the test calls `failNextAppend` or `holdCommits`.
 */
import { type Random, silentLogger } from '@skarab/base';
import type { ErrorCode } from '@skarab/protocol';
import { buildBatch, buildEndTransactionMarkerBatch, ControlRecordType, RecordBatch } from '@skarab/records';
import type { GroupCoordinatorEffect, RespondEffect } from '../src/group/group-coordinator.ts';
import { newGroupCoordinatorConfig } from '../src/group/group-coordinator-config.ts';
import type { GroupRequestContext } from '../src/group/group-requests.ts';
import type { DeletedTopic } from '../src/group/offsets/delete-offsets.ts';
import {
  type AppendEffect,
  type AppendMarkerEffect,
  type ClusterImage,
  GroupCoordinator,
  type GroupCoordinatorConfig,
  type GroupRequest,
  type GroupRequestKind,
  type GroupResponse,
  type StatesToInitialize,
  type TransactionEnd,
} from '../src/index.ts';
import { MemoryHost } from './memory-host.ts';

/** Returns a source of consecutive UUIDs: 00000000-0000-4000-8000-000000000001 and so on. */
export function countingRandom(): Random {
  let count = 0;
  return {
    next: () => 0,
    int: () => 0,
    bytes: (length) => {
      const bytes = new Uint8Array(length);
      new DataView(bytes.buffer).setUint32(length - 4, ++count);
      return bytes;
    },
  };
}

/** An action of the test. */
export type HostInput =
  | { readonly type: 'start' | 'elect' | 'resign' | 'restart' | 'shutdown' | 'hold-commits' | 'commit' }
  | { readonly type: 'states-initialized' }
  | { readonly type: 'advance'; readonly ms: number }
  | { readonly type: 'fail-next'; readonly error: ErrorCode }
  | { readonly type: 'topics-deleted'; readonly topics: readonly DeletedTopic[] }
  | { readonly type: 'topics'; readonly topics: readonly TestTopic[]; readonly version: number }
  | { readonly type: 'end-transaction'; readonly token: number; readonly end: TransactionEnd }
  | RequestInput;

export type RequestInput = {
  [K in GroupRequestKind]: {
    readonly type: 'request';
    readonly kind: K;
    readonly request: GroupRequest<K>;
    readonly context: GroupRequestContext;
    readonly token: number;
  };
}[GroupRequestKind];

/** An input with the effects that it caused. */
export interface HostStep {
  readonly input: HostInput;
  readonly effects: GroupCoordinatorEffect[];
}

/** A topic of the test's cluster. Each partition has a replica in each of the racks. */
export interface TestTopic {
  readonly id: string;
  readonly name: string;
  readonly partitionCount: number;
  readonly racks: readonly string[];
}

function imageOf(topics: readonly TestTopic[], version: number): ClusterImage {
  const found = topics.map((topic) => ({ ...topic, racksOf: () => topic.racks }));
  return {
    version,
    topicByName: (name) => found.find((topic) => topic.name === name),
    topicById: (id) => found.find((topic) => topic.id === id),
    topicNames: () => found.map(({ name }) => name),
  };
}

function isSameTopic(a: TestTopic, b: TestTopic): boolean {
  return a.id === b.id && a.partitionCount === b.partitionCount && a.racks.join() === b.racks.join();
}

export interface GroupHostOptions {
  readonly config?: Partial<GroupCoordinatorConfig>;
  readonly partitionCount?: number;
  readonly maxBatchBytes?: number;
  readonly random?: Random;
}

export class GroupHost extends MemoryHost<GroupCoordinatorEffect> {
  readonly config: GroupCoordinatorConfig;
  /** All inputs so far. */
  readonly steps: HostStep[] = [];
  readonly responses = new Map<number, RespondEffect>();
  /** The outcomes of ended transactions, by token. */
  readonly ended = new Map<number, ErrorCode>();
  /** The errors of the next appends, in order. */
  readonly #failNext: ErrorCode[] = [];
  /** The IDs of failed appends. */
  readonly failed = new Set<number>();
  /** The requests to the share coordinator that have no result yet. */
  readonly #initializing: StatesToInitialize[] = [];
  #isHoldingCommits = false;
  override coordinator: GroupCoordinator;
  readonly #options: GroupHostOptions;
  readonly #random: Random;
  #topics: readonly TestTopic[] = [];
  #version = -1;
  #lastToken = 0;
  #leaderEpoch = 0;

  constructor(options: GroupHostOptions = {}) {
    super();
    this.#options = options;
    this.#random = options.random ?? countingRandom();
    this.config = newGroupCoordinatorConfig(options.config);
    this.coordinator = this.#create();
    this.#begin({ type: 'start' });
  }

  #begin(input: HostInput): void {
    this.steps.push({ input, effects: [] });
  }

  /** True while the high watermark does not advance. */
  get isHoldingCommits(): boolean {
    return this.#isHoldingCommits;
  }

  /** Stops committing until `commit` is called. */
  holdCommits(): void {
    this.#begin({ type: 'hold-commits' });
    this.#isHoldingCommits = true;
  }

  /** The number of upcoming appends that will fail. */
  get pendingFailureCount(): number {
    return this.#failNext.length;
  }

  /** Makes the next append fail. */
  failNextAppend(error: ErrorCode): void {
    this.#begin({ type: 'fail-next', error });
    this.#failNext.push(error);
  }

  #create(): GroupCoordinator {
    return new GroupCoordinator({
      config: this.config,
      partitionCount: this.#options.partitionCount ?? 1,
      maxBatchBytes: () => this.#options.maxBatchBytes ?? 1_048_588,
      random: this.#random,
      image: imageOf(this.#topics, this.#version),
      logger: silentLogger,
    });
  }

  /** Becomes the leader of a partition and loads it. */
  elect(partition = 0): void {
    this.#begin({ type: 'elect' });
    this.#elect(partition);
  }

  #elect(partition: number): void {
    this.coordinator.onElected(partition, ++this.#leaderEpoch);
    this.settle();
  }

  resign(partition = 0): void {
    this.#begin({ type: 'resign' });
    this.coordinator.onResigned(partition, ++this.#leaderEpoch, this.nowMs);
    this.settle();
  }

  /** Replaces the coordinator with a new one that loads the same logs. */
  restart(): void {
    this.#begin({ type: 'restart' });
    this.coordinator.shutdown(this.nowMs);
    this.settle();
    this.coordinator = this.#create();
    for (const partition of this.logs.keys()) this.#elect(partition);
  }

  shutdown(): void {
    this.#begin({ type: 'shutdown' });
    this.coordinator.shutdown(this.nowMs);
    this.settle();
  }

  topicsDeleted(topics: readonly DeletedTopic[]): void {
    this.#begin({ type: 'topics-deleted', topics });
    this.coordinator.onTopicsDeleted(topics, this.nowMs);
    this.settle();
  }

  /** Completes all requests to initialize share states. */
  statesInitialized(): void {
    this.#begin({ type: 'states-initialized' });
    for (const states of this.#initializing.splice(0)) {
      this.coordinator.onShareStatesInitialized(states, true, this.nowMs);
      this.settle();
    }
  }

  /** Replaces the topics of the cluster. */
  setTopics(topics: readonly TestTopic[]): void {
    const before = this.#topics;
    const version = this.#version + 1;
    this.#begin({ type: 'topics', topics, version });
    const isNew = (topic: TestTopic): boolean => !before.some(({ id }) => id === topic.id);
    const changed = topics.filter((topic) => !before.some((old) => old.name === topic.name && isSameTopic(old, topic)));
    const deleted = before.filter(({ id }) => !topics.some((topic) => topic.id === id));
    this.#topics = topics;
    this.#version = version;
    const change = {
      hasCreatedTopics: topics.some(isNew),
      changedTopics: changed.map(({ name }) => name),
      deletedTopics: deleted.map(({ name }) => name),
    };
    this.coordinator.onMetadataUpdate(imageOf(topics, version), change, this.nowMs);
    this.settle();
  }

  get topics(): readonly TestTopic[] {
    return this.#topics;
  }

  /** Ends a producer's transaction in a partition. `ended` maps the returned token to the outcome. */
  endTransaction(end: TransactionEnd, partition = 0): number {
    const token = ++this.#lastToken;
    this.#begin({ type: 'end-transaction', token, end });
    this.coordinator.endTransaction(partition, end, token, this.nowMs);
    this.settle();
    return token;
  }

  /** Sends a request. `response` returns its response by the returned token. */
  send<K extends GroupRequestKind>(
    kind: K,
    request: GroupRequest<K>,
    context: Partial<GroupRequestContext> = {},
  ): number {
    const token = ++this.#lastToken;
    const full = { apiVersion: 9, clientId: 'client', clientHost: '/127.0.0.1', mayDescribe: () => true, ...context };
    this.#begin({ type: 'request', kind, request, context: full, token } as RequestInput);
    this.coordinator.handleRequest(kind, full, request, token, this.nowMs);
    this.settle();
    return token;
  }

  /** Sends a request and returns its response, which must be available immediately. */
  ask<K extends GroupRequestKind>(
    kind: K,
    request: GroupRequest<K>,
    context: Partial<GroupRequestContext> = {},
  ): GroupResponse<K> {
    const response = this.response(kind, this.send(kind, request, context));
    if (response === null) throw new Error(`${kind} has no response yet`);
    return response;
  }

  /** Returns the response to a request, or null if there is none yet. */
  response<K extends GroupRequestKind>(_kind: K, token: number): GroupResponse<K> | null {
    return (this.responses.get(token)?.response as GroupResponse<K> | undefined) ?? null;
  }

  override advance(ms: number): void {
    this.#begin({ type: 'advance', ms });
    super.advance(ms);
  }

  protected override execute(effect: GroupCoordinatorEffect): void {
    this.steps.at(-1)!.effects.push(effect);
    if (effect.type === 'append' || effect.type === 'appendMarker') this.#append(effect);
    else if (effect.type === 'load') this.loadLog(effect);
    else if (effect.type === 'initializeShareStates') this.#initializing.push(effect.states);
    else if (effect.type === 'transactionEnded') this.ended.set(effect.token, effect.errorCode);
    else if (effect.type === 'respond') {
      if (this.responses.has(effect.token)) throw new Error(`token ${effect.token} has two responses`);
      this.responses.set(effect.token, effect);
    }
  }

  #append(effect: AppendEffect | AppendMarkerEffect): void {
    const { partition, appendId } = effect;
    const error = this.#failNext.shift();
    if (error !== undefined) {
      this.failed.add(appendId);
      this.coordinator.onAppendFailed(partition, appendId, error, this.nowMs);
      return;
    }
    const log = this.log(partition);
    this.appendBatch(this.#batchOf(effect, log.logEndOffset), partition);
    this.coordinator.onAppended(partition, appendId, log.logEndOffset, this.nowMs);
    if (!this.#isHoldingCommits) this.commitLog(partition);
  }

  #batchOf(effect: AppendEffect | AppendMarkerEffect, baseOffset: number): Uint8Array {
    const options = { baseOffset, partitionLeaderEpoch: effect.leaderEpoch };
    if (effect.type === 'appendMarker') {
      const { isCommit, producerId, producerEpoch, coordinatorEpoch } = effect.end;
      const type = isCommit ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
      const marker = { type, producerId, producerEpoch, coordinatorEpoch, timestamp: this.nowMs };
      return buildEndTransactionMarkerBatch({ ...marker, ...options });
    }
    const { records, producer } = effect;
    if (producer === null) return buildBatch({ records, ...options });
    const { producerId, producerEpoch } = producer;
    return buildBatch({ records, ...options, producerId, producerEpoch, isTransactional: true });
  }

  /** Appends a batch to a log without notifying the coordinator. */
  appendBatch(bytes: Uint8Array, partition = 0): void {
    const log = this.log(partition);
    const batch = new RecordBatch(bytes);
    log.batches.push(batch);
    log.logEndOffset = batch.nextOffset;
  }

  /** Commits all logs, and resumes committing appends immediately. */
  commit(): void {
    this.#begin({ type: 'commit' });
    this.#isHoldingCommits = false;
    for (const partition of this.logs.keys()) this.commitLog(partition);
    this.settle();
  }
}
