/** Commands must start quickly. Their time depends on the machine, so this checks what takes it: the modules that they load. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { startBroker } from '@skarab/testing';
import type { LoadedModules } from './loaded-modules.ts';

const root = join(import.meta.dirname, '../../../..');
/** Each of them takes longer than a request. */
const SLOW = ['tls', 'crypto', 'http', 'https', 'zlib', 'readline'];
const KIB = 1024;

test('commands load neither unused parts of the program nor slow modules of Node', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'skarab-start-'));
  t.after(() => rmSync(directory, { recursive: true }));
  execFileSync(process.execPath, [join(root, 'tools/build/main.ts'), directory]);
  const broker = await startBroker();
  t.after(() => broker.close());
  await broker.createTopic({ topic: 'orders' });
  // Measured: about 560, 730 and 730 KiB. Tools for administration share chunks with `Admin`.
  const limits = {
    'topics --list': 620 * KIB,
    'produce --topic orders': 760 * KIB,
    'consume --topic orders --from-beginning --max-messages 1': 760 * KIB,
  };
  for (const [command, limit] of Object.entries(limits)) {
    const preload = join(import.meta.dirname, 'loaded-modules.ts');
    const words = [...command.split(' '), '--bootstrap-server', broker.bootstrapServers];
    const args = [
      '--disable-warning=ExperimentalWarning',
      '--import',
      preload,
      join(directory, 'skarab.mjs'),
      ...words,
    ];
    const child = spawn(process.execPath, args, { stdio: ['pipe', 'ignore', 'pipe'] });
    child.stdin.end('hello\n');
    const [stderr, [code]] = await Promise.all([text(child.stderr), once(child, 'close')]);
    assert.equal(code, 0, stderr);
    const { bytes, builtin }: LoadedModules = JSON.parse(stderr.trim().split('\n').at(-1)!);
    assert.ok(bytes < limit, `${command} loads ${bytes} bytes`);
    assert.deepEqual(
      builtin.filter((name) => SLOW.includes(name)),
      [],
      command,
    );
  }
});
