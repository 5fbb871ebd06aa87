import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildBatch } from '@skarab/records';
import { startBroker } from '@skarab/testing';
import { Kafka } from '../kafka.ts';
import { writeBatch } from './write-batch.ts';

test('a batch that is split has one outcome, which is a failure if any part fails', async (t) => {
  await using broker = await startBroker({ topics: ['t'], config: { 'message.max.bytes': 1000 } });
  const producer = new Kafka({ bootstrapServers: broker.bootstrapServers }).producer();
  t.after(() => producer.close());
  const outcomes: (number | string)[] = [];

  const write = (sizes: number[], offsets = sizes.map((_, index) => 70 + index)): Promise<void> => {
    const records = sizes.map((size, index) => ({
      offset: offsets[index]!,
      timestamp: Date.now(),
      key: null,
      value: new Uint8Array(size),
    }));
    const bytes = buildBatch({ baseOffset: 70, producerId: 5, isTransactional: true, records });
    const onOutcome = (outcome: number | string): void => void outcomes.push(outcome);
    writeBatch(
      producer,
      { topic: 't', partition: 0, bytes },
      { index: 0, onWritten: onOutcome, onFailed: ({ code }) => onOutcome(code) },
    );
    return producer.flush();
  };

  await write([1]);
  await write([600, 601, 602]);
  await write([603, 2000]);
  assert.deepEqual(outcomes, [0, 1, 'MESSAGE_TOO_LARGE']);
  assert.deepEqual(
    (await broker.messages('t')).map(({ value }) => value!.length),
    [1, 600, 601, 602, 603],
  );
  assert.throws(() => write([1, 1], [70, 72]), /not one batch that can be copied/);
});
