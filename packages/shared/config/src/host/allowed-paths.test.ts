import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { allowedPath } from './allowed-paths.ts';
import { kafkaProviders } from './kafka-providers.ts';

const { path: root, remove } = mkdtempDisposableSync(join(realpathSync(tmpdir()), 'allowed-'));
after(remove);
for (const name of ['in/..data', 'in-other', 'out/deep']) mkdirSync(`${root}/${name}`, { recursive: true });
for (const name of ['in/..data/key', 'in-other/key', 'out/key']) writeFileSync(`${root}/${name}`, 'key=value');
const LINKS = {
  'in/mounted': '..data/key',
  'in/escape': '../out/key',
  'in/dangling': `${root}/out/new`,
  'in/deep': '../out/deep',
  'in/loop': 'loop',
  alias: 'in',
};
for (const [name, target] of Object.entries(LINKS)) symlinkSync(target, `${root}/${name}`);

test('a path is allowed only if it stays inside after its symbolic links are resolved', () => {
  const resolved = (name: string) => allowedPath(`${root}/${name}`, [`${root}/alias`]);
  assert.equal(resolved('in/mounted'), `${root}/in/..data/key`);
  assert.equal(resolved('alias/new/file'), `${root}/in/new/file`);
  for (const name of ['escape', 'dangling', 'deep/new', 'deep/../key', 'loop', '../in-other/key', 'new/../../out/key'])
    assert.equal(resolved(`in/${name}`), undefined, name);
});

test('the providers follow no symbolic link out of allowed.paths', () => {
  const [file, directory] = ['File', 'Directory'].map((kind) =>
    kafkaProviders({})(
      `org.apache.kafka.common.config.provider.${kind}ConfigProvider`,
      new Map([['allowed.paths', `${root}/in`]]),
    ),
  );
  assert.equal(file!.get(`${root}/in/mounted`, 'key'), 'value');
  assert.equal(file!.get(`${root}/in/escape`, 'key'), undefined);
  assert.equal(directory!.get(`${root}/in`, 'mounted'), 'key=value');
  assert.equal(directory!.get(`${root}/in`, 'escape'), undefined);
});
