import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AclBinding, ConfigEntry, ConfigSource } from '@skarab/client';
import { configChange, missingAcls } from './topic-plan.ts';

const entry = (name: string, value: string, source: ConfigSource = 'DYNAMIC_TOPIC_CONFIG'): ConfigEntry => {
  return { name, value, source, isReadOnly: false, isSensitive: false };
};

test('changes only configurations that differ, and leaves excluded and unknown ones', () => {
  const rules = { isExcluded: (name: string) => name === 'excluded', usesSourceDefaults: false };
  const source = [
    entry('same', '1'),
    entry('other', '2'),
    entry('unset', '3', 'DEFAULT_CONFIG'),
    entry('excluded', '4'),
    entry('unknown', '5'),
  ];

  const target = [entry('same', '1'), entry('other', '0'), entry('unset', '0'), entry('excluded', '0')];
  assert.deepEqual(configChange(source, target, rules), { set: { other: '2' }, delete: ['unset'] });
  assert.deepEqual(configChange(source, target, { ...rules, usesSourceDefaults: true })?.set, {
    other: '2',
    unset: '3',
  });

  const changed = [
    entry('same', '1'),
    entry('other', '2'),
    entry('unset', '9', 'DEFAULT_CONFIG'),
    entry('excluded', '0'),
  ];
  assert.equal(configChange(source, changed, rules), undefined);
});

test('syncs no WRITE permission, turns ALL into READ, and finds nothing in a second round', () => {
  const acl = (
    resourceName: string,
    operation: AclBinding['operation'],
    permissionType: 'ALLOW' | 'DENY' = 'ALLOW',
  ): AclBinding => {
    return {
      resourceType: 'TOPIC',
      patternType: 'LITERAL',
      principal: 'User:u',
      host: '*',
      resourceName,
      operation,
      permissionType,
    };
  };

  const source = [
    acl('t', 'ALL'),
    acl('t', 'READ'),
    acl('t', 'WRITE'),
    acl('t', 'WRITE', 'DENY'),
    acl('other', 'READ'),
  ];
  const remoteOf = (topic: string) => (topic === 't' ? 'A.t' : undefined);
  const missing = missingAcls(source, [], remoteOf);
  assert.deepEqual(missing, [acl('A.t', 'READ'), acl('A.t', 'WRITE', 'DENY')]);
  assert.deepEqual(missingAcls(source, missing, remoteOf), []);
});
