import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { test } from 'node:test';
import { checkSignature, type SignatureKind, standardHeaders } from './webhook-signatures.ts';

const body = Buffer.from('{"id":"evt_1"}');
const nowMs = 1_700_000_000_000;
const secret = 'It is a secret';
const hmac = (text: string): string => createHmac('sha256', secret).update(text).digest('hex');

const check = (kind: SignatureKind, headers: Record<string, string>, atMs = nowMs, of: Uint8Array = body): string =>
  checkSignature(kind, { headers, body: of, secret, nowMs: atMs });

test('accepts the signature of the Standard Webhooks specification', () => {
  // The example of the specification's libraries.
  const known = { headers: { 'webhook-id': 'msg_p5jXN8AQM9LWM0D4loKWxJek', 'webhook-timestamp': '1614265330' } };
  const signature = 'v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=';
  const message = {
    headers: { ...known.headers, 'webhook-signature': `v1,AAAA ${signature}` },
    body: Buffer.from('{"test": 2432232314}'),
    secret: 'whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw',
    nowMs: 1_614_265_330_000,
  };
  assert.equal(checkSignature('standard', message), 'msg_p5jXN8AQM9LWM0D4loKWxJek');
  assert.equal(check('standard', standardHeaders('a-0-1', body.toString(), secret, nowMs)), 'a-0-1');
});

test('accepts the signatures of GitHub and Stripe', () => {
  // The example of GitHub's documentation.
  const hello = { 'x-github-delivery': 'd1' };
  const signature = 'sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17';
  const headers = { ...hello, 'x-hub-signature-256': signature };
  const message = { headers, body: Buffer.from('Hello, World!'), secret: "It's a Secret to Everybody", nowMs };
  assert.equal(checkSignature('github', message), 'd1');
  const stripe = { 'stripe-signature': `t=1700000000,v1=00,v1=${hmac(`1700000000.${body}`)},v0=1` };
  assert.equal(check('stripe', stripe), 'evt_1');
});

test('a signed message of Stripe that is not a JSON object gets 400', () => {
  for (const text of ['plain', 'null']) {
    const headers = { 'stripe-signature': `t=1700000000,v1=${hmac(`1700000000.${text}`)}` };
    assert.throws(() => check('stripe', headers, nowMs, Buffer.from(text)), { status: 400 });
  }
});

test('rejects changed, old and unsigned messages', () => {
  const signed = standardHeaders('a', body.toString(), secret, nowMs);
  const changed = Buffer.from('{"id":"evt_2"}');
  for (const attempt of [
    () => check('standard', signed, nowMs, changed),
    () => check('standard', signed, nowMs + 301_000),
    () => check('standard', { ...signed, 'webhook-timestamp': 'x' }),
    () => check('github', { 'x-hub-signature-256': `sha256=${hmac('other')}`, 'x-github-delivery': 'd' }),
    () => check('stripe', { 'stripe-signature': `t=1700000000,v0=${hmac(`1700000000.${body}`)}` }),
    () => check('stripe', {}),
  ])
    assert.throws(attempt, { status: 401 });
});
