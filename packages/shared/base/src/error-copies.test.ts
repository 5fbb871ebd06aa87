import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfigError, KafkaError, StateError } from './errors.ts';

test('instanceof recognizes the errors of another copy of the package, and no others', async () => {
  const copy: typeof import('./errors.ts') = await import(`./errors.ts?${'copy'}`);
  const error = new copy.StateError('closed');
  assert.notEqual(copy.StateError, StateError);
  assert.deepEqual(
    [error instanceof KafkaError, error instanceof StateError, error instanceof ConfigError],
    [true, true, false],
  );
  const impostor = Object.assign(new Error(), { name: 'StateError' });
  for (const other of [impostor, null, undefined, 'text'] as unknown[]) assert.ok(!(other instanceof StateError));
});
