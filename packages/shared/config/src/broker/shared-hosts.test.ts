import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sharedHosts, sharesHost } from './shared-hosts.ts';

const broker = (id: number, rack: string | null, host: string) => ({ id, rack, host });

test('brokers share a host only if their racks, their host names and the ends of their IDs are equal', () => {
  const first = broker(1, 'r', 'a');
  assert.deepEqual([...sharedHosts([first, broker(2, 'r', 'a'), broker(10_001, 'r', 'a')]).keys()], [1, 10_001]);
  assert.equal(sharedHosts([first, broker(10_001, 's', 'a'), broker(20_001, 'r', 'b')]).size, 0);
  assert.equal(sharedHosts([broker(1, null, 'a'), broker(10_001, null, 'a')]).size, 0);
});

test('a partition shares a host if two of its replicas are on it', () => {
  const hosts = sharedHosts([1, 10_001, 2, 10_002, 3].map((id) => broker(id, 'r', 'a')));
  const layouts = [[10_001, 1], [1], [1, 10_001, 2], [1, 10_002], [3, 4]];
  assert.deepEqual(
    layouts.map((replicas) => sharesHost(replicas, hosts)),
    [true, false, true, false, false],
  );
});
