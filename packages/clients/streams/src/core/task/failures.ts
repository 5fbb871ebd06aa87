/**
 * Builds the error or the dead letter queue (DLQ) record for a record that could not be deserialized, processed or
 * produced.
 */
import { Buffer } from 'node:buffer';
import { messageOf, stackOf } from '@skarab/base';
import { StreamsError } from '../streams-error.ts';
import type {
  ErrorHandler,
  Header,
  OutgoingRecord,
  RecordFailure,
  RecordMetadata,
  TaskSettings,
} from './task-ports.ts';

const CODES = { decode: 'DESERIALIZATION', process: 'PROCESSING', produce: 'PRODUCTION' };
const VERBS = { decode: 'decode', process: 'process', produce: 'write the result of' };
/** Error headers are truncated to this length, so that a DLQ record is unlikely to exceed the broker's size limit. */
const MAX_HEADER_LENGTH = 4096;
const SHORT_HEADER_LENGTH = 256;

export function describeInput({ topic, partition, offset }: RecordMetadata): string {
  if (offset >= 0) return `the record of ${topic}-${partition} at offset ${offset}`;
  return topic === '' ? `a timer of partition ${partition}` : `an entry of the store behind ${topic}-${partition}`;
}

export function describeFailure(failure: RecordFailure): string {
  return `${failure.processorNodeId} cannot ${VERBS[failure.stage]} ${describeInput(failure)}: ${messageOf(failure.error)}`;
}

export function handlerOf({ onError, deadLetters }: Pick<TaskSettings, 'onError' | 'deadLetters'>): ErrorHandler {
  return onError ?? (() => (deadLetters === undefined ? 'fail' : 'skip'));
}

/**
 * Checks the error handler's return value.
 *
 * @throws StreamsError unless the handler has returned `skip`.
 */
export function checkDecision(decision: unknown, failure: RecordFailure): void {
  if (decision === 'skip') return;
  (decision as Partial<PromiseLike<unknown>> | undefined)?.then?.(undefined, () => undefined);
  const advice =
    decision === 'fail'
      ? 'To go on after such records, set deadLetters or onError.'
      : "onError must return 'skip' or 'fail', and cannot be asynchronous.";
  throw new StreamsError(CODES[failure.stage], `${describeFailure(failure)}. ${advice}`, { cause: failure.error });
}

/** Serializes the key or value of a record that has no serialized form, as well as that is possible. */
export function toBytes(field: unknown): Uint8Array | null {
  if (field === null || field === undefined) return null;
  if (field instanceof Uint8Array || typeof field === 'string') return Buffer.from(field);
  try {
    return Buffer.from(JSON.stringify(field, (_, part) => (typeof part === 'bigint' ? String(part) : part)));
  } catch {
    return Buffer.from(Object.prototype.toString.call(field));
  }
}

/**
 * Builds the forms of a DLQ record, from the most complete to the smallest. The first is the input record with Java's
 * `__streams.errors.*` headers appended. The others are for a record that is too large with them.
 *
 * Their timestamp is the time of the failure, because the record's own timestamp may be what a broker has rejected.
 */
export function buildDlqRecords(failure: RecordFailure, topic: string, nowMs: number): OutgoingRecord[] {
  const { error, key, value, headers: own } = failure;
  const toHeaders = (facts: Record<string, string>, maxLength: number): Header[] =>
    Object.entries(facts).map(([name, text]) => ({
      key: `__streams.errors.${name}`,
      value: Buffer.from(text.slice(0, maxLength)),
    }));

  const cause = { exception: error instanceof Error ? error.name : typeof error, message: messageOf(error) };
  const place = { topic: failure.topic, partition: String(failure.partition), offset: String(failure.offset) };
  const full = toHeaders({ ...cause, stacktrace: stackOrMessageOf(error), ...place }, MAX_HEADER_LENGTH);
  const short = toHeaders({ ...cause, ...place }, SHORT_HEADER_LENGTH);
  const without = (omitted: string) => [...short, ...toHeaders({ omitted }, SHORT_HEADER_LENGTH)];

  return [
    { key, value, headers: [...own, ...full] },
    { key, value, headers: [...own, ...short] },
    { key, value, headers: own },
    { key, value: null, headers: [...own, ...without('value')] },
    { key: null, value: null, headers: without('key, value, headers') },
  ].map((form) => ({ topic, partition: undefined, partitionKey: undefined, timestamp: Math.floor(nowMs), ...form }));
}

function stackOrMessageOf(error: unknown): string {
  try {
    return stackOf(error);
  } catch {
    return messageOf(error);
  }
}
