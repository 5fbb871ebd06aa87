import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiKey, fetchApi, metadataApi, produceApi, voteApi, withVersions } from '@skarab/protocol';
import { ApiVersionsTable } from './api-versions-table.ts';

test('returns the highest version that both sides support', () => {
  const table = new ApiVersionsTable([
    { apiKey: ApiKey.FETCH, minVersion: 4, maxVersion: 12 },
    { apiKey: ApiKey.PRODUCE, minVersion: 90, maxVersion: 99 },
    { apiKey: ApiKey.METADATA, minVersion: 0, maxVersion: 99 },
  ]);
  assert.equal(table.highestCommon(fetchApi), 12);
  assert.equal(table.highestCommon(withVersions(fetchApi, { max: 11 })), 11);
  assert.equal(table.highestCommon(withVersions(fetchApi, { min: 13 })), undefined);
  assert.equal(table.highestCommon(produceApi), undefined);
  assert.equal(table.highestCommon(metadataApi), metadataApi.validVersions.max);
  assert.equal(table.highestCommon(voteApi), undefined);
});
