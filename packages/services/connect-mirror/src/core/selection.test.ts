import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Properties, readSettings } from '@skarab/connector';
import { createReplicationPolicy, createTopicClassifier, locateSyncsTopic } from './selection.ts';
import { PACKAGE, sourceSettings } from './settings.ts';

const settingsOf = (more: Properties) =>
  readSettings(sourceSettings, { 'source.cluster.alias': 'A', 'target.cluster.alias': 'B', ...more });
const copied = (more: Properties, topics: string): string =>
  topics
    .split(' ')
    .filter((topic) => createTopicClassifier(settingsOf(more))(topic) === 'copied')
    .join(' ');
const IDENTITY = { 'replication.policy.class': `${PACKAGE}.IdentityReplicationPolicy` };

test('copies no topic that has been in the target, and no internal one', () => {
  const internal = '__x .x mm2-offset-map.B.internal C.checkpoints.internal';
  assert.equal(copied({ 'topics.exclude': '' }, `t B B. B.t C.B.t C.t C.B ${internal}`), 't B B. C.t C.B');
});

test('copies heartbeats that the list lacks, with a prefix even if names are kept', () => {
  assert.equal(
    copied({ topics: 'a, b.*', ...IDENTITY }, 'a ab bc heartbeats C.heartbeats B.heartbeats'),
    'a bc heartbeats C.heartbeats',
  );
  assert.deepEqual(
    ['t', 'heartbeats'].map((topic) => createReplicationPolicy(settingsOf(IDENTITY)).remote(topic)),
    ['t', 'A.heartbeats'],
  );
});

test('a confined topic and its copies reach only clusters of its region', () => {
  const policy = { 'topics.confined': 'eu:people.*, us:tax, ch:people\\.swiss', ...IDENTITY };
  const topics = 'people C.people tax other people.swiss';
  assert.equal(copied({ ...policy, 'target.cluster.region': 'eu' }, topics), 'people C.people other');
  assert.equal(copied(policy, topics), 'other');
  assert.throws(() => settingsOf({ 'topics.confined': 'people' }), /REGION:PATTERN/);
});

test('the separator also names internal topics, unless that is switched off', () => {
  const separator = { 'replication.policy.separator': '_' };
  assert.equal(locateSyncsTopic(settingsOf(separator)).topic, 'mm2-offset-syncs_B_internal');
  const old = {
    ...separator,
    'replication.policy.internal.topic.separator.enabled': 'false',
    'offset-syncs.topic.location': 'target',
  };
  assert.equal(locateSyncsTopic(settingsOf(old)).topic, 'mm2-offset-syncs.A.internal');
});
