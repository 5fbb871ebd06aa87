import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startBroker } from '@skarab/testing';
import { RecordSequence } from '../src/core/record-sequence.ts';
import { TopicAppender } from '../src/host/topic-appender.ts';

test('a write that has failed is not made later', async () => {
  await using broker = await startBroker({ topics: ['_schemas'] });
  const appender = new TopicAppender(await broker.client(), '_schemas');

  try {
    const writer = { producerId: 7, epoch: 1 };
    const [sequence, late] = [new RecordSequence(writer), new RecordSequence(writer)];
    await appender.append(sequence.pendingNoops, 10_000, sequence);
    late.begin(1);
    late.written();

    // A request with two records gets no response. It reaches the broker after the next one.
    sequence.begin(2);
    await appender.append(sequence.pendingNoops, 10_000, sequence);
    const records = [1, 2].map((version) => ({ keytype: 'SCHEMA', subject: 'late', version }) as const);
    await appender.append(records, 10_000, late);
    await appender.append([{ keytype: 'MODE', subject: 'last', mode: undefined }], 10_000, sequence);
    const messages = await broker.messages('_schemas');
    const types = messages.map(({ key }) => (JSON.parse(String(key)) as { keytype: string }).keytype);
    assert.deepEqual(types, ['NOOP', 'NOOP', 'NOOP', 'MODE']);
  } finally {
    await appender.close();
  }
});
