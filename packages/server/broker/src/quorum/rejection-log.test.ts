import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { ErrorCode } from '@skarab/protocol';
import { createRejectionLog } from './rejection-log.ts';

test('logs a wrong cluster ID and a missing ACL, but not on every retry', () => {
  const [clock, lines] = [new ManualClock(0), [] as string[]];
  const log = createRejectionLog(clock, { ...silentLogger, error: (_fields, line) => lines.push(line) });
  for (const errorCode of [
    ErrorCode.NOT_LEADER_OR_FOLLOWER,
    ErrorCode.INCONSISTENT_CLUSTER_ID,
    ErrorCode.INCONSISTENT_CLUSTER_ID,
  ])
    log({ nodeId: 2, host: 'b', port: 9093 }, errorCode);
  clock.advance(3_600_000);
  log({ nodeId: -3, host: 'c', port: 9093 }, ErrorCode.CLUSTER_AUTHORIZATION_FAILED);

  assert.equal(lines.length, 2);
  assert.match(lines[0]!, /^node 2 at b:9093 .*different cluster IDs/);
  assert.match(lines[1]!, /^the controller at c:9093 .*CLUSTER_ACTION/);
});
