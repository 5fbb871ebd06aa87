/**
 * The state that deciders read: the newest metadata image, its partition index, and the active controller's in-memory
 * state about brokers.
 *
 * Deciders never change the image; only `apply`, `loadSnapshot` and `deactivate` do.
 */
import { assert, type Steps } from '@skarab/base';
import { isElrEnabled, metadataVersionOrThrow } from '../image/features-image.ts';
import type { MetadataImage } from '../image/metadata-image.ts';
import type { MetadataProvenance } from '../image/provenance.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';
import type { ImageWriterOptions } from '../registration/partition-registration.ts';
import { type MetadataBatch, MetadataStateMachine, type MetadataUpdate } from '../state-machine.ts';
import { BrokerHeartbeats } from './broker-heartbeats.ts';
import { PartitionIndex } from './partition-index.ts';

export class ControllerState {
  readonly #metadata = new MetadataStateMachine();
  readonly #sessionTimeoutMs: number;
  #index = new PartitionIndex();
  #heartbeats: BrokerHeartbeats | null = null;
  /** For each broker, an offset at or after its last registration record. */
  readonly #registrationOffsets = new Map<number, number>();

  constructor(sessionTimeoutMs: number) {
    this.#sessionTimeoutMs = sessionTimeoutMs;
  }

  /** The newest image, committed or not. */
  get image(): MetadataImage {
    return this.#metadata.tip;
  }

  get stableImage(): MetadataImage {
    return this.#metadata.stable;
  }

  get index(): PartitionIndex {
    return this.#index;
  }

  get transactionStartOffset(): number {
    return this.#metadata.transactionStartOffset;
  }

  /** The heartbeat state of the brokers. May be read only while this controller is active. */
  get heartbeats(): BrokerHeartbeats {
    assert(this.#heartbeats !== null, 'the controller is not active');
    return this.#heartbeats;
  }

  /**
   * The level of `metadata.version`.
   *
   * @throws StateError if the bootstrap records have not been applied yet.
   */
  get metadataVersion(): number {
    return metadataVersionOrThrow(this.image.features);
  }

  get elrEnabled(): boolean {
    return isElrEnabled(this.image.features);
  }

  get writerOptions(): ImageWriterOptions {
    return { metadataVersion: this.metadataVersion, elrEnabled: this.elrEnabled };
  }

  /** Returns the offset that a broker must have applied before it is unfenced; undefined if it is not registered. */
  registrationOffset(brokerId: number): number | undefined {
    return this.#registrationOffsets.get(brokerId);
  }

  /**
   * Becomes the active controller and starts sessions for all unfenced brokers. The session of `endedBrokerId` starts
   * as already expired.
   */
  activate(nowMs: number, endedBrokerId: number | null = null): void {
    const heartbeats = new BrokerHeartbeats(this.#sessionTimeoutMs);
    for (const broker of this.image.cluster.brokers.values()) {
      heartbeats.register(broker.id, broker.fenced);
      if (!broker.fenced)
        heartbeats.assumeAlive(broker, broker.id === endedBrokerId ? Number.NEGATIVE_INFINITY : nowMs);
    }
    this.#heartbeats = heartbeats;
  }

  /** Called when this controller stops being active. Drops the broker sessions and all uncommitted records. */
  deactivate(): void {
    this.#heartbeats = null;
    this.#metadata.revert();
    this.#rebuild();
  }

  apply(batch: MetadataBatch): void {
    const before = this.image;
    const delta = this.#metadata.apply(batch);
    if (delta === null) this.#index = PartitionIndex.of(this.image.topics);
    else if (delta.topics !== null) this.#index.update(delta.topics);
    for (const [index, record] of batch.records.entries()) this.#followBroker(record, before, batch.baseOffset + index);
  }

  /**
   * Replaces all metadata with the contents of a snapshot. The generator yields between records, and the state changes
   * only after the last record.
   */
  *loadSnapshot(records: Iterable<MetadataRecord>, provenance: MetadataProvenance): Steps<MetadataUpdate> {
    const update = yield* this.#metadata.loadSnapshot(records, provenance);
    this.#rebuild();
    return update;
  }

  /** Returns the image updates up to the committed `offset`, which may now be published. */
  commitTo(offset: number): readonly MetadataUpdate[] {
    return this.#metadata.commitTo(offset);
  }

  #rebuild(): void {
    this.#index = PartitionIndex.of(this.image.topics);
    this.#registrationOffsets.clear();
    for (const id of this.image.cluster.brokers.keys()) {
      this.#registrationOffsets.set(id, this.image.provenance.lastContainedOffset);
    }
  }

  /** Updates a broker's heartbeat state after a record about that broker has been applied. */
  #followBroker(record: MetadataRecord, before: MetadataImage, offset: number): void {
    const heartbeats = this.#heartbeats;
    if (record.type === 'RegisterBrokerRecord') {
      const { brokerId, fenced } = record.data;
      this.#registrationOffsets.set(brokerId, offset);
      if (before.cluster.brokers.has(brokerId)) heartbeats?.remove(brokerId);
      heartbeats?.register(brokerId, fenced);
    } else if (record.type === 'UnregisterBrokerRecord') {
      this.#registrationOffsets.delete(record.data.brokerId);
      heartbeats?.remove(record.data.brokerId);
    } else if (record.type === 'BrokerRegistrationChangeRecord') {
      const broker = this.image.cluster.brokers.get(record.data.brokerId);
      if (broker !== undefined) heartbeats?.register(broker.id, broker.fenced);
    }
  }
}
