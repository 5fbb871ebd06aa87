/** The HTTP sink task. It sends one request at a time, so records keep their order. */
import { Buffer } from 'node:buffer';
import { type JsonOptions, jsonText } from '@skarab/connect-plugins/data';
import { DataError, type SinkRecord, type SinkTask, type TopicPartition } from '@skarab/connector';
import type { Context, Endpoint } from './endpoint.ts';

interface Item {
  readonly record: SinkRecord;
  readonly bytes: Uint8Array;
}

const keyOf = ({ topic, partition }: TopicPartition): string => `${topic} ${partition}`;

function serializeValue({ valueSchema: schema, value }: SinkRecord, options: JsonOptions): Uint8Array {
  if (value === null || value === undefined)
    throw new DataError(
      'Record value must not be null. Drop tombstones with the transform Filter and the predicate RecordIsTombstone.',
    );
  if (value instanceof Uint8Array) return value;
  return Buffer.from(typeof value === 'string' ? value : jsonText({ schema, value }, options));
}

export class HttpTask implements SinkTask {
  readonly #context: Context;
  readonly #endpoint: Endpoint;
  readonly #json: JsonOptions;
  readonly #batchSize: number;
  readonly #frame: readonly Buffer[];
  /**
   * The last offset per partition that the current `put` has delivered or rejected. A retry of that `put` skips these
   * records.
   */
  readonly #finished = new Map<string, number>();

  constructor(context: Context, endpoint: Endpoint) {
    const { settings, properties } = context;
    this.#context = context;
    this.#endpoint = endpoint;
    this.#json = {
      decimalFormat: settings['decimal.format'] === 'NUMERIC' ? 'numeric' : 'base64',
      replacesNullWithDefault: settings['replace.null.with.default'],
    };
    this.#batchSize = settings['batching.enabled'] ? settings['batch.max.size'] : 1;
    // Read the raw properties, because parsed settings are trimmed and these values may be whitespace.
    const frame = [
      properties['batch.prefix'] ?? '',
      properties['batch.separator'] ?? '\n',
      properties['batch.suffix'] ?? '\n',
    ];
    this.#frame = frame.map((text) => Buffer.from(settings['batching.enabled'] ? text : ''));
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const batch: Item[] = [];
    for (const record of records) {
      if (record.origin.offset <= (this.#finished.get(keyOf(record.origin)) ?? -1)) continue;
      const item = this.#toItem(record);
      if (!(item instanceof DataError)) batch.push(item);
      if (item instanceof DataError || batch.length >= this.#batchSize) await this.#send(batch.splice(0));
      if (item instanceof DataError) this.#reject(record, item);
    }
    await this.#send(batch);
    this.#finished.clear();
  }

  onRevoked(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.#finished.delete(keyOf(partition));
  }

  close(): void {
    this.#endpoint.close();
  }

  #toItem(record: SinkRecord): Item | DataError {
    try {
      return { record, bytes: serializeValue(record, this.#json) };
    } catch (error) {
      if (error instanceof DataError) return error;
      throw error;
    }
  }

  /** Posts a batch. If the endpoint rejects it, the batch is bisected until the offending records are isolated. */
  async #send(batch: readonly Item[]): Promise<void> {
    if (batch.length === 0) return;
    const [prefix, separator, suffix] = this.#frame;
    const parts = batch.flatMap(({ bytes }, index) => [index === 0 ? prefix! : separator!, bytes]);
    const rejection = await this.#endpoint.post(Buffer.concat([...parts, suffix!]));
    if (rejection === undefined) for (const { record } of batch) this.#finish(record);
    else if (batch.length === 1) this.#reject(batch[0]!.record, new DataError(rejection));
    else {
      await this.#send(batch.slice(0, batch.length >> 1));
      await this.#send(batch.slice(batch.length >> 1));
    }
  }

  #reject(record: SinkRecord, error: DataError): void {
    this.#context.reject(record, error);
    this.#finish(record);
  }

  #finish({ origin }: SinkRecord): void {
    this.#finished.set(keyOf(origin), origin.offset);
  }
}
