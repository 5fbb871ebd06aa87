import assert from 'node:assert/strict';
import { test } from 'node:test';
import { authorizeUser } from './oidc-users.ts';

const RULES = {
  oidcUserClaim: 'email',
  oidcUsers: [],
  oidcGroups: [],
  oidcWriteGroups: [],
  oidcGroupsClaim: 'realm.roles',
  oidcDomains: [],
};
const ALICE = { email: 'alice@example.com', email_verified: true, realm: { roles: ['ops'] } };

test('an address that the issuer has not verified names no user', () => {
  assert.equal(authorizeUser(ALICE, RULES).name, ALICE.email);
  for (const email_verified of [false, 'false'])
    assert.throws(() => authorizeUser({ ...ALICE, email_verified }, RULES), /not verified/);
});

test('a user must pass each list that is set', () => {
  const rules = { ...RULES, oidcGroups: ['ops'], oidcDomains: ['Example.com'] };
  assert.equal(authorizeUser(ALICE, { ...rules, oidcUsers: [ALICE.email] }).name, ALICE.email);
  assert.throws(() => authorizeUser(ALICE, { ...rules, oidcUsers: ['bob'] }), /may not use/);
  for (const change of [{ realm: undefined }, { email: 'a@example.com@evil.com' }, { email_verified: undefined }])
    assert.throws(() => authorizeUser({ ...ALICE, ...change }, rules), /may not use/);
  assert.throws(() => authorizeUser({ email: 'ANONYMOUS' }, RULES), /may not use/);
});

test('with write groups, a user in none of them is a viewer, also if the claim is missing', () => {
  const isViewer = (claims: object, ...oidcWriteGroups: string[]) =>
    authorizeUser({ ...ALICE, ...claims }, { ...RULES, oidcWriteGroups }).isViewer;
  assert.deepEqual(
    [isViewer({}), isViewer({}, 'dev', 'ops'), isViewer({}, 'dev'), isViewer({ realm: undefined }, 'ops')],
    [false, false, true, true],
  );
});
