/** The images as a release has them: compressed, with both architectures. */
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { buildImages } from '../../../tools/release/image/build-images.ts';
import { targetNamed } from '../../../tools/release/targets.ts';
import { DEBIAN_PACKAGES } from '../../harness/containers/image.ts';
import { builtExecutable } from '../../harness/release.ts';
import { requireThirdParty, scratchDirectory } from '../harness.ts';
import { STARTED, startPodman } from './harness.ts';
import { CopiedIndex, run } from './oci-archive.ts';

const MAX_COMPRESSED_MB = 60;

test('the images of a release', async (t) => {
  const podman = await startPodman(t);
  if (podman === undefined || !(await requireThirdParty(t, 'arm64'))) return;
  const directory = await scratchDirectory(t);
  const executables = new Map();
  for (const target of ['linux-x64', 'linux-arm64'].map((name) => targetNamed(name)))
    executables.set(target, await builtExecutable(target));
  const images = await buildImages(executables, directory, { gzipLevel: 6, debianPackages: DEBIAN_PACKAGES });

  for (const [at, { name, archive }] of images.entries()) {
    const index = await CopiedIndex.of(archive, join(directory, `copy-${at}`));
    await t.test(`${name} is small, and starts under podman`, async (sub) => {
      for (const architecture of ['amd64', 'arm64']) {
        const megabytes = index.layersOf(index.imageFor(architecture)).reduce((sum, { size }) => sum + size, 0) / 1e6;
        sub.diagnostic(`${architecture}: ${megabytes.toFixed(1)} MB`);
        assert.ok(megabytes < MAX_COMPRESSED_MB);
      }
      await podman.run('load', '--quiet', '--input', archive);
      await podman.untilLogged(await podman.run('run', '--detach', name), STARTED);
    });

    await t.test(`${name} for arm64 runs under QEMU with its own libraries`, async () => {
      const root = join(directory, `root-${at}`);
      mkdirSync(root);
      await index.unpack(index.imageFor('arm64'), root);
      const emulated = (path: string): [string, ...string[]] => ['qemu-aarch64', '-L', root, join(root, path)];
      const skarab = emulated('opt/kafka/bin/skarab');
      const topics = ['sh', '-c', '"$@" topics --list --bootstrap-server $KAFKA_BOOTSTRAP_SERVERS', '-', ...skarab];
      assert.match(await run(...skarab, 'dev', '--topic', 'orders', '--', ...topics), /^orders$/m);
      if (name.endsWith('minimal')) return;
      for (const [program, ...args] of [['bash', '-c', ':'], ['true'], ['printenv'], ['nc', '-h']])
        await run(...emulated(`usr/bin/${program}`), ...args);
    });
  }
});
