import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readSettings, setting } from './setting.ts';

const table = {
  url: setting.string('The address.'),
  size: setting.long('The size.', { default: 100, min: 1 }),
  mode: setting.choice('The mode.', ['insert', 'upsert'], { default: 'insert' }),
  topics: setting.pattern('The topics.', { default: null }),
  token: setting.password('The token.', {
    default: null,
    check: (token) => (token.length < 9 ? 'too short' : undefined),
  }),
};

test('settings are parsed with their types and defaults', () => {
  const settings = readSettings(table, { url: ' a ', mode: 'UPSERT', other: 'ignored' });
  assert.deepEqual(settings, { url: 'a', size: 100, mode: 'upsert', topics: null, token: null });
  settings satisfies { url: string; size: number; mode: 'insert' | 'upsert'; topics: RegExp | null };
});

test('an invalid setting is rejected with the message of Kafka, and without a secret', () => {
  const refuses = (properties: Record<string, string>, message: string | RegExp): void =>
    assert.throws(() => readSettings(table, { url: 'a', ...properties }), { message });
  assert.throws(() => readSettings(table, {}), {
    message: 'Missing required configuration "url" which has no default value.',
  });
  refuses({ size: 'x' }, 'Invalid value x for configuration size: Not a number of type LONG');
  refuses({ size: '0' }, 'Invalid value 0 for configuration size: Value must be at least 1');
  refuses({ mode: 'x' }, 'Invalid value x for configuration mode: String must be one of: insert, upsert');
  refuses({ topics: '(' }, /^Invalid value \( for configuration topics: Invalid regex/);
  refuses({ token: 'secret' }, 'Invalid value [hidden] for configuration token: too short');
});
