import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '@skarab/base';
import type { Consumer } from '@skarab/client';
import { RecordFormats } from '../record-format.ts';
import { ConsumerInstance, type RecordView } from './consumer-instance.ts';

const PARTITION = { topic: 't', partition: 0 };
const limits = { timeoutMs: 1000, maxBytes: 1000, signal: undefined };

async function offsets(views: Promise<readonly RecordView[]>): Promise<number[]> {
  return (await views).map(({ offset }) => offset);
}

/** A consumer of one partition. Each item is a record, or an error that the consumer returns once. */
function setUp(items: readonly (string | Error)[]) {
  let position = 0;
  const errors = new Set(items.filter((item) => item instanceof Error));

  const consumer = {
    assign: () => {},
    positions: () => [{ ...PARTITION, offset: position, lag: undefined }],
    seek: async (offset: number) => {
      position = offset;
    },
    async *batches() {
      const item = items[position]!;
      if (item instanceof Error && errors.delete(item)) throw item;
      const record = {
        ...PARTITION,
        offset: position,
        keyBytes: null,
        valueBytes: Buffer.from(String(item)),
        header: () => undefined,
      };
      yield Object.assign([record], {
        markDone: (offset: number) => {
          position = offset + 1;
        },
      });
    },
  };

  const settings = { format: 'binary', minBytes: 4, timeoutMs: 1000 } as const;
  return new ConsumerInstance(
    () => consumer as unknown as Consumer,
    settings,
    new RecordFormats(undefined),
    systemClock,
  );
}

test('an error does not take away the records before it', async () => {
  const instance = setUp(['aa', new Error('corrupt'), 'bbbb']);
  await instance.select({ partitions: [PARTITION] });
  assert.deepEqual(await offsets(instance.read(limits)), [0]);
  await assert.rejects(instance.read(limits), { message: 'corrupt' });
});

test('records of several lost responses are returned again from the first one on', async () => {
  const instance = setUp(['aaaa', 'bbbb', 'cccc']);
  await instance.select({ partitions: [PARTITION] });
  const read = async () => instance.read({ ...limits, maxBytes: 4 });
  const [first, second] = [await read(), await read()];
  await instance.unread(first);
  await instance.unread(second);
  assert.deepEqual(await offsets(read()), [0]);
});
