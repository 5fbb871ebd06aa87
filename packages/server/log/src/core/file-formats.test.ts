import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { CorruptDataError } from '@skarab/base';
import { defaultLogConfig } from '@skarab/config';
import {
  decodeCleanShutdown,
  decodeEpochs,
  decodeOffsets,
  decodePartitionMetadata,
  encodeCleanShutdown,
  encodeEpochs,
  encodeOffsets,
  encodePartitionMetadata,
} from './checkpoint-text.ts';
import { offsetOfFileName, parseLogDirectoryName, segmentFileName, transientDirectoryName } from './file-names.ts';
import { maxSegmentMs } from './log-segment.ts';
import { decodeMetaProperties, encodeMetaProperties } from './meta-properties.ts';

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

test('segment file names start with twenty digits', () => {
  assert.equal(segmentFileName(0, '.log'), '00000000000000000000.log');
  assert.equal(segmentFileName(1234567890123456, '.timeindex', '.deleted'), '00001234567890123456.timeindex.deleted');
  assert.equal(offsetOfFileName('00000000000000000042.index'), 42);
  assert.equal(offsetOfFileName('00001234567890123456.timeindex.deleted'), 1234567890123456);
  assert.equal(offsetOfFileName('leader-epoch-checkpoint'), null);
  assert.equal(offsetOfFileName('99999999999999999999.log'), null);
});

test('the name of a partition directory contains the partition and its state', () => {
  const parsed = (name: string): unknown => parseLogDirectoryName(name);
  assert.deepEqual(parsed('a-b-12'), { topic: 'a-b', partition: 12, state: 'current' });
  assert.deepEqual(parsed('a.x-0'), { topic: 'a.x', partition: 0, state: 'current' });
  assert.deepEqual(parsed('a-0.0123abcd-delete'), { topic: 'a', partition: 0, state: 'delete' });
  assert.deepEqual(parsed('a-0.0123abcd-future'), { topic: 'a', partition: 0, state: 'future' });
  assert.deepEqual(parsed('a-0.0123abcd-stray'), { topic: 'a', partition: 0, state: 'stray' });
  for (const name of ['lost+found', '-1', 'a-', 'a-x', 'a-99999999999', 'a']) assert.equal(parsed(name), null);
});

test('the name of a renamed partition directory does not exceed the limit of file systems', () => {
  const id = '0123456789abcdef0123456789abcdef';
  const long = { topic: 't'.repeat(249), partition: 123 };
  const random = { bytes: () => Buffer.from(id, 'hex') };
  assert.equal(transientDirectoryName({ topic: 'a', partition: 1 }, 'delete', random), `a-1.${id}-delete`);
  const name = transientDirectoryName(long, 'delete', random);
  assert.equal(name.length, 255);
  assert.deepEqual(parseLogDirectoryName(name), { topic: 't'.repeat(211), partition: 123, state: 'delete' });
  assert.ok(transientDirectoryName(long, 'future', random).startsWith(long.topic));
});

test('encodes and decodes offset checkpoints', () => {
  const entries = [
    { topic: 'a', partition: 0, offset: 12 },
    { topic: 'b-c', partition: 3, offset: 9_000_000_000_000 },
  ];
  const bytes = encodeOffsets(entries);
  assert.equal(text(bytes), '0\n2\na 0 12\nb-c 3 9000000000000\n');
  assert.deepEqual(
    [...decodeOffsets(bytes, 'f')],
    [
      ['a-0', entries[0]],
      ['b-c-3', entries[1]],
    ],
  );
  assert.equal(text(encodeOffsets([])), '0\n0\n');
  assert.deepEqual([...decodeOffsets(encodeOffsets([]), 'f')], []);
  assert.deepEqual([...decodeOffsets(null, 'f')], []);
  assert.deepEqual([...decodeOffsets(Buffer.from(''), 'f')], []);
});

