import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type AclOperation, aclNames, type RequestDetails, type ResourceType } from '@skarab/security';
import type { AclsImage, StandardAcl } from '../image/acls-image.ts';
import { PersistentMap } from '../persistent-map.ts';
import { AclIndex } from './acl-index.ts';
import { StandardAuthorizer } from './standard-authorizer.ts';

const { OPERATIONS, PERMISSION_TYPES } = aclNames;

const [LITERAL, PREFIXED] = [3, 4];
const TOPIC = 2;

/** Builds an ACL from a string such as `ALLOW READ orders`; a name that ends in `…` is a prefix. */
function entry(text: string, fields: Partial<StandardAcl> = {}): StandardAcl {
  const [permission = '', operation = '', name = ''] = text.split(' ');
  const isPrefix = name.endsWith('…');
  return {
    resourceType: TOPIC,
    resourceName: isPrefix ? name.slice(0, -1) : name,
    patternType: isPrefix ? PREFIXED : LITERAL,
    principal: 'User:alice',
    host: '*',
    operation: OPERATIONS.indexOf(operation),
    permissionType: PERMISSION_TYPES.indexOf(permission),
    ...fields,
  };
}

function imageOf(...entries: (string | StandardAcl)[]): AclsImage {
  let acls = PersistentMap.empty<StandardAcl>();
  for (const [i, acl] of entries.entries()) acls = acls.set(`id${i}`, typeof acl === 'string' ? entry(acl) : acl);
  return { acls };
}

const request: RequestDetails = {
  apiKey: 0,
  apiVersion: 9,
  correlationId: 1,
  clientId: 'client',
  listenerName: 'PLAINTEXT',
  securityProtocol: 'PLAINTEXT',
  connectionId: '127.0.0.1:9092-10.0.0.1:50000-0',
  clientSoftware: { name: 'unknown', version: 'unknown' },
};

function authorizer(acls: AclsImage | undefined, { allowsWithoutAcl = false } = {}) {
  const superUsers = new Set(['User:root']);
  const standard = new StandardAuthorizer({ acls: () => acls, superUsers, allowsWithoutAcl });
  const action = (operation: string, name: string, host: string) => ({
    principal: { type: 'User', name },
    host,
    operation: operation as AclOperation,
    resourceType: 'TOPIC' as ResourceType,
    request,
    audit: 'always' as const,
  });
  return {
    may: (operation: string, resourceName: string, name = 'alice', host = '10.0.0.1') =>
      standard.authorize({ ...action(operation, name, host), resourceName }),
    mayAny: (operation: string, name = 'alice') =>
      standard.authorizeByResourceType(action(operation, name, '10.0.0.1')),
  };
}

test('allows only what an ACL allows', () => {
  const { may } = authorizer(
    imageOf('ALLOW READ orders', 'ALLOW WRITE logs…', entry('ALLOW READ *', { host: '10.0.0.9' })),
  );
  assert.equal(may('READ', 'orders'), true);
  assert.equal(may('WRITE', 'orders'), false);
  assert.equal(may('READ', 'orders', 'bob'), false);
  assert.equal(may('WRITE', 'logs-1'), true);
  assert.equal(may('WRITE', 'log'), false);
  assert.equal(may('READ', 'other'), false);
  assert.equal(may('READ', 'other', 'alice', '10.0.0.9'), true);
});

test('a denying ACL takes precedence, whether by name, prefix, wildcard or for all users', () => {
  const allowed = 'ALLOW ALL orders';
  assert.equal(authorizer(imageOf(allowed)).may('READ', 'orders'), true);
  for (const denial of ['DENY READ orders', 'DENY READ or…', 'DENY ALL *']) {
    assert.equal(authorizer(imageOf(allowed, denial)).may('READ', 'orders'), false);
  }
  const forAll = entry('DENY READ orders', { principal: 'User:*' });
  assert.equal(authorizer(imageOf(allowed, forAll)).may('READ', 'orders'), false);
});

