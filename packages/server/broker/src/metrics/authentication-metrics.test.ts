import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { systemClock } from '@skarab/base';
import type { PeerConnection } from '@skarab/network';
import type { AuthenticationResult } from '@skarab/security';
import { MetricsRegistry } from '@skarab/telemetry';
import { AuthenticationStep } from '../dispatch/authentication-step.ts';
import { countAuthentications } from './authentication-metrics.ts';

test('counts finished authentications, but not their single steps', () => {
  const metrics = new MetricsRegistry();
  const apis = { overlaps: () => false, handle: () => {}, onClosed: () => {} };
  const step = new AuthenticationStep(apis, systemClock, countAuthentications(metrics, ['SASL']));

  const authenticate = (isAuthenticated: boolean, result: AuthenticationResult): void => {
    const sasl = {
      admit: () => 'authenticate',
      authenticate: (_frame: Buffer, _nowMs: number, onDone: (result: AuthenticationResult) => void) => onDone(result),
      isAuthenticated,
      failureDelayMs: 0,
    };
    const connection = { listenerName: 'SASL', sasl, closeWhenIdle: () => {} } as unknown as PeerConnection;
    step.handle(connection, Buffer.alloc(0), () => {});
  };

  authenticate(false, { response: [] });
  authenticate(true, { response: [] });
  authenticate(false, { response: [], failure: 'wrong password' });
  authenticate(true, { response: [], failure: 'wrong password when authenticating again' });

  const count = (outcome: string): number =>
    metrics.counter(`kafka_server_socket_server_metrics_${outcome}_authentication_total`, '', { listener: 'SASL' })
      .value;
  assert.deepEqual([count('successful'), count('failed')], [1, 2]);
});
