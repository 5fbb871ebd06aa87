/** The CRC addon ends the process with SIGILL if it is loaded on a processor without SSE 4.2. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { requireThirdParty } from '../harness.ts';

const BUNDLE = join(import.meta.dirname, '../../../dist/skarab.mjs');

function doctorOn(model: string): string {
  const args = ['-cpu', model, process.execPath, BUNDLE, 'doctor', '--installation'];
  const { signal, stdout, stderr } = spawnSync('qemu-x86_64', args, { encoding: 'utf8' });
  assert.equal(signal, null, stderr);
  return stdout;
}

test('loads the CRC addon only on a processor with SSE 4.2', { skip: process.arch !== 'x64' }, async (t) => {
  // The emulator for x64 is installed with that for arm64.
  if ((await requireThirdParty(t, 'arm64')) === undefined) return;
  assert.match(doctorOn('qemu64'), /the processor has no SSE 4\.2/);
  assert.match(doctorOn('Nehalem'), /checksums use the processor's instruction/);
});
