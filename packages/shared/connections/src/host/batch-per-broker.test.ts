import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BatchPerBroker } from './batch-per-broker.ts';

interface Sent {
  readonly brokerId: number;
  readonly items: readonly string[];
  readonly respond: () => void;
}

function batches() {
  const sent: Sent[] = [];
  const sender = new BatchPerBroker<string, string>({
    keyOf: (item) => item[0],
    send: (brokerId, items) =>
      new Promise((resolve) => {
        sent.push({ brokerId, items, respond: () => resolve(items.map((item) => `${item}@${brokerId}`)) });
      }),
  });
  return { sent, sender };
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test('sends one request per broker at a time and gathers later items for the next one', async () => {
  const { sent, sender } = batches();
  const first = [sender.submit(1, 'a1'), sender.submit(1, 'b1'), sender.submit(2, 'c1')];
  await turn();

  const second = [sender.submit(1, 'a2'), sender.submit(1, 'b2')];
  await turn();
  assert.deepEqual(
    sent.map(({ brokerId, items }) => [brokerId, items]),
    [
      [1, ['a1', 'b1']],
      [2, ['c1']],
    ],
  );

  for (const { respond } of sent) respond();
  assert.deepEqual(await Promise.all(first), ['a1@1', 'b1@1', 'c1@2']);
  await turn();
  assert.deepEqual(sent[2]!.items, ['a2', 'b2']);
  sent[2]!.respond();
  assert.deepEqual(await Promise.all(second), ['a2@1', 'b2@1']);
});

test('leaves a second item with the same key to the next request', async () => {
  const { sent, sender } = batches();
  const results = [sender.submit(1, 'a1'), sender.submit(1, 'a2'), sender.submit(1, 'b1')];
  await turn();
  assert.deepEqual(sent[0]!.items, ['a1', 'b1']);
  sent[0]!.respond();
  await turn();
  assert.deepEqual(sent[1]!.items, ['a2']);
  sent[1]!.respond();
  assert.deepEqual(await Promise.all(results), ['a1@1', 'a2@1', 'b1@1']);
  await turn();
  assert.equal(sent.length, 2);
});

test('a rejected request rejects its items and not later ones', async () => {
  let isBroken = true;
  const sender = new BatchPerBroker<string, string>({
    keyOf: (item) => item,
    send: async (_brokerId, items) => {
      if (isBroken) throw new Error('a bug');
      return items;
    },
  });
  const first = ['a', 'b'].map((item) => assert.rejects(sender.submit(1, item), /a bug/));
  await Promise.all(first);
  isBroken = false;
  assert.equal(await sender.submit(1, 'c'), 'c');
});
