/**
 * Iterates over the records of a share consumer. Asking for the next record accepts the previous record. Ending the
 * loop releases the current record.
 */

import { runAs } from '../consumer/in-progress-work.ts';
import { LoopIterator } from '../consumer/loop-iterator.ts';
import { AcknowledgeType, type ShareRecord } from '../core/share/share-record.ts';
import type { ShareSupply } from './share-supply.ts';

export const STREAM_ADVICE = 'use forEach(), or acquire() and settle()';

export class ShareIterator<Key, Value> extends LoopIterator<ShareRecord<Key, Value>> {
  readonly #supply: ShareSupply;
  #record: ShareRecord<Key, Value> | undefined;
  #isReading = false;

  /**
   * `callers` is omitted for the iterator that `handleAll` uses. That iterator does not read ahead, so it need not
   * check who is calling.
   */
  constructor(supply: ShareSupply, callers?: readonly string[]) {
    super(callers && STREAM_ADVICE, callers ?? []);
    this.#supply = supply;
  }

  /** Calls `handler` for each record, until the consumer stops or `stop` is called. */
  handleAll(handler: (record: ShareRecord<Key, Value>) => unknown): Promise<void> {
    return runAs(this.worker, async () => {
      for await (const record of this) {
        // Clear the callers. All handlers run inside this one function, so the stack trace cannot tell which handler
        // has called `close`.
        this.worker.callers = [];
        await handler(record);
      }
    });
  }

  /** Ends the loop after its current record. */
  stop(): void {
    this.worker.isOver = true;
    this.#supply.wake();
  }

  protected begin(): void {
    this.#supply.beginLoop();
    this.#isReading = true;
  }

  protected advance(): undefined {
    this.#finish(this.#record!.outcome);
  }

  protected async take(): Promise<ShareRecord<Key, Value> | undefined> {
    const supply = this.#supply;
    if (supply.slice.isOver) await supply.slice.renew();
    this.#record = (await supply.take(this.worker)) as ShareRecord<Key, Value> | undefined;
    if (this.#record !== undefined) supply.inHand.begin(this.worker);
    return this.#record;
  }

  protected release(): void {
    const isRejected = this.#record?.outcome === AcknowledgeType.REJECT;
    this.#finish(isRejected ? AcknowledgeType.REJECT : AcknowledgeType.RELEASE);
    if (this.#isReading) this.#supply.endLoop();
    this.#isReading = false;
    this.#supply.wake();
  }

  #finish(type: AcknowledgeType): void {
    if (this.#record !== undefined) this.#supply.finish(this.#record, type);
    this.#record = undefined;
    this.#supply.inHand.end(this.worker);
  }
}