test('rejects malformed checkpoints', () => {
  const broken = [
    '1\n0\n',
    '0\n2\na 0 1\n',
    '0\n1\na 0\n',
    '0\n1\na 0 x\n',
    '0\nx\n',
    '0\n1\na 0 1 2\n',
    '0\n0\na 0 1\n',
  ];
  for (const content of broken) {
    assert.throws(() => decodeOffsets(Buffer.from(content), 'f'), CorruptDataError, content);
  }
});

test('encodes and decodes leader epochs', () => {
  const entries = [
    { epoch: 0, startOffset: 0 },
    { epoch: 5, startOffset: 120 },
  ];
  assert.equal(text(encodeEpochs(entries)), '0\n2\n0 0\n5 120\n');
  assert.deepEqual(decodeEpochs(encodeEpochs(entries), 'f'), entries);
});

test('encodes and decodes the topic ID in partition.metadata', () => {
  const id = '5L6g3nShT-eMCtK--X86sw';
  assert.equal(text(encodePartitionMetadata(id)), `version: 0\ntopic_id: ${id}`);
  assert.equal(decodePartitionMetadata(encodePartitionMetadata(id), 'f'), id);
  assert.throws(() => decodePartitionMetadata(Buffer.from(`version: 1\ntopic_id: ${id}\n`), 'f'), /Unknown version 1/);
  assert.equal(decodePartitionMetadata(null, 'f'), null);
  for (const content of ['', 'version: 0', 'version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAAAA', 'version: 0\ntopic_id: x']) {
    assert.throws(() => decodePartitionMetadata(Buffer.from(content), 'f'), CorruptDataError);
  }
});

test('encodes and decodes the broker epoch in the clean shutdown marker', () => {
  assert.equal(text(encodeCleanShutdown(77)), '{"version":0,"brokerEpoch":77}');
  assert.equal(decodeCleanShutdown(encodeCleanShutdown(-1)), -1);
  assert.equal(decodeCleanShutdown(Buffer.from('')), null);
});

test('encodes and decodes meta.properties like Java', () => {
  const properties = { version: 1, clusterId: 'c-1', nodeId: 3, directoryId: '5L6g3nShT-eMCtK--X86sw' };
  const bytes = encodeMetaProperties(properties, 'Sat Nov 21 11:00:00 UTC 2026');
  assert.equal(
    text(bytes),
    '#\n#Sat Nov 21 11:00:00 UTC 2026\nnode.id=3\ndirectory.id=5L6g3nShT-eMCtK--X86sw\nversion=1\ncluster.id=c-1\n',
  );
  assert.deepEqual(decodeMetaProperties(bytes, 'f'), properties);
  assert.deepEqual(decodeMetaProperties(Buffer.from('broker.id = 7\n# x\n'), 'f'), {
    version: 0,
    clusterId: null,
    nodeId: 7,
    directoryId: null,
  });

  const odd = { ...properties, clusterId: ' a:b=c\\é' };
  const escaped = encodeMetaProperties(odd, '');
  assert.match(text(escaped), /^cluster\.id=\\ a\\:b\\=c\\\\\\u00e9$/m);
  assert.deepEqual(decodeMetaProperties(escaped, 'f'), odd);
  assert.throws(() => decodeMetaProperties(Buffer.from('a=\\u1'), 'f'), CorruptDataError);

  const broken = ['version=1\nnode.id=1', 'version=1\ncluster.id=x', 'version=2', 'version=1\ncluster.id=x\nnode.id=y'];
  for (const content of broken) assert.throws(() => decodeMetaProperties(Buffer.from(content), 'f'), CorruptDataError);
});

test('a compacted log rolls within the maximum compaction lag', () => {
  assert.equal(maxSegmentMs({ ...defaultLogConfig, segmentMs: 100, maxCompactionLagMs: 50 }), 100);
  assert.equal(maxSegmentMs({ ...defaultLogConfig, compact: true, segmentMs: 100, maxCompactionLagMs: 50 }), 50);
});
