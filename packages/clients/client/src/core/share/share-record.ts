import type { Buffer } from 'node:buffer';
import { StateError } from '@skarab/base';
import type { RecordPositions } from '@skarab/records';
import { ConsumerRecord, type RecordSource } from '../consumer/consumer-record.ts';
import { Lifetime } from '../consumer/lifetime.ts';

/** The ways to acknowledge a record. Source: org.apache.kafka.clients.consumer.AcknowledgeType. */
export const AcknowledgeType = { GAP: 0, ACCEPT: 1, RELEASE: 2, REJECT: 3, RENEW: 4 } as const;
export type AcknowledgeType = (typeof AcknowledgeType)[keyof typeof AcknowledgeType];

/**
 * A record that a share consumer has acquired. No other member of the group gets the record while this member holds its
 * lock.
 */
export class ShareRecord<Key = Buffer, Value = Buffer> extends ConsumerRecord<Key, Value> {
  /** The number of times that the record has been delivered, including this delivery. */
  readonly deliveryCount: number;
  #outcome: AcknowledgeType = AcknowledgeType.ACCEPT;
  /** Created on first use, because most handlers need no signal. */
  #lifetime: Lifetime | undefined;
  #state: 'inLoop' | 'acquired' | 'finished' = 'inLoop';

  /** @internal Share consumers create the records. */
  constructor(source: RecordSource, positions: RecordPositions, leaderEpoch: number, deliveryCount: number) {
    super(source, positions, leaderEpoch);
    this.deliveryCount = deliveryCount;
  }

  /**
   * The acknowledgement that is sent once the application has finished the record: ACCEPT, unless `release` or `reject`
   * was called.
   */
  get outcome(): AcknowledgeType {
    return this.#outcome;
  }

  /**
   * Aborts when this member loses its share session, so that the record may go to another member. Use it to cancel slow
   * handlers.
   */
  override get signal(): AbortSignal {
    this.#lifetime ??= new Lifetime();
    return this.#lifetime.signal;
  }

  /**
   * Marks the record as no longer belonging to this member, and aborts its signal.
   * @internal
   */
  lose(): void {
    this.#lifetime ??= new Lifetime();
    this.#lifetime.end();
  }

  /**
   * Asks the broker to deliver the record again, to any member.
   *
   * @throws StateError unless a loop or handler is still working on the record.
   */
  release(): void {
    this.#decide(AcknowledgeType.RELEASE);
  }

  /**
   * Asks the broker never to deliver the record again, because it cannot be processed.
   *
   * @throws the same errors as `release`.
   */
  reject(): void {
    this.#decide(AcknowledgeType.REJECT);
  }

  /**
   * Sets the state of the record: `acquired` when `acquire` returns it, and `finished` when its acknowledgement is
   * sent.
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
