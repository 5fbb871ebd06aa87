import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildBatch, RecordBatch, RecordReader } from '@skarab/records';
import { recordContexts } from './record-contexts.ts';

const traceId = '4bf92f3577b34da6a3ce929d0e0e4736';
const spanId = '00f067aa0ba902b7';

const record = (value: string, traceparent?: string, tracestate?: string) => ({
  timestamp: 0,
  key: null,
  value: Buffer.from(value),
  headers: Object.entries({ traceparent, tracestate }).flatMap(([key, text]) =>
    text === undefined ? [] : [{ key, value: Buffer.from(text) }],
  ),
});

test('finds the sampled contexts in the headers of records', () => {
  const batch = buildBatch({
    records: [
      record('none'),
      record('sampled', `00-${traceId}-${spanId}-01`, 'a=1'),
      record('not sampled', `00-${traceId}-${spanId}-00`),
      record('malformed', `00-${traceId}-xyz-01`),
      record('no trace', `00-${'0'.repeat(32)}-${spanId}-01`),
      record('a later version', `01-${traceId}-${spanId}-03-more`),
      record('too many', `00-${traceId}-${spanId}-01`),
    ],
  });
  assert.deepEqual(recordContexts(Buffer.concat([batch, batch.subarray(0, 80)]), 2), [
    { offset: 1, traceId, spanId, traceState: 'a=1' },
    { offset: 5, traceId, spanId, traceState: '' },
  ]);
});

test('skips compressed and malformed batches', () => {
  const records = [record('sampled', `00-${traceId}-${spanId}-01`)];
  assert.deepEqual(recordContexts(buildBatch({ records, compression: 'gzip' }), 9), []);
  const malformed = Buffer.from(buildBatch({ records }));
  malformed[61] = 0x7f;
  assert.deepEqual(recordContexts(malformed, 9), []);
  assert.deepEqual(recordContexts(Buffer.from('traceparent'), 9), []);
});

test('recognizes the flag of sampled contexts among others', () => {
  const end = `-${'x'.repeat(20)}`;
  const flags = ['02', '03', '0a', '0b', 'f0', 'ff', `01${end}`, `00${end}`];
  const batch = buildBatch({ records: flags.map((text) => record(text, `01-${traceId}-${spanId}-${text}`)) });
  assert.deepEqual(
    recordContexts(batch, 9).map(({ offset }) => offset),
    [1, 3, 5, 6],
  );
});

test('decodes only the headers of records with a sampled context', () => {
  const unsampled = `00-${traceId}-${spanId}-00`;
  const batch = Buffer.from(
    buildBatch({ records: [record('a', unsampled), record('b', `00-${traceId}-${spanId}-01`)] }),
  );
  const reader = new RecordReader(new RecordBatch(batch));
  reader.next();
  // A negative number of headers.
  batch[reader.headersStart] = 1;
  const compressed = buildBatch({ records: [record('c', unsampled)], compression: 'gzip' });
  assert.deepEqual(
    recordContexts(Buffer.concat([compressed, batch]), 9).map(({ offset }) => offset),
    [1],
  );
});
