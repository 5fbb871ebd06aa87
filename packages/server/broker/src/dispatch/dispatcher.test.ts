import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { openFramePool, type PeerConnection } from '@skarab/network';
import { type SaslAuthenticateRequest, saslAuthenticateApi } from '@skarab/protocol';
import type { Authorizer } from '@skarab/security';
import { MetricsRegistry } from '@skarab/telemetry';
import type { ClientQuotas } from '../quota/client-quotas.ts';
import type { AnyApiHandler } from './api-handler.ts';
import { Dispatcher } from './dispatcher.ts';
import { ServedApis } from './served-apis.ts';

/** SaslAuthenticate in version 0, with correlation ID 1, no client ID, and the bytes "kept". */
const REQUEST = Buffer.from('0024000000000001ffff000000046b657074', 'hex');

test('reuses the memory of frames while their handler keeps the bytes of its requests', () => {
  const kept: Uint8Array[] = [];
  const handle = (_context: unknown, { authBytes }: SaslAuthenticateRequest): null => {
    kept.push(authBytes);
    return null;
  };

  const apis = new ServedApis(false);
  apis.register([{ api: saslAuthenticateApi, handle } as AnyApiHandler]);
  const framePool = openFramePool(0);

  const dispatcher = new Dispatcher({
    apis,
    framePool,
    authorizer: {} as Authorizer,
    quotas: { isEnabled: false } as ClientQuotas,
    clock: new ManualClock(0),
    logger: silentLogger,
    metrics: new MetricsRegistry(),
  });
  const slabs = new Set<ArrayBufferLike>();

  for (let i = 0; i < 10_000; i++) {
    const frame = framePool.acquire(REQUEST.length);
    REQUEST.copy(frame);
    slabs.add(frame.buffer);
    dispatcher.handle({} as PeerConnection, frame, () => {});
  }
  assert.equal(slabs.size, 1);
  assert.deepEqual(new Set(kept.map((bytes) => Buffer.from(bytes).toString())), new Set(['kept']));
});
