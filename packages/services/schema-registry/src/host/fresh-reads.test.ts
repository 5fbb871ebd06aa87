import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { silentLogger } from '@skarab/base';
import { FreshReads } from './fresh-reads.ts';
import type { ElectedLeader } from './leader-election.ts';

/** A node whose refreshes end when the test says so. */
function node(leader?: ElectedLeader) {
  const refreshes: PromiseWithResolvers<void>[] = [];
  const refresh = (): Promise<void> => refreshes[refreshes.push(Promise.withResolvers()) - 1]!.promise;
  const election = { leader };
  const reads = new FreshReads({ refresh }, election, silentLogger);
  const done: string[] = [];
  const read = (name: string): void => void reads.ready().then(() => done.push(name));
  const served = async (): Promise<string[]> => turn().then(() => done.splice(0));
  return { refreshes, election, read, served };
}

test('reads at a follower share a refresh that begins after them', async () => {
  const { refreshes, read, served } = node({ writer: undefined, url: '', term: 1 });
  for (const name of ['a', 'b', 'c']) read(name);
  assert.deepEqual(await served(), []);
  refreshes[0]!.resolve();
  assert.deepEqual(await served(), ['a']);
  refreshes[1]!.resolve();
  assert.deepEqual(await served(), ['b', 'c']);
  assert.equal(refreshes.length, 2);
});

test('a leader refreshes once in each term', async () => {
  const leader = { writer: { producerId: 1, epoch: 0 }, url: '', term: 1 };
  const { refreshes, election, read, served } = node(leader);
  read('a');
  refreshes[0]!.resolve();
  assert.deepEqual(await served(), ['a']);
  read('b');
  assert.deepEqual(await served(), ['b']);
  election.leader = { ...leader, term: 2 };
  read('c');
  assert.deepEqual(await served(), []);
  assert.equal(refreshes.length, 2);
});

test('after a failure, reads do not wait until a refresh has succeeded', async () => {
  const { refreshes, read, served } = node();
  for (const name of ['a', 'b']) read(name);
  refreshes[0]!.reject(new Error('no broker responds'));
  assert.deepEqual((await served()).sort(), ['a', 'b']);
  read('c');
  assert.deepEqual(await served(), ['c']);
  refreshes[1]!.resolve();
  await turn();
  read('d');
  assert.deepEqual(await served(), []);
});
