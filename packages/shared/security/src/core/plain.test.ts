import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SaslResult } from '../sasl-mechanism.ts';
import { plainExchange } from './plain.ts';

function evaluate(token: string): SaslResult | undefined {
  let result: SaslResult | undefined;
  const isValid = (user: string, password: string): boolean => user === 'alice' && password === 'pässword';
  plainExchange(isValid).evaluate(Buffer.from(token), (given) => {
    result = given;
  });
  return result;
}

for (const [what, token, message] of [
  ['a missing part', 'alice\0pässword', 'Invalid SASL/PLAIN response: expected 3 tokens, got 2'],
  ['surplus parts', '\0alice\0pässword\0\0\0', 'Invalid SASL/PLAIN response: expected 3 tokens, got 4'],
  ['an empty user name', '\0\0pässword', 'Authentication failed: username not specified'],
  ['an empty password', '\0alice\0', 'Authentication failed: password not specified'],
  ['a wrong password', '\0alice\0password', 'Authentication failed: Invalid username or password'],
  [
    'the authorization ID of another user',
    'bob\0alice\0pässword',
    'Authentication failed: Client requested an authorization id that is different from username',
  ],
] as const) {
  test(`rejects ${what}`, () => assert.deepEqual(evaluate(token), { state: 'failed', message }));
}

test('accepts the right password, with or without the authorization ID', () => {
  for (const token of ['\0alice\0pässword', 'alice\0alice\0pässword']) {
    const result = evaluate(token);
    assert.deepEqual(result?.state === 'complete' && result.principal, { type: 'User', name: 'alice' });
  }
});
