import type { Buffer } from 'node:buffer';
import { StateError } from '@skarab/base';
import type { RecordPositions } from '@skarab/records';
import { ConsumerRecord, type RecordSource } from '../consumer/consumer-record.ts';
import { Lifetime } from '../consumer/lifetime.ts';

/** What becomes of a record. Source: org.apache.kafka.clients.consumer.AcknowledgeType. */
export const AcknowledgeType = { GAP: 0, ACCEPT: 1, RELEASE: 2, REJECT: 3, RENEW: 4 } as const;
export type AcknowledgeType = (typeof AcknowledgeType)[keyof typeof AcknowledgeType];

/** A record of a share group. No other member gets it while this one works on it. */
export class ShareRecord<Key = Buffer, Value = Buffer> extends ConsumerRecord<Key, Value> {
  /** How often the record has been delivered, including this time. */
  readonly deliveryCount: number;
  #outcome: AcknowledgeType = AcknowledgeType.ACCEPT;
  /** Created when it is first used. */
  #lifetime: Lifetime | undefined;
  #state: 'inLoop' | 'acquired' | 'finished' = 'inLoop';

  constructor(source: RecordSource, positions: RecordPositions, leaderEpoch: number, deliveryCount: number) {
    super(source, positions, leaderEpoch);
    this.deliveryCount = deliveryCount;
  }

  /** What is acknowledged when the application has finished the record. */
  get outcome(): AcknowledgeType {
    return this.#outcome;
  }

  /** Aborts when the broker gives the record to another member, because this one has lost its session. For handlers that take long. */
  override get signal(): AbortSignal {
    this.#lifetime ??= new Lifetime();
    return this.#lifetime.signal;
  }

  /**
   * The record does not belong to this member any more.
   * @internal
   */
  lose(): void {
    this.#lifetime ??= new Lifetime();
    this.#lifetime.end();
  }

  /** Has the record delivered again, to any member, once this one has finished it. Errors: StateError unless a loop has the record in hand. */
  release(): void {
    this.#decide(AcknowledgeType.RELEASE);
  }

  /** Has the record never delivered again, because it cannot be processed. Errors: as of `release`. */
  reject(): void {
    this.#decide(AcknowledgeType.REJECT);
  }

  /**
   * Call this when `acquire` returns the record, and when its outcome is sent.
   * @internal
   */
  enter(state: 'acquired' | 'finished'): void {
    this.#state = state;
  }

  #decide(outcome: AcknowledgeType): void {
    if (this.#state === 'acquired') throw new StateError('a record of acquire() gets its outcome from settle()');
    if (this.#state === 'finished')
      throw new StateError('the record has its outcome already: decide before the loop or the handler moves on');
    this.#outcome = outcome;
  }
}
