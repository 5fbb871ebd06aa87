import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientQuotasImage } from '@skarab/metadata';
import { AddressRates } from './address-rates.ts';

const windows = { count: 3, sizeMs: 1000 };

function imageOf(...limits: [string | null, number][]): ClientQuotasImage {
  const entities = limits.map(([ip, limit]) => {
    const image = { entity: new Map([['ip', ip]]), quotas: new Map([['connection_creation_rate', limit]]) };
    return [String(ip), image] as const;
  });
  return { entities: new Map(entities) };
}

const lookUp = async (name: string): Promise<string[]> => {
  if (name === 'known') return ['10.0.0.9'];
  throw new Error('unknown');
};

/** Returns how many of 100 simultaneous connections are admitted. */
function admitted(rates: AddressRates, image: ClientQuotasImage, address: string, nowMs = 0): number {
  return Array.from({ length: 100 }, () => rates.record(image, address, nowMs)).filter((ms) => ms === 0).length;
}

test('limits an address to its own rate or the default, and does not count rejected connections', () => {
  const rates = new AddressRates(windows, lookUp);
  const image = imageOf(['10.0.0.1', 10], [null, 3]);
  assert.equal(admitted(rates, image, '10.0.0.1'), 20, 'the rate of two out of three windows');
  assert.equal(admitted(rates, image, '10.0.0.2'), 6);
  assert.equal(admitted(rates, image, '10.0.0.2', 3000), 6);
  assert.equal(admitted(rates, imageOf(['10.0.0.1', 10]), '10.0.0.3'), 100);
});

test('throttles a connection by at most one window', () => {
  const rates = new AddressRates(windows, lookUp);
  const image = imageOf(['10.0.0.1', 1]);
  assert.deepEqual(
    Array.from({ length: 3 }, () => rates.record(image, '10.0.0.1', 0)),
    [0, 0, 1000],
  );
});

test('treats all notations of an address alike', () => {
  const rates = new AddressRates(windows, lookUp);
  const image = imageOf(['10.0.0.1', 1], ['0:0:0:0:0:0:0:1', 2]);
  assert.equal(admitted(rates, image, '::ffff:10.0.0.1'), 2);
  assert.equal(admitted(rates, image, '::1'), 4);
});

test('resolves host names', async () => {
  const rates = new AddressRates(windows, lookUp);
  const image = imageOf(['known', 1], ['unknown', 1]);
  rates.record(image, '10.0.0.1', 0);
  await Promise.resolve();
  assert.equal(admitted(rates, image, '10.0.0.9'), 2);
});
