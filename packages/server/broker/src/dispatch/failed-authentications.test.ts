import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Clock, type Logger, silentLogger, systemClock } from '@skarab/base';
import type { PeerConnection } from '@skarab/network';
import { FailedAuthentications } from './failed-authentications.ts';

test('logs the first failure immediately and later ones together', () => {
  const lines: unknown[] = [];
  const logger: Logger = { ...silentLogger, warn: ({ clients }) => lines.push(clients) };
  let onTime = () => {};
  const clock: Clock = {
    ...systemClock,
    after: (_delayMs, callback) => {
      onTime = callback;
      return { cancel: () => {} };
    },
  };

  const logins = new FailedAuthentications(clock, logger);
  const from = (remoteAddress: string) => ({ remoteAddress, listenerName: 'SASL' }) as PeerConnection;
  logins.add(from('10.0.0.1'), 'wrong password');
  logins.add(from('10.0.0.1'), 'wrong password');
  logins.add(from('10.0.0.1'), 'wrong password');
  logins.add(from('10.0.0.2'), 'unknown user');
  assert.deepEqual(lines, ['10.0.0.1 on SASL: wrong password']);

  onTime();
  assert.equal(lines[1], '10.0.0.1 on SASL: wrong password (2 times); 10.0.0.2 on SASL: unknown user');
  onTime();
  logins.add(from('10.0.0.3'), 'wrong password');
  assert.equal(lines.length, 3, 'after a quiet interval, a failure is logged immediately again');
});

test('shortens a reason, which can quote what the client has sent', () => {
  const lines: unknown[] = [];
  const logger: Logger = { ...silentLogger, warn: ({ clients }) => lines.push(clients) };
  const clock: Clock = { ...systemClock, after: () => ({ cancel: () => {} }) };
  new FailedAuthentications(clock, logger).add({ remoteAddress: '::1', listenerName: 'SASL' }, 'x'.repeat(30_000));
  assert.deepEqual(lines, [`::1 on SASL: ${'x'.repeat(300)}`]);
});
