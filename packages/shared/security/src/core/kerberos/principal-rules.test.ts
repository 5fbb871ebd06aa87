import assert from 'node:assert/strict';
import { test } from 'node:test';
import { principalRules } from './principal-rules.ts';

test('the first rule that applies determines the user name', () => {
  const userOf = principalRules('REALM.COM', [
    'RULE:[1:$1](App\\..*)s/App\\.(.*)/$1/g',
    'RULE:[2:$1](App\\..*)s/App\\.(.*)/$1/g/L',
    'RULE:[2:$1@$0](.*@OTHER.COM)s/@.*//U',
    'DEFAULT',
  ]);
  for (const [principal, user] of [
    ['App.service-name@REALM.COM', 'service-name'],
    ['App.Service/host@REALM.COM', 'service'],
    ['user/host@OTHER.COM', 'USER'],
    ['user/host@REALM.COM', 'user'],
    ['user@REALM.COM', 'user'],
    ['user@OTHER.COM', undefined],
  ] as const)
    assert.equal(userOf(principal), user, principal);
});

test('rejects malformed rules and names that are not simple', () => {
  assert.throws(() => principalRules('R', ['RULE:[1:$1']), { message: 'Invalid rule: RULE:[1:$1' });
  assert.equal(principalRules('R', ['RULE:[1:$1@$0]'])('a@R'), undefined);
});

test('a principal that cannot be parsed has no user name', () => {
  const userOf = principalRules('R', ['RULE:[1:$1]', 'RULE:[1:guest]']);
  for (const principal of ['a/b/c@R', 'a@b.com@R', '@R']) assert.equal(userOf(principal), undefined, principal);
});
