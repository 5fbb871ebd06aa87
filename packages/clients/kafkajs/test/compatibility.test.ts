/** What needs no broker: partitioners, errors and exports. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { test } from 'node:test';
import { ErrorCode } from '@skarab/protocol';
import { KafkaJSProtocolError } from '../src/errors.ts';
import { protocolFailure } from '../src/translated-error.ts';
import { kafkajs, type Library, openLibrary, ours } from './libraries.ts';

const { createErrorFromCode } = createRequire(import.meta.url)('kafkajs/src/protocol/error') as {
  createErrorFromCode(code: number): KafkaJSProtocolError;
};
/** Later ones are unknown to kafkajs. */
const LAST_ERROR_CODE = 88;

test('has all exports of kafkajs', () => {
  const missing = Object.keys(kafkajs).filter((name) => !(name in ours));
  assert.deepEqual(missing, []);
});

test('partitioners select the same partitions for keys', () => {
  const partitionMetadata = Array.from({ length: 7 }, (_, partitionId) => {
    return { partitionErrorCode: 0, partitionId, leader: 1, replicas: [1], isr: [1] };
  });
  for (const name of ['DefaultPartitioner', 'LegacyPartitioner'] as const) {
    const [expected, actual] = [kafkajs.Partitioners[name](), ours.Partitioners[name]()];
    for (let i = 0; i < 2000; i++) {
      const key = i % 3 === 0 ? 'é'.repeat(i % 40) + i : String(i * 7919).slice(0, i % 9);
      const args = { topic: 't', partitionMetadata, message: { key, value: '' } };
      assert.equal(actual(args), expected(args), `${name} with the key '${key}'`);
    }
  }
});

test('protocol errors have the names, codes and retriable flags of kafkajs', () => {
  const codes = Object.values(ErrorCode).filter((code) => code !== ErrorCode.NONE && code <= LAST_ERROR_CODE);
  for (const errorCode of codes) {
    const { name, type, code, retriable } = createErrorFromCode(errorCode);
    const error = new KafkaJSProtocolError(protocolFailure(errorCode));
    assert.deepEqual([error.name, error.type, error.code, error.retriable], [name, type, code, retriable]);
  }
});

test('exports every name that kafkajs declares', () => {
  const read = (url: string): string => readFileSync(new URL(url, import.meta.url), 'utf8');
  const namesIn = (code: string) =>
    [...code.matchAll(/^export (?:type|interface|class|const|enum) (\w+)/gm)].map(([, name]) => name!);
  const index = read('../src/index.ts');
  const wholeFiles = [...index.matchAll(/\* from '(.+)'/g)].flatMap(([, path]) => namesIn(read(`../src/${path}`)));
  const exported = new Set([...wholeFiles, ...index.split(/\W+/)]);
  const declared = namesIn(read(import.meta.resolve('kafkajs/types/index.d.ts')));
  assert.deepEqual(
    declared.filter((name) => !exported.has(name)),
    [],
  );
});

test('refuses wrong arguments with the texts of kafkajs', async () => {
  const acl = {
    resourceType: 2,
    resourceName: 't',
    resourcePatternType: 3,
    principal: 'User:a',
    host: '*',
    operation: 2,
    permissionType: 3,
  };
  const fields = Object.keys(acl).map((name) => ({ ...acl, [name]: 123 }));

  const calls: [string, unknown][] = [
    ...fields.flatMap((one): [string, unknown][] => [
      ['createAcls', { acl: [one] }],
      ['deleteAcls', { filters: [one] }],
      ['describeAcls', one],
    ]),
    ...[7, ['a'], [{ name: 'a' }]].map((configEntries): [string, unknown] => [
      'createTopics',
      { topics: [{ topic: 't', configEntries }] },
    ]),
    ...[{ type: 99 }, { type: 2 }, { type: 2, name: 't', configNames: 7 }].map((one): [string, unknown] => [
      'describeConfigs',
      { resources: [one] },
    ]),
    ...[7, [{}]].map((configEntries): [string, unknown] => [
      'alterConfigs',
      { resources: [{ type: 2, name: 't', configEntries }] },
    ]),
    ...[null, [{}], [{ partition: 0 }], [{ partition: 0, replicas: [-1] }]].map(
      (partitionAssignment): [string, unknown] => [
        'alterPartitionReassignments',
        { topics: [{ topic: 't', partitionAssignment }] },
      ],
    ),
    ...[null, ['a']].map((partitions): [string, unknown] => [
      'listPartitionReassignments',
      { topics: [{ topic: 't', partitions }] },
    ]),
    ['deleteGroups', [7]],
    ['deleteTopicRecords', { topic: null }],
    ['fetchTopicMetadata', { topics: [undefined] }],
  ];

  const errorsOf = (library: Library) => {
    const admin = openLibrary(library, { bootstrapServers: '127.0.0.1:1' }).admin() as never as Record<
      string,
      (argument: unknown) => Promise<void>
    >;
    return Promise.all(calls.map(([name, argument]) => admin[name]!(argument).catch(String)));
  };
  assert.deepEqual(await errorsOf(ours), await errorsOf(kafkajs));
});
