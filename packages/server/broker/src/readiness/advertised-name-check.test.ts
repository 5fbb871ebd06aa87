import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { MemoryStorage } from '@skarab/storage';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../../tests/harness/formats.ts';
import { AdvertisedNameCheck } from './advertised-name-check.ts';

interface Start {
  readonly address: string;
  /** Returns what DNS has at a second after the start; undefined for no such name. Default: `address`. */
  readonly dns?: (second: number) => string | undefined;
  readonly isNewCluster?: boolean;
  readonly hosts?: readonly string[];
}

/**
 * Returns a function that starts a node, always on the same disk, and resolves with the seconds that it waits and its
 * reasons.
 */
function machine(storage = new MemoryStorage()) {
  storage.makeDirectory('/data');

  return async ({ address, dns = () => address, isNewCluster = false, hosts = ['pod'] }: Start) => {
    const clock = new ManualClock(0);
    let seconds = 0;
    const nameService = {
      lookUp: async () => [dns(seconds) ?? assert.fail('no such name')],
      ownAddresses: () => ['127.0.0.1', address],
    };
    const logger = silentLogger;

    const names = new AdvertisedNameCheck({
      hosts,
      isNewCluster,
      directory: '/data',
      storage,
      nameService,
      clock,
      logger,
    });
    const reasons = new Set<string>();

    for (; seconds < 100; seconds++) {
      names.reasonToWait();
      await setImmediate();
      const reason = names.reasonToWait();
      await setImmediate();
      if (reason === undefined) break;
      reasons.add(reason);
      clock.advance(1000);
    }

    return { seconds, reasons: [...reasons] };
  };
}

test('a node waits for DNS caches only if its address has changed', async () => {
  const start = machine();
  assert.equal((await start({ address: '10.0.0.1', isNewCluster: true })).seconds, 0);
  assert.equal((await start({ address: '10.0.0.1' })).seconds, 0);
  assert.deepEqual(await start({ address: '10.0.0.2' }), {
    seconds: 35,
    reasons: ['the name pod has the new address 10.0.0.2; waiting for DNS caches until 35 s after the start'],
  });
  assert.equal((await start({ address: '10.0.0.2' })).seconds, 0);
});

test('a node with an empty disk waits for DNS caches unless the cluster is new', async () => {
  assert.equal((await machine()({ address: '10.0.0.1' })).seconds, 35);
});

test('a node waits longer while its name has the old address', async () => {
  const start = machine();
  await start({ address: '10.0.0.1' });
  assert.deepEqual(await start({ address: '10.0.0.2', dns: (second) => (second < 45 ? '10.0.0.1' : '10.0.0.2') }), {
    seconds: 45,
    reasons: ['the name pod does not resolve to this machine yet; waiting for DNS until 60 s after the start'],
  });
});

test('a node of a new cluster waits until its name resolves', async () => {
  const dns = (second: number) => (second < 7 ? undefined : '10.0.0.1');
  assert.equal((await machine()({ address: '10.0.0.1', dns, isNewCluster: true })).seconds, 7);
});

test('a name that never leads to this machine delays only one start', async () => {
  for (const found of ['192.0.2.1', undefined]) {
    const start = machine();
    assert.equal((await start({ address: '10.0.0.1', dns: () => found })).seconds, 60);
    assert.equal((await start({ address: '10.0.0.2', dns: () => found })).seconds, 0);
  }
});

test('a node does not wait for IP addresses or localhost', async () => {
  assert.equal((await machine()({ address: '10.0.0.1', hosts: ['192.0.2.1', '::1', 'localhost'] })).seconds, 0);
});

test('a node uses the frozen sample of its addresses, and replaces a newer version', async () => {
  const [storage, path] = [new MemoryStorage(), '/data/advertised-addresses'];
  const start = machine(storage);
  const secondsWith = async (text: string): Promise<number> => {
    storage.replaceFile(path, Buffer.from(text));
    return (await start({ address: '10.0.0.1' })).seconds;
  };
  assert.equal(await secondsWith(`${newerVersionOf('advertised-addresses').prefix}\npod 10.0.0.1\n`), 35);
  assertFrozen('advertised-addresses', Buffer.from(storage.readFile(path)!).toString());
  assert.equal(await secondsWith(sampleOf('advertised-addresses', 'v1')), 0);
});
