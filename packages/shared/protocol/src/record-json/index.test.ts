import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ZERO_UUID } from '@skarab/base';
import { newClientQuotaRecord, newOffsetCommitValue, newPartitionChangeRecord } from '../generated/index.ts';
import { recordJson } from './index.ts';

test('omits tagged fields with their default, and fields of other versions', () => {
  const record = newPartitionChangeRecord({ partitionId: 3, isr: [1, 2], leader: 1 });
  const json = recordJson('PartitionChangeRecord', record, 0);
  assert.equal(json, `{"partitionId":3,"topicId":"${ZERO_UUID}","isr":[1,2],"leader":1}`);
  const value = newOffsetCommitValue({ offset: 2n ** 60n, metadata: 'a"b' });
  assert.equal(
    recordJson('OffsetCommitValue', value, 3),
    '{"offset":1152921504606846976,"leaderEpoch":-1,"metadata":"a\\"b","commitTimestamp":0}',
  );
});

test('prints floating-point numbers like Java', () => {
  const json = recordJson('ClientQuotaRecord', newClientQuotaRecord({ key: 'k', value: 1e7 }), 0);
  assert.equal(json, '{"entity":[],"key":"k","value":1.0E7,"remove":false}');
});
