import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { parsePrincipal } from '@skarab/security';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../../tests/harness/formats.ts';
import type { Incoming } from '../http-port.ts';
import { NodeTrust } from './node-trust.ts';

test('the header has its frozen format, and a newer version is not reported as wrong credentials', () => {
  const [trust, principal] = [new NodeTrust('secret', new ManualClock(1000)), parsePrincipal('User:alice')!];
  const callerOf = (headers: object) => trust.callerOf({ headers, method: 'POST', url: '/subjects' } as Incoming);
  assertFrozen('forwarded-caller', trust.headersFor(principal, 'POST', '/subjects'));
  assert.deepEqual(callerOf(sampleOf<object>('forwarded-caller', 'v1')), { principal });

  const { prefix, message } = newerVersionOf('forwarded-caller');
  assert.throws(() => callerOf({ 'x-skarab-caller': prefix }), { status: 503, message });
});
