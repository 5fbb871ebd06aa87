import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Uuid } from '@skarab/base';
import { Timeline } from '../../runtime/timeline.ts';
import { TargetAssignments } from './target-assignments.ts';

const TOPIC = '0S8AsA8SSkW_5yHj9oqDqQ' as Uuid;

test('a partition has its owner although compaction has removed a target during the load', () => {
  const targets = new TargetAssignments(new Timeline());
  targets.set('a', new Map([[TOPIC, [0, 1]]]));
  // The record in which `a` gives up partition 1 is gone.
  targets.set('b', new Map([[TOPIC, [1]]]));
  targets.delete('b');
  targets.set('a', new Map([[TOPIC, [0, 1]]]));
  assert.ok(targets.isAssigned(TOPIC, 1));
});
