import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseWebhooks } from './webhook-options.ts';

test('the error for a malformed file does not quote it', () => {
  assert.throws(() => parseWebhooks('{"incoming":{"a":{"secret": hunter2}}}', {}), {
    message: 'webhooks is not valid JSON',
  });
  assert.throws(() => parseWebhooks('{\n"incoming":{},\n}', {}), {
    message: 'webhooks is not valid JSON (line 3 column 1)',
  });
});
