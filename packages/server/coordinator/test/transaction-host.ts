/**
 * The transaction coordinator's host for tests, with in-memory logs and partitions that accept markers.
 *
 * Appends succeed and are committed immediately, and markers are written immediately, unless the test sets one of the
 * fields.
 */
import { silentLogger } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import { buildBatch, RecordBatch } from '@skarab/records';
import {
  type AppendEffect,
  type LoadEffect,
  newTransactionCoordinatorConfig,
  TransactionCoordinator,
  type TransactionRequest,
  type TransactionRequestKind,
  type TransactionResponse,
  type WriteMarkersEffect,
} from '../src/index.ts';
import type { TransactionCoordinatorConfig } from '../src/transaction/transaction-coordinator-config.ts';
import type { TransactionCoordinatorEffect } from '../src/transaction/transaction-effects.ts';
import { MemoryHost } from './memory-host.ts';

export interface TransactionHostOptions {
  readonly config?: Partial<TransactionCoordinatorConfig>;
  readonly partitionCount?: number;
  readonly transactionVersion?: number;
}

export class TransactionHost extends MemoryHost<TransactionCoordinatorEffect> {
  override readonly coordinator: TransactionCoordinator;
  readonly responses = new Map<number, unknown>();
  /** All requested markers, in order. */
  readonly markers: WriteMarkersEffect[] = [];
  /** Markers that are held back while `isHoldingMarkers`. */
  readonly heldMarkers: WriteMarkersEffect[] = [];
  nextProducerId: number | null = 100;
  transactionVersion: number;
  /** The errors of the next appends, in order. */
  readonly failNext: ErrorCode[] = [];
  isHoldingCommits = false;
  isHoldingMarkers = false;
  /** Returns the error of the marker for a partition. */
  markerError: (topic: string, partition: number) => ErrorCode = () => ErrorCode.NONE;
  readonly #partitionCount: number;
  #epoch = 0;
  #lastToken = 0;

  constructor({ config = {}, partitionCount = 1, transactionVersion = 2 }: TransactionHostOptions = {}) {
    super();
    this.#partitionCount = partitionCount;
    this.transactionVersion = transactionVersion;
    this.coordinator = new TransactionCoordinator({
      config: newTransactionCoordinatorConfig(config),
      partitionCount: () => partitionCount,
      maxBatchBytes: () => 1_000_000,
      takeProducerId: () => (this.nextProducerId === null ? null : this.nextProducerId++),
      transactionVersion: () => this.transactionVersion,
      logger: silentLogger,
    });
  }

  /** Becomes the leader of all partitions in a new epoch, and loads them. */
  elect(): void {
    this.#epoch++;
    for (let partition = 0; partition < this.#partitionCount; partition++) {
      this.coordinator.onElected(partition, this.#epoch);
      this.settle();
    }
  }

  /** Resigns from all partitions. */
  resign(): void {
    for (let partition = 0; partition < this.#partitionCount; partition++)
      this.coordinator.onResigned(partition, null, this.nowMs);
    this.settle();
  }

  /** Sends a request; returns its token. */
  send<K extends TransactionRequestKind>(kind: K, request: TransactionRequest<K>): number {
    const token = ++this.#lastToken;
    this.coordinator.handleRequest(kind, request, token, this.nowMs);
    this.settle();
    return token;
  }

  /** Sends a request and returns its response, which must be available immediately. */
  ask<K extends TransactionRequestKind>(kind: K, request: TransactionRequest<K>): TransactionResponse<K> {
    const token = this.send(kind, request);
    if (!this.responses.has(token)) throw new Error(`${kind} has no response yet`);
    return this.responses.get(token) as TransactionResponse<K>;
  }

  /** Commits all logs, and resumes committing appends immediately. */
  commit(): void {
    this.isHoldingCommits = false;
    for (const partition of this.logs.keys()) this.commitLog(partition);
    this.settle();
  }

  /** Writes the held markers, and resumes writing markers immediately. */
  releaseMarkers(): void {
    this.isHoldingMarkers = false;
    for (const effect of this.heldMarkers.splice(0)) this.#writeMarkers(effect);
    this.settle();
  }

  /** Returns a new host that has loaded the logs of this one. */
  reloaded(): TransactionHost {
    const fresh = new TransactionHost({
      partitionCount: this.#partitionCount,
      transactionVersion: this.transactionVersion,
    });
    fresh.nowMs = this.nowMs;
    fresh.isHoldingMarkers = true;
    for (const [partition, log] of this.logs) fresh.logs.set(partition, { ...log, batches: [...log.batches] });
    fresh.elect();
    return fresh;
  }

  protected override execute(effect: TransactionCoordinatorEffect): void {
    switch (effect.type) {
      case 'append':
        this.#append(effect);
        break;
      case 'load':
        this.#load(effect);
        break;
      case 'writeMarkers':
        this.markers.push(effect);
        if (this.isHoldingMarkers) this.heldMarkers.push(effect);
        else this.#writeMarkers(effect);
        break;
      case 'respond':
        if (this.responses.has(effect.token)) throw new Error(`token ${effect.token} has two responses`);
        this.responses.set(effect.token, effect.response);
        break;
      case 'appendMarker':
        throw new Error('unexpected transaction in __transaction_state');
    }
  }

  #writeMarkers(effect: WriteMarkersEffect): void {
    const results = effect.partitions.map((at) => ({ ...at, errorCode: this.markerError(at.topic, at.partition) }));
    this.coordinator.onMarkersWritten(effect, results, this.nowMs);
  }

  #append({ partition, appendId, records, leaderEpoch }: AppendEffect): void {
    const error = this.failNext.shift() ?? ErrorCode.NONE;
    if (error !== ErrorCode.NONE) {
      this.coordinator.onAppendFailed(partition, appendId, error, this.nowMs);
      return;
    }
    const log = this.log(partition);
    const batch = new RecordBatch(
      buildBatch({ records, baseOffset: log.logEndOffset, partitionLeaderEpoch: leaderEpoch }),
    );
    log.batches.push(batch);
    log.logEndOffset = batch.nextOffset;
    this.coordinator.onAppended(partition, appendId, log.logEndOffset, this.nowMs);
    if (!this.isHoldingCommits) this.commitLog(partition);
  }

  #load(effect: LoadEffect): void {
    // Everything in the log is committed, because it has no other replicas.
    const log = this.log(effect.partition);
    log.highWatermark = log.logEndOffset;
    this.loadLog(effect);
  }
}
