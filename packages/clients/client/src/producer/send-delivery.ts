/**
 * The promise that `Producer.send` returns.
 */
import type { KafkaError } from '@skarab/base';
import type { RecordMetadata } from './producer-record.ts';
import type { RecordDelivery } from './record-entry.ts';

export class SendDelivery implements RecordDelivery {
  index = 0;
  readonly promise: Promise<RecordMetadata>;
  /** Whether the caller has stopped waiting for the outcome. */
  isAbandoned = false;
  #resolve!: (metadata: RecordMetadata) => void;
  #reject!: (error: unknown) => void;
  #topic = '';
  #partition = -1;
  #timestamp = -1;

  constructor() {
    this.promise = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
  }

  /** Call this when the record has joined a batch. */
  assign(topic: string, partition: number, timestamp: number): void {
    this.#topic = topic;
    this.#partition = partition;
    this.#timestamp = timestamp;
  }

  /** Rejects the promise immediately. The record's eventual outcome is ignored. */
  abandon(reason: unknown): void {
    this.isAbandoned = true;
    this.#reject(reason);
  }

  onWritten(offset: number, logAppendTimeMs: number): void {
    const timestamp = logAppendTimeMs >= 0 ? logAppendTimeMs : this.#timestamp;
    this.#resolve({ topic: this.#topic, partition: this.#partition, offset, timestamp });
  }

  onFailed(error: KafkaError): void {
    this.#reject(error);
  }
}
