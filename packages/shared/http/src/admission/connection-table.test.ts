import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConnectionTable } from './connection-table.ts';

function tableOf(maxOfNetwork = Number.POSITIVE_INFINITY) {
  const table = new ConnectionTable(100, maxOfNetwork);
  const closed: string[] = [];
  let sequence = 0;
  /** Opens `count` connections, and returns how many the table accepted. */
  const open = (network: string, count: number, isAdmitted: boolean): number =>
    Array.from({ length: count }, () => {
      const id = String(sequence++);
      const isAccepted = table.add({ id, network, close: () => closed.push(network) });
      if (isAdmitted) table.onAdmitted(id);
      return isAccepted;
    }).filter(Boolean).length;
  return { open, closed };
}

test('new connections replace unadmitted ones, also those from the same address', () => {
  const { open, closed } = tableOf();
  open('proxy', 100, false);
  assert.equal(open('proxy', 50, true), 50);
  assert.equal(closed.length, 50);
});

test('a caller with all connections cannot keep others out, and unadmitted connections take only a tenth from it', () => {
  const { open, closed } = tableOf();
  assert.equal(open('proxy', 150, true), 100);
  open('stranger', 500, false);
  assert.equal(closed.filter((network) => network === 'proxy').length, 11);
  assert.equal(open('other', 5, true), 5);
});

test('the operator can limit the connections of each address', () => {
  const { open } = tableOf(3);
  assert.deepEqual([open('a', 5, true), open('b', 5, true)], [3, 3]);
});
