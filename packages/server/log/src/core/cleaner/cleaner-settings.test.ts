import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfigError } from '@skarab/base';
import { buildCleanerSettings, type CleanerConfigs, defaultCleanerSettings, limitsOf } from './cleaner-settings.ts';

const defaults = {
  'log.cleaner.enable': true,
  'log.cleaner.threads': 1,
  'log.cleaner.dedupe.buffer.size': 134217728,
  'log.cleaner.io.buffer.load.factor': 0.9,
  'log.cleaner.io.buffer.size': 524288,
  'log.cleaner.io.max.bytes.per.second': Number.MAX_VALUE,
  'log.cleaner.backoff.ms': 15000,
};

const read = (configs: Partial<CleanerConfigs>) => {
  const all = { ...defaults, ...configs } as CleanerConfigs;
  return buildCleanerSettings((name) => all[name]);
};

test('reads the settings from the configuration, and rejects an offset map that is too small', () => {
  assert.deepEqual(read({}), defaultCleanerSettings);
  assert.throws(() => read({ 'log.cleaner.io.buffer.load.factor': 1e-7 }), ConfigError);
  assert.throws(() => read({ 'log.cleaner.dedupe.buffer.size': 47 }), /offset map is too small/);
});

test('divides buffers and bandwidth among the threads, within the limits of the buffers', () => {
  assert.deepEqual(limitsOf({ ...defaultCleanerSettings, threads: 4, ioMaxBytesPerSecond: 1000 }), {
    dedupeBufferBytes: 33554432,
    loadFactor: 0.9,
    readBufferBytes: 65536,
    batchBytes: 256 * 1024 * 1024,
    maxIoBytesPerSecond: 250,
  });
  const { dedupeBufferBytes, readBufferBytes } = limitsOf({
    ...defaultCleanerSettings,
    threads: 0,
    dedupeBufferSize: 2 ** 33,
    ioBufferSize: 0,
  });
  assert.deepEqual([dedupeBufferBytes, readBufferBytes], [2 ** 31 - 1, 4096]);
});
