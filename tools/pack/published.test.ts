import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dependenciesOf, externalImportsOf, PUBLISHED } from './published.ts';
import { manifestOf, workspaceNames } from './workspaces.ts';

const ownDependenciesOf = (name: string): string[] =>
  Object.keys(dependenciesOf(name)).filter((other) => other.startsWith('@skarab/'));

test('every workspace is either private or listed as published', () => {
  const notPrivate = workspaceNames.filter((name) => manifestOf(name).private !== true);
  assert.deepEqual(notPrivate.sort(), Object.keys(PUBLISHED).sort());
});

test('a library depends on published libraries, and on what its private workspaces need', () => {
  assert.deepEqual(ownDependenciesOf('@skarab/gateway'), ['@skarab/client', '@skarab/serde']);
  assert.ok('ws' in dependenciesOf('@skarab/gateway'));
});

test('the program and the adapter depend on no other package of this repository', () => {
  assert.deepEqual([...ownDependenciesOf('skarab'), ...ownDependenciesOf('@skarab/kafkajs')], []);
});

test('a bundle contains private workspaces and the unpublished entries of libraries', () => {
  const imports = ['@skarab/client', '@skarab/client/admin', '@skarab/base', 'ajv/dist/2020.js', 'jose', 'node:fs'];
  const external = imports.filter(externalImportsOf('@skarab/serde'));
  assert.deepEqual(external, ['@skarab/client', 'ajv/dist/2020.js', 'node:fs']);
});

test('no package makes npm install the SDK of an object store', () => {
  const all = Object.keys(PUBLISHED).flatMap((name) => Object.keys(dependenciesOf(name)));
  assert.deepEqual(
    all.filter((name) => /aws|smithy|azure|google/.test(name)),
    [],
  );
});
