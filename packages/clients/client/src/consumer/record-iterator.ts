/**
 * The iterators of a consumer, over records and over batches.
 */
import type { Delivery } from '../core/consumer/assigned-partition.ts';
import type { ConsumerRecord } from '../core/consumer/consumer-record.ts';
import { ConsumerBatch } from './consumer-batch.ts';
import { LoopIterator } from './loop-iterator.ts';
import type { RecordSupply } from './record-supply.ts';

/** The number of records that the iterator returns between two checks of the clock. */
const RECORDS_PER_CHECK = 16;

abstract class DeliveryIterator<Item> extends LoopIterator<Item> {
  protected readonly supply: RecordSupply;
  protected delivery: Delivery | undefined;
  readonly #max: number;

  /** `max` is the largest number of records in a delivery. */
  constructor(supply: RecordSupply, max: number, callers: readonly string[]) {
    super(supply.streamAdvice, callers);
    this.supply = supply;
    this.#max = max;
  }

  protected begin(): void {
    this.supply.checkReadable();
  }

  protected release(): void {
    this.finish();
    this.supply.wake();
  }

  /** Ends the current delivery, and resolves with the next one. */
  protected async nextDelivery(): Promise<Delivery | undefined> {
    const { supply, worker } = this;
    this.finish();
    if (supply.slice.isOver) await supply.slice.renew();
    this.delivery = await supply.take(this.#max, worker);
    if (this.delivery !== undefined) supply.inHand.begin(worker);
    return this.delivery;
  }

  protected finish(): void {
    if (this.delivery !== undefined) this.supply.finish(this.delivery);
    this.delivery = undefined;
    this.supply.inHand.end(this.worker);
  }
}

export class RecordIterator<Key, Value> extends DeliveryIterator<ConsumerRecord<Key, Value>> {
  protected advance(): ConsumerRecord<Key, Value> | undefined {
    const delivery = this.delivery!;
    const index = ++delivery.done;
    if (index % RECORDS_PER_CHECK === 0 || !this.supply.mayContinue(delivery)) return undefined;
    return delivery.records[index] as ConsumerRecord<Key, Value>;
  }

  protected async take(): Promise<ConsumerRecord<Key, Value> | undefined> {
    const { supply } = this;
    if (this.delivery !== undefined && supply.slice.isOver) await supply.slice.renew();
    const current = this.delivery;
    const delivery = current !== undefined && supply.mayContinue(current) ? current : await this.nextDelivery();
    return delivery?.records[delivery.done] as ConsumerRecord<Key, Value> | undefined;
  }
}

export class BatchIterator<Key, Value> extends DeliveryIterator<ConsumerBatch<Key, Value>> {
  #batch: ConsumerBatch<Key, Value> | undefined;

  protected advance(): undefined {
    this.#batch!.complete();
  }

  protected async take(): Promise<ConsumerBatch<Key, Value> | undefined> {
    const delivery = await this.nextDelivery();
    this.#batch = delivery && new ConsumerBatch(this.supply, delivery);
    return this.#batch;
  }

  protected override finish(): void {
    this.#batch?.end();
    this.#batch = undefined;
    super.finish();
  }
}
