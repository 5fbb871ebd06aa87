import type { AnyRecord } from '../core/consumer/assigned-partition.ts';
import type { RecordSource } from '../core/consumer/consumer-record.ts';

/**
 * Lets the deserializers load what they need for these records, such as schemas. Returns a promise to wait for, or
 * undefined if nothing has to be loaded.
 */
export function prepare(
  records: readonly AnyRecord[],
  { key, value, keyContext, valueContext }: RecordSource,
): Promise<unknown> | undefined {
  if (key.prepare === undefined && value.prepare === undefined) return undefined;
  const promises: Promise<void>[] = [];

  try {
    for (const record of records) {
      const { keyBytes, valueBytes } = record;
      const forKey = keyBytes === null ? undefined : key.prepare?.(keyBytes, keyContext, record);
      if (forKey !== undefined) promises.push(forKey);
      const forValue = valueBytes === null ? undefined : value.prepare?.(valueBytes, valueContext, record);
      if (forValue !== undefined) promises.push(forValue);
    }
  } catch (error) {
    // Return the error as a rejected promise instead of throwing it, because the promises collected so far may reject
    // too and need a handler.
    promises.push(Promise.reject(error));
  }

  return promises.length === 0 ? undefined : Promise.all(promises);
}
