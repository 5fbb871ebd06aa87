import assert from 'node:assert/strict';
import { globSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { copyManual } from './manual.ts';

test('a README is copied with the pages that it leads to, and other links become text', () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'skarab-manual-'));
  const files = {
    'packages/a/README.md': '[one](../../docs/one.md#top) [code](src/a.ts)\n## Files\n[unused](../../docs/unused.md)',
    'docs/one.md': '[back](../packages/a/README.md) [all](../examples/a) [web](https://a.example) ```a[0](b)```',
    'docs/unused.md': '',
    'examples/a/run.ts': '',
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root.path, path)), { recursive: true });
    writeFileSync(join(root.path, path), text);
  }

  const target = join(root.path, 'target');
  copyManual(root.path, 'packages/a/README.md', target);
  const copied = globSync('**/*.*', { cwd: target }).sort();
  assert.deepEqual(
    copied.map((path) => [path.replaceAll('\\', '/'), readFileSync(join(target, path), 'utf8')]),
    [
      ['README.md', '[one](docs/one.md#top) code'],
      ['docs/one.md', '[back](../README.md) [all](../examples/a) [web](https://a.example) ```a[0](b)```'],
      ['examples/a/run.ts', ''],
    ],
  );
});
