/**
 * Commands must start quickly. Their time depends on the machine, so this checks what takes it: the modules that they
 * load.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { startBroker } from '@skarab/testing';
import type { LoadedModules } from './loaded-modules.ts';

const root = join(import.meta.dirname, '../../../..');
/** Each of them takes longer than a request. */
const SLOW = ['tls', 'crypto', 'http', 'https', 'zlib', 'readline'];
const KIB = 1024;

const directory = mkdtempSync(join(tmpdir(), 'skarab-start-'));
before(() => {
  execFileSync(process.execPath, [join(root, 'tools/build/main.ts'), join(directory, 'dist')]);
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'), 'junction');
});
after(() => rmSync(directory, { recursive: true }));

/** Starts the bundle. `loaded` resolves when it has exited with code 0. */
function start(words: readonly string[]) {
  const preload = ['--disable-warning=ExperimentalWarning', '--import', import.meta.resolve('./loaded-modules.ts')];
  const child = spawn(process.execPath, [...preload, join(directory, 'dist/skarab.mjs'), ...words]);
  const loaded = Promise.all([text(child.stderr), once(child, 'close')]).then(([stderr, [code]]): LoadedModules => {
    assert.equal(code, 0, stderr);
    return JSON.parse(stderr.trim().split('\n').at(-1)!);
  });
  return { child, loaded };
}

test('commands load neither unused parts of the program nor slow modules of Node', async (t) => {
  const broker = await startBroker();
  t.after(() => broker.close());
  await broker.createTopic({ topic: 'orders' });

  // Measured: about 560, 760 and 760 KiB. Tools for administration share chunks with `Admin`.
  const limits = {
    'topics --list': 620 * KIB,
    'produce --topic orders': 790 * KIB,
    'consume --topic orders --from-beginning --max-messages 1': 800 * KIB,
  };

  for (const [command, limit] of Object.entries(limits)) {
    const { child, loaded } = start([...command.split(' '), '--bootstrap-server', broker.bootstrapServers]);
    child.stdout.resume();
    child.stdin.end('hello\n');
    const { bytes, builtin } = await loaded;
    assert.ok(bytes < limit, `${command} loads ${bytes} bytes`);
    assert.deepEqual(
      builtin.filter((name) => SLOW.includes(name)),
      [],
      command,
    );
  }
});

test('a plain node does not pay for the services in its bundle', async () => {
  const storage = ['--log-dir', join(directory, 'data'), '--cluster-id', '5L6g3nShT-eMCtK--X86sw'];
  const { child, loaded } = start(['broker', ...storage, '--listen-addr', '127.0.0.1:0']);
  createInterface(child.stdout).on('line', (line) => line.includes('Kafka Server started') && child.kill());
  const { bytes, wide, searches } = await loaded;
  // Measured: about 2,950 KiB and 190 searches. Without the hook in load-on-demand.ts, there are 380.
  assert.ok(bytes < 3050 * KIB, `the node loads ${bytes} bytes`);
  assert.ok(searches < 260, `Node searches for ${searches} files`);
  assert.deepEqual(wide, []);
});
