/**
 * Tracks the records that a share consumer has acquired, and the acknowledgements that brokers have not confirmed yet.
 */
import { type Logger, partitionName, type TopicPartition } from '@skarab/base';
import { ErrorCode, errorName } from '@skarab/protocol';
import { AcknowledgeType } from '../core/share/share-record.ts';
import type { AnyShareRecord, ShareSession } from '../core/share/share-session.ts';

/** The records of one partition whose acknowledgements a broker has received. */
export interface AcknowledgedRecords extends TopicPartition {
  /** The offset of each acknowledged record. */
  readonly offsets: readonly number[];
  /** The error code if the broker rejected the acknowledgements. The records will then be delivered again. */
  readonly error: string | undefined;
}

/** An outcome that the broker has not confirmed yet. */
interface SentOutcome {
  readonly session: ShareSession;
  readonly onConfirmed: (isConfirmed: boolean) => void;
}

/** A record that is locked for this consumer. */
interface Held {
  readonly session: ShareSession;
  lockedAtMs: number;
  /** Set while the application waits for an extension of the lock. */
  renewal?: PromiseWithResolvers<boolean> | undefined;
}

/**
 * The acknowledgement types that the application chooses. The other two types, GAP and RENEW, are sent by the client
 * itself.
 */
const OUTCOMES: ReadonlySet<AcknowledgeType> = new Set([
  AcknowledgeType.ACCEPT,
  AcknowledgeType.RELEASE,
  AcknowledgeType.REJECT,
]);

export class HeldRecords {
  readonly #logger: Logger;
  readonly #onAcknowledged: ((acknowledged: AcknowledgedRecords) => void) | undefined;
  readonly #held = new Map<AnyShareRecord, Held>();
  /** The unconfirmed outcomes, keyed by `placeOf`. */
  readonly #sent = new Map<string, SentOutcome>();

  constructor(logger: Logger, onAcknowledged: ((acknowledged: AcknowledgedRecords) => void) | undefined) {
    this.#logger = logger;
    this.#onAcknowledged = onAcknowledged;
  }

  add(records: readonly AnyShareRecord[], session: ShareSession, lockedAtMs: number): void {
    for (const record of records) this.#held.set(record, { session, lockedAtMs });
  }

  has(record: AnyShareRecord): boolean {
    return this.#held.has(record);
  }

  hasAnyOf(session: ShareSession): boolean {
    return this.#held.values().some((held) => held.session === session);
  }

  /**
   * Queues the acknowledgement for the next request. Does nothing if this consumer no longer holds the record's lock.
   */
  acknowledge(record: AnyShareRecord, type: AcknowledgeType): void {
    const held = this.#held.get(record);
    if (held === undefined) return;
    held.session.acknowledge(record, type);
    endRenewal(held, false);
    this.#held.delete(record);
  }

  /**
   * Call this before `acknowledge`. Resolves with true once the broker has stored the outcome, and with false if that
   * failed or is unknown.
   */
  confirmation(record: AnyShareRecord): Promise<boolean> {
    const session = this.#held.get(record)?.session;
    if (session === undefined) return Promise.resolve(false);
    return new Promise((onConfirmed) => this.#sent.set(placeOf(record, record.offset), { session, onConfirmed }));
  }

  /** Makes the lock of a record due for an extension. Resolves with whether the broker has extended it. */
  renew(record: AnyShareRecord): Promise<boolean> {
    const held = this.#held.get(record);
    if (held === undefined) return Promise.resolve(false);
    held.lockedAtMs = Number.NEGATIVE_INFINITY;
    held.renewal ??= Promise.withResolvers();
    return held.renewal.promise;
  }

  /** Returns the records of a session whose locks must be extended now. */
  takeDue(session: ShareSession, nowMs: number): AnyShareRecord[] {
    const due: AnyShareRecord[] = [];
    if (session.lockTimeoutMs === 0) return due;
    for (const [record, held] of this.#held) {
      if (held.session !== session) continue;
      if (!session.canRenew) endRenewal(held, false);
      if (nowMs - held.lockedAtMs < session.lockTimeoutMs / 2) continue;
      held.lockedAtMs = nowMs;
      due.push(record);
    }
    return due;
  }

  /**
   * Removes and returns the records that a session had acquired. Call this when the session has ended, because the
   * broker then releases them.
   */
  lose(session: ShareSession): AnyShareRecord[] {
    const lost = [...this.#held].flatMap(([record, held]) => (held.session === session ? [record] : []));
    for (const record of lost) {
      endRenewal(this.#held.get(record)!, false);
      this.#held.delete(record);
      record.lose();
    }
    for (const [place, sent] of this.#sent) if (sent.session === session) this.#confirm(place, false);
    return lost;
  }

  onAcknowledged(
    { topic, partition }: TopicPartition,
    types: ReadonlyMap<number, AcknowledgeType>,
    errorCode: ErrorCode,
  ): void {
    const error = errorCode === ErrorCode.NONE ? undefined : errorName(errorCode);
    if (error !== undefined)
      this.#logger.warn({ topic, partition, error }, 'records were not acknowledged and will be delivered again');
    if (types.values().some((type) => type === AcknowledgeType.RENEW))
      for (const [record, held] of this.#held)
        if (record.topic === topic && record.partition === partition && types.has(record.offset))
          endRenewal(held, error === undefined);

    if (this.#sent.size === 0 && this.#onAcknowledged === undefined) return;
    const offsets = [...types].flatMap(([offset, type]) => (OUTCOMES.has(type) ? [offset] : []));
    for (const offset of offsets) this.#confirm(placeOf({ topic, partition }, offset), error === undefined);
    if (offsets.length > 0) this.#onAcknowledged?.({ topic, partition, offsets, error });
  }

  #confirm(place: string, isConfirmed: boolean): void {
    this.#sent.get(place)?.onConfirmed(isConfirmed);
    this.#sent.delete(place);
  }
}

function endRenewal(held: Held, isRenewed: boolean): void {
  held.renewal?.resolve(isRenewed);
  held.renewal = undefined;
}

function placeOf(partition: TopicPartition, offset: number): string {
  return `${partitionName(partition)}@${offset}`;
}
