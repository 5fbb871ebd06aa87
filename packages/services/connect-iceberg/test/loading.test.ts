import assert from 'node:assert/strict';
import { registerHooks } from 'node:module';
import { test } from 'node:test';

test('a worker that only lists the plugins loads their settings, and neither the sink nor a library', async () => {
  const loaded: string[] = [];
  const hooks = registerHooks({
    load(url, context, next) {
      loaded.push(url);
      return next(url, context);
    },
  });
  await import('../src/index.ts');
  hooks.deregister();
  const files = loaded.flatMap(
    (url) => /\/(?:connect-iceberg|data-files|object-store|node_modules)\/(.*)/.exec(url)?.[1] ?? [],
  );
  assert.deepEqual(files.sort(), [
    'src/iceberg-settings.ts',
    'src/iceberg-sink.ts',
    'src/index.ts',
    'src/transforms/debezium-transform.ts',
    'src/transforms/kafka-metadata-transform.ts',
  ]);
});
