/**
 * The changelog record that holds a store's times, such as its stream time and how far its final results are emitted.
 *
 * It is a tombstone for a key that no store has, with the times in a header. So Java's library restores it without any
 * effect. The key begins and ends with zeros, because Java's stores read a timestamp from one end or the other.
 */
import { Buffer } from 'node:buffer';
import type { InputRecord, OutgoingRecord } from '../task/task-ports.ts';
import { NO_BYTES } from './fields.ts';

const NAME = '__streams.times';
const KEY = Buffer.concat([Buffer.alloc(9), Buffer.from(NAME), Buffer.alloc(16)]);

/** `times` has the format of commit metadata. */
export function buildTimesRecord(topic: string, partition: number, times: string, timestamp: number): OutgoingRecord {
  const headers = [{ key: NAME, value: Buffer.from(times, 'base64') }];
  return { topic, partition, partitionKey: undefined, key: KEY, value: null, headers, timestamp };
}

/** Returns the times of a changelog record, or undefined if it is an ordinary record. */
export function readTimesRecord({ valueBytes, headers }: InputRecord): string | undefined {
  if (valueBytes !== null || headers[0]?.key !== NAME) return undefined;
  return Buffer.from(headers[0].value ?? NO_BYTES).toString('base64');
}
