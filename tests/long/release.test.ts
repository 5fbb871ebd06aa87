/** `npm run release` for all targets, and the cost of the executable beside Node with the bundle. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { buildBundle } from '../../tools/build/bundle.ts';
import { root } from '../../tools/pack/workspaces.ts';
import { NODE_FLAGS } from '../../tools/release/executable.ts';
import { simulateDelay } from '../harness/delays.ts';
import { builtExecutable } from '../harness/release.ts';
import { requireThirdParty, scratchDirectory } from '../interop/harness.ts';

const options = { skip: process.platform !== 'linux' || process.arch !== 'x64' };
const ROUNDS = 9;
const LIMIT = 1.2;
const NODE = 'dev --temporary --listen-addr 127.0.0.1:0 --log-level info --log-format kafka'.split(' ');

interface Cost {
  /** The CPU time of all threads until the node has started. */
  readonly startMs: number;
  readonly residentMiB: number;
}

/**
 * A file that has just been written is cached in large folios, and a process maps each folio that it touches as a
 * whole. That adds 40 MiB to the resident set of any copy of Node, without using more memory.
 */
function evictFromPageCache(path: string): void {
  execFileSync('sync', [path]);
  execFileSync('dd', [`if=${path}`, 'iflag=nocache', 'count=0', 'status=none']);
}

async function costOf([program, ...args]: readonly string[], env: NodeJS.ProcessEnv): Promise<Cost> {
  const child = spawn(program!, [...args, ...NODE], { env, stdio: ['ignore', 'pipe', 'pipe'] });
  const exited = once(child, 'exit');
  const read = (file: string): string => readFileSync(`/proc/${child.pid}/${file}`, 'utf8');
  try {
    await new Promise<void>((resolve, reject) => {
      for (const input of [child.stdout, child.stderr])
        createInterface({ input }).on('line', (line) => line.includes('Kafka Server started') && resolve());
      child.once('exit', () => reject(new Error('the node has exited')));
    });
    const times = readdirSync(`/proc/${child.pid}/task`).map((id) => Number.parseInt(read(`task/${id}/schedstat`), 10));
    await simulateDelay(2000);
    const residentMiB = Number(/VmRSS:\s+(\d+)/.exec(read('status'))![1]) / 1024;
    return { startMs: times.reduce((sum, ns) => sum + ns) / 1e6, residentMiB };
  } finally {
    child.kill();
    await exited;
  }
}

test('the executable needs at most 1.2 times the start time and memory of Node with the bundle', options, async (t) => {
  const directory = await scratchDirectory(t);
  await buildBundle(join(directory, 'bundle'));
  const cache = { NODE_COMPILE_CACHE: join(directory, 'cache') };

  // As in bin/skarab.
  const bundleEnv = {
    ...cache,
    MALLOC_ARENA_MAX: '1',
    MALLOC_TRIM_THRESHOLD_: '65536',
    NODE_PATH: join(root, 'node_modules'),
  };
  const bundle = [process.execPath, ...NODE_FLAGS, join(directory, 'bundle', 'skarab.mjs')];
  const executable = [await builtExecutable()];
  for (const [program] of [bundle, executable]) evictFromPageCache(program!);

  const rounds: [Cost, Cost][] = [];
  while (rounds.length < ROUNDS) rounds.push([await costOf(executable, cache), await costOf(bundle, bundleEnv)]);
  for (const result of ['startMs', 'residentMiB'] as const) {
    const median = (side: 0 | 1): number =>
      rounds.map((costs) => costs[side][result]).sort((a, b) => a - b)[ROUNDS >> 1]!;
    const text = `${result}: ${median(0).toFixed(1)} against ${median(1).toFixed(1)}`;
    t.diagnostic(text);
    assert.ok(median(0) <= LIMIT * median(1), text);
  }
});

test('a release has all targets, says which were not run, and passes sha256sum', options, async (t) => {
  if ((await requireThirdParty(t, 'arm64')) === undefined) return;
  const directory = await scratchDirectory(t);
  execFileSync(process.execPath, [join(root, 'tools/release/main.ts'), '--directory', directory, '--gzip-level', '1']);
  execFileSync('sha256sum', ['--check', '--strict', 'SHA256SUMS'], { cwd: directory });
  const { targets, images } = JSON.parse(readFileSync(join(directory, 'release.json'), 'utf8'));
  assert.equal(images.length, 2);
  assert.deepEqual(
    Object.entries<{ trial: string }>(targets).map(([name, { trial }]) => `${name}: ${trial}`),
    [
      'linux-x64: run natively',
      'linux-arm64: run under QEMU',
      'darwin-x64: not run',
      'darwin-arm64: not run',
      'win32-x64: not run',
    ],
  );
});
