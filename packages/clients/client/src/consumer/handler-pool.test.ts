/** The pool with scripted deliveries. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Delivery } from '../core/consumer/assigned-partition.ts';
import { HandlerPool } from './handler-pool.ts';
import { InProgressWork } from './in-progress-work.ts';
import type { RecordSupply } from './record-supply.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

test('needs no memory for the records that it has handled', async () => {
  const count = 10_000;
  const stopped = Promise.withResolvers<undefined>();
  const handled = Promise.withResolvers<void>();
  let taken = 0;
  let finished = 0;

  const supply = {
    take: () => (taken++ < count ? Promise.resolve({ records: [{}], done: 0, finished: [] }) : stopped.promise),
    mayContinue: ({ records, done }: Delivery) => done < records.length,
    finish: () => ++finished === count && handled.resolve(),
    slice: {},
    inHand: new InProgressWork(),
    checkReadable: () => {},
  };
  collectGarbage();

  const before = process.memoryUsage().heapUsed;
  const running = new HandlerPool(supply as unknown as RecordSupply, () => {}, {}).run(1);
  await handled.promise;
  collectGarbage();
  const perDelivery = (process.memoryUsage().heapUsed - before) / count;
  assert.ok(perDelivery < 200, `${perDelivery} bytes per delivery`);
  stopped.resolve(undefined);
  await running;
});

/** A supply with one delivery of `count` records. */
function supplyOf(count: number): RecordSupply {
  const deliveries = [{ records: Array.from({ length: count }, () => ({})), done: 0, finished: [] }];
  const supply = {
    take: async () => deliveries.pop(),
    mayContinue: () => true,
    finish: () => {},
    slice: {},
    inHand: new InProgressWork(),
    checkReadable: () => {},
  };
  return supply as unknown as RecordSupply;
}

test('handles many records without an order, and no more at a time than allowed', async () => {
  const counts = { running: 0, most: 0, handled: 0 };
  const handler = async (): Promise<void> => {
    counts.most = Math.max(counts.most, ++counts.running);
    await Promise.resolve();
    counts.running--;
    counts.handled++;
  };
  await new HandlerPool(supplyOf(30_000), handler, { order: 'none', concurrency: 4 }).run(30_000);
  assert.deepEqual(counts, { running: 0, most: 4, handled: 30_000 });
});

test('every finished record counts as progress, also while an earlier one waits for a free call', async () => {
  const records = [...'abab'].map((key) => ({ keyBytes: Buffer.from(key) }));
  const delivery = { records, done: 0, finished: [], checkedDone: 0 };
  const deliveries = [delivery];
  const supply = { ...supplyOf(0), take: async () => deliveries.pop() } as unknown as RecordSupply;
  const progress: boolean[] = [];
  const handler = (): void => {
    progress.push(delivery.checkedDone !== delivery.done);
    delivery.checkedDone = delivery.done;
  };
  await new HandlerPool(supply, handler, { order: 'key', concurrency: 1 }).run(4);
  assert.deepEqual(progress, [false, true, true, true]);
});
