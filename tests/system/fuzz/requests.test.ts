import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { apiCodecs, apis, Reader, Writer } from '@skarab/protocol';
import { encodeBody } from './body-writer.ts';
import { fuzzDecoders } from './decoders.ts';
import { encodeFuzzRequest } from './fuzz-request.ts';
import { layoutOf, parseLayout } from './layout.ts';
import { ObservedValues, ValueReference } from './observed-values.ts';
import { RequestMaker } from './request-maker.ts';
import { formatRequests, parseRequests } from './request-text.ts';
import { shrink } from './shrink.ts';

test('encodes every request in every version so that its decoder accepts it', () => {
  for (const { key, validVersions } of apis) {
    for (let version = validVersions.min; version <= validVersions.max; version++) {
      const writer = new Writer();
      encodeBody(writer, layoutOf(key), {}, version);
      const reader = new Reader(writer.toBytes());
      apiCodecs.get(key)!.request.decode(reader, version);
      reader.expectEnd();
    }
  }
  assert.throws(() => parseLayout('', 'nothing'), /nothing contains no layout/);
});

test('a seed always generates the same requests, and JSON preserves them', () => {
  const digest = (seed: number, asText = false): string => {
    const maker = new RequestMaker(seededRandom(seed));
    const made = Array.from({ length: 300 }, () => maker.next(3));
    const hash = createHash('sha256');
    for (const request of asText ? parseRequests(formatRequests(made)) : made) {
      hash.update(encodeFuzzRequest(request, 1, new ObservedValues()));
    }
    return hash.digest('hex');
  };
  assert.equal(digest(1), digest(1));
  assert.equal(digest(1), digest(1, true));
  assert.notEqual(digest(1), digest(2));
});

test('finds values observed in responses, except hidden ones', () => {
  const observed = new ObservedValues();
  const last = new ValueReference('topicId', 0, 'uuid');
  observed.collect({ topics: [{ topicId: 'AAAAAAAAAAAAAAAAAAAAAQ' }, { topicId: 'AAAAAAAAAAAAAAAAAAAAAg' }] });
  assert.equal(observed.find(last), 'AAAAAAAAAAAAAAAAAAAAAg');
  observed.hide('AAAAAAAAAAAAAAAAAAAAAg');
  assert.equal(observed.find(last), 'AAAAAAAAAAAAAAAAAAAAAQ');
  assert.equal(observed.find(new ValueReference('producerId', 0, 'int64')), 0n);
});

test('shrink keeps only the request and the field that cause the finding', async () => {
  const maker = new RequestMaker(seededRandom(1));
  const guilty = { ...maker.next(1), message: { name: 'bad', others: [1, 2, 3], more: { a: 'b' } } };
  const requests = [...Array.from({ length: 20 }, () => maker.next(1)), guilty, maker.next(1)];
  const small = await shrink(requests, async (some) => some.some(({ message }) => message['name'] === 'bad'));
  assert.deepEqual(small, [{ ...guilty, message: { name: 'bad' } }]);
});

test('decoders accept or reject generated inputs', () => {
  assert.equal(fuzzDecoders(1, 2000), 0);
});
