/**
 * Builds the error or the dead letter queue (DLQ) record for a record that could not be deserialized, processed or
 * produced.
 */
import { Buffer } from 'node:buffer';
import { stackOf } from '@skarab/base';
import { messageOf, StreamsError } from '../streams-error.ts';
import type { ErrorHandler, OutgoingRecord, RecordFailure, RecordMetadata, TaskSettings } from './task-ports.ts';

const CODES = { decode: 'DESERIALIZATION', process: 'PROCESSING', produce: 'PRODUCTION' };
const VERBS = { decode: 'decode', process: 'process', produce: 'write the result of' };
/** Error headers are truncated to this length, so that a DLQ record is unlikely to exceed the broker's size limit. */
const MAX_HEADER_LENGTH = 4096;

export function describeInput({ topic, partition, offset }: RecordMetadata): string {
  return offset < 0 ? `a timer of partition ${partition}` : `the record of ${topic}-${partition} at offset ${offset}`;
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

/** Builds the DLQ record: the input record, with Java's `__streams.errors.*` headers appended. */
export function buildDlqRecord(failure: RecordFailure, topic: string): OutgoingRecord {
  const { error, key, value, timestamp } = failure;
  const facts = {
    exception: error instanceof Error ? error.name : typeof error,
    message: messageOf(error),
    stacktrace: stackOf(error),
    topic: failure.topic,
    partition: String(failure.partition),
    offset: String(failure.offset),
  };

  const added = Object.entries(facts).map(([name, text]) => ({
    key: `__streams.errors.${name}`,
    value: Buffer.from(text.slice(0, MAX_HEADER_LENGTH)),
  }));
  const headers = [...failure.headers, ...added];

  return {
    topic,
    partition: undefined,
    partitionKey: undefined,
    key,
    value,
    headers,
    timestamp: Math.max(timestamp, 0),
  };
}
