import type { Writable } from 'node:stream';
import { promisify } from 'node:util';
import type { Consumer, ConsumerRecord, openTelemetry } from '@skarab/client';

type Orders = Consumer<Buffer, string>;
type Save = (record: ConsumerRecord<Buffer, string>) => Promise<void>;

export async function sideBySide(consumer: Orders, save: Save): Promise<void> {
  // #region forEach
  await consumer.forEach(save, { concurrency: 64, order: 'key' });
  // #endregion
}

interface Database {
  insert(orders: readonly (string | null)[]): Promise<void>;
}

export async function inBatches(consumer: Orders, database: Database): Promise<void> {
  // #region batches
  for await (const batch of consumer.batches()) await database.insert(batch.records.map(({ value }) => value));
  // #endregion
}

export async function intoStream(consumer: Orders, stream: Writable): Promise<void> {
  // #region stream
  const write = promisify<unknown, void>(stream.write).bind(stream);
  for await (const record of consumer) await write(record);
  // #endregion
}

export async function traced(consumer: Orders, tracing: ReturnType<typeof openTelemetry>, save: Save): Promise<void> {
  // #region traced
  for await (const record of consumer) await tracing.process(record, () => save(record));
  // #endregion
}

export async function withoutInvalid(consumer: Orders, save: (order: string | null) => Promise<void>): Promise<void> {
  // #region withoutInvalid
  for await (const record of consumer) {
    let order: string | null;
    try {
      order = record.value;
    } catch (error) {
      console.error(`skipped ${record.topic}-${record.partition} at ${record.offset}: ${error}`);
      continue;
    }
    await save(order);
  }
  // #endregion
}
