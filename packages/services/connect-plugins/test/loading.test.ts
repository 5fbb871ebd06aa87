import assert from 'node:assert/strict';
import { registerHooks } from 'node:module';
import { test } from 'node:test';

test('the list of plugins loads no code for registries, and its names are unique', async () => {
  const loaded: string[] = [];
  const hooks = registerHooks({
    load(url, context, next) {
      loaded.push(url);
      return next(url, context);
    },
  });
  const { plugins } = await import('../src/index.ts');
  hooks.deregister();
  assert.ok(loaded.some((url) => url.endsWith('/json-converter.ts')));
  assert.deepEqual(
    loaded.filter((url) => /\/(?:clients\/serde|shared\/(?:schemas|security)|node_modules)\/(?!node\/)/.test(url)),
    [],
  );
  assert.equal(new Set(plugins.map(({ className }) => className)).size, plugins.length);
});