test('READ, WRITE, DELETE and ALTER imply DESCRIBE, even if READ is denied', () => {
  for (const operation of ['READ', 'WRITE', 'DELETE', 'ALTER']) {
    assert.equal(authorizer(imageOf(`ALLOW ${operation} t`)).may('DESCRIBE', 't'), true);
  }
  assert.equal(authorizer(imageOf('ALLOW ALTER_CONFIGS t')).may('DESCRIBE_CONFIGS', 't'), true);
  assert.equal(authorizer(imageOf('ALLOW CREATE t')).may('DESCRIBE', 't'), false);
  assert.equal(authorizer(imageOf('ALLOW WRITE t', 'DENY READ t')).may('DESCRIBE', 't'), true);
});

test('super users may do everything; the configured default applies to resources without ACLs once the ACLs are loaded', () => {
  const open = authorizer(imageOf(entry('ALLOW READ t', { principal: 'User:bob' })), { allowsWithoutAcl: true });
  assert.equal(open.may('READ', 'other'), true);
  assert.equal(open.may('READ', 't'), false);
  assert.equal(authorizer(imageOf('DENY ALL *')).may('READ', 't', 'root'), true);
  assert.equal(authorizer(undefined).may('READ', 't', 'root'), true);
});

test('requests fail with UNKNOWN_SERVER_ERROR until the ACLs are loaded, except for those of super users', () => {
  const { may, mayAny } = authorizer(undefined, { allowsWithoutAcl: true });
  assert.throws(() => may('READ', 't'), { code: 'UNKNOWN_SERVER_ERROR' });
  assert.throws(() => mayAny('READ'), { code: 'UNKNOWN_SERVER_ERROR' });
  assert.equal(may('READ', 't', 'root'), true);
});

test('authorizeByResourceType is true if any resource allows the operation', () => {
  assert.equal(authorizer(imageOf('ALLOW WRITE t')).mayAny('WRITE'), true);
  assert.equal(authorizer(imageOf('ALLOW READ t')).mayAny('WRITE'), false);
  assert.equal(authorizer(imageOf('ALLOW WRITE t', 'DENY WRITE t')).mayAny('WRITE'), false);
  assert.equal(authorizer(imageOf('ALLOW WRITE t…', 'DENY WRITE t')).mayAny('WRITE'), true);
  assert.equal(authorizer(imageOf('ALLOW WRITE topic', 'DENY WRITE t…')).mayAny('WRITE'), false);
  assert.equal(authorizer(imageOf('ALLOW WRITE t', 'DENY ALL *')).mayAny('WRITE'), false);
  assert.equal(authorizer(imageOf()).mayAny('WRITE'), false);
  assert.equal(authorizer(imageOf(), { allowsWithoutAcl: true }).mayAny('WRITE'), true);
  assert.equal(authorizer(imageOf('DENY ALL *')).mayAny('WRITE', 'root'), true);
});

test('finds the ACLs of a name without comparing it to every prefix', (t) => {
  const tenants = Array.from({ length: 1000 }, (_, i) => `ALLOW READ team${i}.…`);
  const index = new AclIndex(
    imageOf(...tenants, 'DENY READ t…', 'DENY READ team7.orders…', 'DENY READ team7.orders2…'),
  );
  const comparisons = t.mock.method(String.prototype, 'startsWith');
  const found = Array.from(index.about(TOPIC, 'team7.orders'), ({ resourceName }) => resourceName);
  assert.ok(comparisons.mock.callCount() < 100);
  assert.deepEqual(found.sort(), ['t', 'team7.', 'team7.orders']);
});

test('an ACL applies to its host in every notation', () => {
  for (const host of ['::1', '0:0:0:0:0:0:0:1', '[::0001]']) {
    const { may } = authorizer(imageOf('ALLOW READ orders', entry('DENY READ orders', { host })));
    assert.deepEqual([may('READ', 'orders', 'alice', '0:0:0:0:0:0:0:1'), may('READ', 'orders')], [false, true], host);
  }
});
