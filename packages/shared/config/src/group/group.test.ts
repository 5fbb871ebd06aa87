import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BrokerConfig } from '../broker/broker-config.ts';
import { inertGroupReason } from '../broker/inert-broker-configs.ts';
import { defaultConfigText } from '../config-resource.ts';
import { ConfigResourceType } from '../config-resource-type.ts';
import { minimalProperties } from '../testing/minimal-properties.ts';
import { groupBounds } from './group-bounds.ts';
import { resolveGroupConfig } from './group-config.ts';
import { validateGroupConfigs } from './validate-group.ts';

const mapOf = (record: Record<string, string>): Map<string, string> => new Map(Object.entries(record));
const broker = (properties: Record<string, string> = {}): BrokerConfig =>
  BrokerConfig.fromProperties(minimalProperties(properties));

const defaults = {
  consumerSessionTimeoutMs: 45_000,
  consumerHeartbeatIntervalMs: 5000,
  consumerAssignmentIntervalMs: 1000,
  shareSessionTimeoutMs: 45_000,
  shareHeartbeatIntervalMs: 5000,
  shareRecordLockDurationMs: 30_000,
  shareDeliveryCountLimit: 5,
  sharePartitionMaxRecordLocks: 2000,
  shareAutoOffsetReset: { type: 'latest' },
  shareIsolationLevel: 'read_uncommitted',
  shareRenewAcknowledgeEnable: true,
  shareAssignmentIntervalMs: 1000,
  deadLetterTopic: '',
  isDeadLetterCopied: false,
  streamsSessionTimeoutMs: 45_000,
  streamsHeartbeatIntervalMs: 5000,
  streamsNumStandbyReplicas: 0,
  streamsInitialRebalanceDelayMs: 3000,
  streamsAssignmentIntervalMs: 1000,
  streamsTaskOffsetIntervalMs: 60_000,
  streamsAcceptableRecoveryLag: 10_000,
  streamsRackAwareAssignmentTags: [],
  streamsAssignorName: 'sticky',
};

test("a group without overrides has the broker's configuration", () => {
  assert.deepEqual(resolveGroupConfig(new Map(), broker()), defaults);
  assert.deepEqual(resolveGroupConfig(new Map(), broker({ 'group.consumer.session.timeout.ms': '50000' })), {
    ...defaults,
    consumerSessionTimeoutMs: 50_000,
  });
});

test('overrides are limited to the bounds of the broker', () => {
  const own = mapOf({
    'consumer.session.timeout.ms': '99000',
    'share.auto.offset.reset': 'by_duration:PT1M',
    'share.isolation.level': 'read_committed',
    'streams.num.standby.replicas': '9',
  });
  assert.deepEqual(resolveGroupConfig(own, broker()), {
    ...defaults,
    consumerSessionTimeoutMs: 60_000,
    shareAutoOffsetReset: { type: 'by_duration', durationMs: 60_000 },
    shareIsolationLevel: 'read_committed',
    streamsNumStandbyReplicas: 2,
  });
});

test('rejects new values out of bounds', () => {
  assert.deepEqual(validateGroupConfigs('g', mapOf({ 'consumer.session.timeout.ms': '99000' }), broker()), {
    errorCode: 40,
    message: 'consumer.session.timeout.ms must be in the range 45000 to 60000 inclusive.',
  });
  assert.equal(validateGroupConfigs('g', mapOf({ 'consumer.session.timeout.ms': '50000' }), broker()), undefined);
});

test('each bound of the broker limits the configurations of groups', () => {
  for (const { name, min, max } of groupBounds) {
    const bounds = [
      { bound: max, step: 1 },
      { bound: min, step: -1 },
    ];
    for (const { bound, step } of bounds) {
      if (bound === null) continue;
      const problemOf = (value: number, limit: number): string | undefined =>
        validateGroupConfigs('g', mapOf({ [name]: String(value) }), broker({ [bound]: String(limit) }))?.message;
      // The default must be within the bounds, so a bound that equals it can only be relaxed.
      const current = Number(broker().get(bound));
      const isDefault = Number(defaultConfigText(ConfigResourceType.GROUP, name)) === current;
      const [outer, inner] = isDefault ? [current + step, current] : [current, current - step];
      assert.equal(problemOf(outer, outer), undefined, bound);
      assert.match(problemOf(outer, inner) ?? '', new RegExp(`^${name} must be .* ${inner}\\b`));
    }
  }
});

test('a streams group can only choose an assignor of the broker', () => {
  const sticky = 'org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor';
  const byClass = broker({ 'group.streams.assignors': sticky });
  const named = (name: string) => mapOf({ 'streams.assignor.name': name });
  assert.equal(validateGroupConfigs('g', named('sticky'), byClass), undefined);
  assert.equal(
    validateGroupConfigs('g', named('mine'), byClass)?.message,
    "streams.assignor.name 'mine' is not a registered task assignor. Registered assignors are: [sticky].",
  );
  assert.equal(resolveGroupConfig(named('mine'), byClass).streamsAssignorName, 'sticky');
  assert.throws(() => broker({ 'group.streams.assignors': 'mine' }), /Class cannot be found/);
  assert.throws(() => broker({ 'group.streams.assignors': `sticky,${sticky}` }), /'sticky' is already registered/);
});

test('rejects duplicate client tags, and a class that is no plugin for descriptions', () => {
  const tags = 'streams.rack.aware.assignment.tags';
  assert.equal(validateGroupConfigs('g', mapOf({ [tags]: 'zone, rack' }), broker()), undefined);
  assert.match(validateGroupConfigs('g', mapOf({ [tags]: 'zone, zone' }), broker())!.message, /duplicate tag keys/);
  assert.throws(() => broker({ [`group.${tags}`]: 'zone,zone' }), /duplicate tag keys/);
  const other = 'org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator';
  assert.throws(() => broker({ 'group.streams.topology.description.plugin.class': other }), /the only plugin is/);
});

test('a group configuration has no effect if its default has none', () => {
  assert.match(inertGroupReason('streams.num.warmup.replicas')!, /no warm-up tasks/);
  assert.equal(inertGroupReason('streams.num.standby.replicas'), undefined);
  assert.equal(inertGroupReason('share.isolation.level'), undefined);
});
