import assert from 'node:assert/strict';
import { test } from 'node:test';
import { resolveSettings } from '@skarab/config/settings';
import type { ClusterClient } from '@skarab/connections';
import { ErrorCode } from '@skarab/protocol';
import { BatchMemory } from '../core/producer/batch-memory.ts';
import type { ProducerBatch } from '../core/producer/producer-batch.ts';
import type { Sender } from '../core/producer/sender.ts';
import { connectionSettings } from '../settings/connection-settings.ts';
import { producerConfig } from './producer-config.ts';
import { RecordIntake, type Serializers } from './record-intake.ts';
import type { SendDelivery } from './send-delivery.ts';

function intakeOf(partitionCountOf: () => number): { intake: RecordIntake; serializers: Serializers } {
  const metadata = { partitionCountOf, leaderOf: () => 1, errorOf: () => ErrorCode.NONE };
  const cluster = { metadata, useTopic: () => {} } as unknown as ClusterClient;
  const sender = { activate: () => {} } as unknown as Sender;
  const { intake: settings, serializers } = producerConfig({}, resolveSettings(connectionSettings, {}));
  const intake = new RecordIntake(settings, { cluster, random: { next: () => 0 } as never }, sender, () => {});
  return { intake, serializers };
}

test('a record for a missing partition delays only its partition', () => {
  let partitions = 1;
  const { intake, serializers } = intakeOf(() => partitions);
  const appended: string[] = [];
  const send = (value: string, partition: number): void => {
    const delivery = { assign: () => appended.push(value) } as unknown as SendDelivery;
    intake.add({ topic: 't', value, partition }, serializers, delivery, { nowMs: 0, timestamp: 0 });
  };
  send('a', 0);
  send('b', 1);
  send('c', 0);
  send('d', 1);
  intake.advance(0);
  assert.deepEqual(appended, ['a', 'c']);
  partitions = 2;
  send('e', 1);
  intake.advance(0);
  assert.deepEqual(appended, ['a', 'c', 'b', 'd', 'e']);
});

test('appends a long line of records in linear time', () => {
  let partitions = 0;
  const { intake, serializers } = intakeOf(() => partitions);
  const turn = { nowMs: 0, timestamp: 0 };
  for (let i = 0; i < 300_000; i++) intake.add({ topic: 't', value: 'v', partition: 0 }, serializers, undefined, turn);
  partitions = 1;
  const before = process.cpuUsage();
  intake.advance(0);
  assert.equal(intake.waitingBytes, 0);
  // It takes a tenth of a second, and more than ten seconds if each record moves all others.
  assert.ok(process.cpuUsage(before).user < 5e6);
});

test('reuses no buffer that a request in flight may still read (CVE-2026-35554)', (t) => {
  const release = t.mock.method(BatchMemory.prototype, 'release');
  const { intake } = intakeOf(() => 1);
  const batchAfter = (attempts: number) => ({ attempts, countedBytes: 0, memory: Buffer.alloc(1) }) as ProducerBatch;
  intake.release(batchAfter(1), false);
  intake.release(batchAfter(2), true);
  assert.equal(release.mock.callCount(), 0);
  intake.release(batchAfter(1), true);
  assert.equal(release.mock.callCount(), 1);
});
