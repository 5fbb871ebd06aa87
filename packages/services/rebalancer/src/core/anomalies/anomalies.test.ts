import assert from 'node:assert/strict';
import { test } from 'node:test';
import { finishNow } from '@skarab/base';
import { resolveSettings } from '@skarab/config/settings';
import { inputsFor } from '../../testing/random-cluster.ts';
import { smallCluster, times } from '../../testing/small-cluster.ts';
import { anomalySettings } from '../anomaly-settings.ts';
import type { ClusterSnapshot } from '../cluster/snapshot.ts';
import { AnomalyTracker, keyOf } from './anomalies.ts';
import { findAnomalies } from './find-anomalies.ts';

const find = (snapshot: ClusterSnapshot, settings = {}) =>
  finishNow(findAnomalies(inputsFor(snapshot, { kind: 'rebalance' }), resolveSettings(anomalySettings, settings)));
const found = (...args: Parameters<typeof find>) =>
  find(...args).map((one) => `${keyOf(one)} ${one.fix?.operation.kind}`);
const even = [0, 1, 2].map((id) => ({ replicas: [id, (id + 1) % 3] }));
const withDead = smallCluster([{}, {}, { isDead: true }], even);

test('finds each kind of anomaly with its remedy, and none in a healthy cluster', () => {
  const healthy = smallCluster(times(3, {}), even);
  const withBroker = (change: object, base = healthy) => ({
    ...base,
    brokers: base.brokers.map((one) => ({ ...one, latencyMs: 5, ...(one.id === 0 && change) })),
  });

  assert.deepEqual(found(healthy), []);
  assert.deepEqual(found(withDead), ['dead-broker/2 remove-brokers', 'under-replication/in-sync-replicas undefined']);
  assert.deepEqual(found(healthy, { targetFactor: 3 }), [
    'under-replication/replication-factor change-replication-factor',
  ]);
  assert.deepEqual(found(withBroker({ latencyMs: 200 })), ['slow-broker/0 demote-brokers']);

  const [disk] = healthy.brokers[0]!.disks;
  assert.equal(found(withBroker({ disks: [{ ...disk, usedBytes: 900 }] }))[0], 'full-disk/0:/0 rebalance');

  const offline = smallCluster(times(3, {}), [{ replicas: [1, 0], isr: [1], offline: [0] }]);
  assert.equal(
    found(withBroker({ disks: [{ ...disk, isOnline: false }] }, offline))[0],
    'failed-disk/0:/0 fix-offline-replicas',
  );
  assert.equal(
    found(smallCluster(times(3, {}), times(3, { replicas: [0] })))[0],
    'violated-goal/ReplicaDistributionGoal rebalance',
  );
});

test('has no remedy while most brokers are dead', () => {
  assert.ok(find(smallCluster([{}, { isDead: true }, { isDead: true }], even)).every(({ fix }) => fix === undefined));
});

test('reports an anomaly once it has lasted, and heals it later and only if that is allowed', () => {
  const dead = find(withDead).slice(0, 1);
  const dueAt = (settings: object, nowMs: number): boolean => {
    const anomalies = new AnomalyTracker(resolveSettings(anomalySettings, settings));
    const reports = [0, 60_000, 61_000].map((atMs) => anomalies.update(dead, atMs).found.length);
    assert.deepEqual(reports, [0, 1, 0]);
    const isDue = anomalies.nextToHeal(nowMs) !== undefined;
    assert.equal(anomalies.update([], nowMs).ended.length, 1);
    return isDue;
  };
  assert.equal(dueAt({}, 1_800_000), false);
  assert.equal(dueAt({ heals: true, healsDeadBrokers: false }, 1_800_000), false);
  assert.equal(dueAt({ heals: true }, 1_799_999), false);
  assert.equal(dueAt({ heals: true }, 1_800_000), true);
});

test('self-healing pauses after a stop, however long the stopped execution has run', () => {
  const anomalies = new AnomalyTracker(resolveSettings(anomalySettings, { heals: true }));
  for (const atMs of [0, 60_000]) anomalies.update(find(withDead).slice(0, 1), atMs);
  anomalies.onHealing(anomalies.nextToHeal(1_800_000)!, 1_800_000, true);
  const isDue = [5_000_000, 5_599_999, 5_600_000].map((nowMs) => {
    anomalies.onStopped('first', nowMs);
    return anomalies.nextToHeal(nowMs) !== undefined;
  });
  assert.deepEqual(isDue, [false, false, true]);
});
