/** What a release says about its executable, and that anybody can build the same files. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { root } from '../../../tools/pack/workspaces.ts';
import { sha256Of } from '../../../tools/release/checksums.ts';
import type { Sbom } from '../../../tools/release/sbom.ts';
import { targetNamed } from '../../../tools/release/targets.ts';
import { tryOut } from '../../../tools/release/trial.ts';
import { needsLinux } from '../../harness/platforms.ts';
import { builtExecutable } from '../../harness/release.ts';
import { requireThirdParty, runProgram } from '../harness.ts';
import { builtDownloads } from './built-downloads.ts';

const options = needsLinux;

test('a build in another directory, time zone and umask gives the same files', options, async () => {
  const files = Object.values(await builtDownloads());
  // Hard links need the same file system.
  using copy = mkdtempDisposableSync(join(root, '.cache', 'another checkout-'));
  const names = readdirSync(root).filter((name) => !/^(\.|dist$|docs$|tests$)/.test(name));
  execFileSync('cp', ['--archive', '--link', ...names, copy.path], { cwd: root });
  const script = `
    process.umask(0o077);
    const { buildDownloads } = await import('./tools/release/downloads.ts');
    const { targetNamed } = await import('./tools/release/targets.ts');
    await buildDownloads(targetNamed(), 'out', 0);`;
  const environment = { cwd: copy.path, env: { TZ: 'Asia/Tokyo', LC_ALL: 'tr_TR.UTF-8' }, timeoutMs: 600_000 };
  const { code, stderr } = await runProgram(process.execPath, ['--input-type=module', '-e', script], environment);
  assert.equal(code, 0, stderr);
  for (const file of files)
    assert.equal(await sha256Of(join(copy.path, 'out', basename(file))), await sha256Of(file), basename(file));
});

test('the executable for arm64 has all fast paths, and returns the record that it was given', options, async (t) => {
  if ((await requireThirdParty(t, 'arm64')) === undefined) return;
  const target = targetNamed('linux-arm64');
  assert.notEqual(await tryOut(target, await builtExecutable(target)), 'not run');
});

test("the SBOM passes CycloneDX's validator", options, async (t) => {
  const software = await requireThirdParty(t, 'sbom');
  if (software === undefined) return;
  const { Validation } = createRequire(`${software.sbom}/`)('@cyclonedx/cyclonedx-library');
  const validator = new Validation.JsonStrictValidator('1.6');
  const text = readFileSync((await builtDownloads()).sbom, 'utf8');
  assert.equal(await validator.validate(text), null);
  assert.notEqual(await validator.validate(text.replace('"platform"', '"runtime"')), null);
});

test('the SBOM and the licences name what is inside the executable, and no tool of the build', options, async () => {
  const files = await builtDownloads();
  const { metadata, components } = JSON.parse(readFileSync(files.sbom, 'utf8')) as Sbom;
  assert.deepEqual(metadata.component['hashes'], [{ alg: 'SHA-256', content: await sha256Of(files.executable) }]);
  const names = components.map(({ name }) => name);
  const inside = ['node', 'pino', 're2js', 'pg', '@aws-sdk/client-s3', `@node-rs/crc32-linux-${process.arch}-gnu`];
  for (const name of inside) assert.ok(names.includes(name), name);
  for (const name of ['rolldown', 'typescript', 'tar', 'kafkajs', '@types/node'])
    assert.ok(!names.includes(name), name);
  const notices = readFileSync(files.notices, 'utf8');
  for (const { name, version } of components.slice(1)) assert.ok(notices.includes(`\n${name} ${version}\n`), name);
  for (const text of ['Copyright Node.js contributors', 'Copyright (c) 2014 Brian M. Carlson', 'Copyright 2008 Google'])
    assert.ok(notices.includes(text), text);
});
