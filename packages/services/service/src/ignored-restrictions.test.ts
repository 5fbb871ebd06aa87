import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reasonToReject } from './ignored-restrictions.ts';

test('refuses a guessed restriction, but no setting of another program that only has one of its words', () => {
  const guessed = ['allowed.users', 'admin.role', 'topic.excluded.from.partition.moves'];
  const harmless = [
    'max.allowed.extrapolations.per.partition',
    'sampling.allow.cpu.capacity.estimation',
    'allow.capacity.estimation.on.proposal.precompute',
    'topic.excluded.from.partition.size.check',
    'prometheus.metrics.reporter.allowlist',
    'basic.auth.user.info',
    'db.role',
    'aws.role.arn',
  ];
  assert.deepEqual(
    [...guessed, ...harmless].filter((name) => reasonToReject(name, '5', []) !== undefined),
    guessed,
  );
});
