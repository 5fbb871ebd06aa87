import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { systemClock } from '@skarab/base';
import { cloudEventsIn } from './cloud-event.ts';

async function keyOf(partitionkey: string): Promise<unknown> {
  const body = Buffer.from(`{"specversion":"1.0","id":"1","source":"/s","type":"t","partitionkey":${partitionkey}}`);
  const records = await cloudEventsIn({ 'content-type': 'application/cloudevents+json' }, body, systemClock);
  return records?.[0]?.key;
}

test('the partition key of an event is text, a number with all its digits, or absent', async () => {
  assert.equal(await keyOf('"ann"'), 'ann');
  assert.equal(await keyOf('7'), '7');
  assert.equal(await keyOf('9007199254740993'), '9007199254740993');
  assert.equal(await keyOf('null'), undefined);
  for (const wrong of ['{}', '{"toString":1}', '[1]']) await assert.rejects(keyOf(wrong), { status: 422 });
});
