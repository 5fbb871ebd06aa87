import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { checkedText, choice, flag, integer, list, readSettings, resolveSettings, secret } from './setting.ts';

const table = {
  isEligible: flag('leader.eligibility', true),
  level: choice('level', 'FULL', ['FULL', 'NONE']),
  limit: integer('limit', undefined, 1),
  roles: list('roles', ['*']),
  key: secret(checkedText('signing.key', 'at least 16 characters', ({ length }) => length >= 16)),
};
const read = (properties: Record<string, string>) => readSettings(table, new Map(Object.entries(properties)));

test('reads properties in any case and with spaces, and gives the other settings their defaults', () => {
  assert.deepEqual(read({ 'leader.eligibility': 'False ', level: 'none', roles: 'a, b,', other: 'x' }), {
    isEligible: false,
    level: 'NONE',
    limit: undefined,
    roles: ['a', 'b'],
    key: undefined,
  });
});

test('a value that cannot be read is an error with the name of its setting', () => {
  for (const [option, value] of Object.entries({ 'leader.eligibility': 'no', level: 'some', limit: '' }))
    assert.throws(() => read({ [option]: value }), {
      code: 'CONFIG',
      option,
      message: new RegExp(`${option}: must be`),
    });
  assert.throws(() => resolveSettings(table, { isEligible: 'false' }), { option: 'isEligible' });
});

test('no part of an error contains a secret value', () => {
  const isSilent = (error: unknown): boolean => /16 characters/.test(String(error)) && !/hunter2/.test(inspect(error));
  assert.throws(() => read({ 'signing.key': 'hunter2' }), isSilent);
  assert.throws(() => resolveSettings(table, { key: 'hunter2' }), isSilent);
});
