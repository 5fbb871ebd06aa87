/** Runs an executable before it is released, if this machine can. The release's manifest has the result. */
import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempDisposableSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Target, targetNamed } from './targets.ts';

export type Trial = 'run natively' | 'run under QEMU' | 'not run';

const GNU_NAMES = { x64: 'x86_64', arm64: 'aarch64' } as const;
const TIMEOUT_MS = 600_000;

/**
 * Returns the command prefix that runs a target's programs on this machine, or undefined if there is none. On Debian,
 * it uses qemu-user and the cross-compilation libraries.
 */
function launcherOf(target: Target): string[] | undefined {
  if (target === targetNamed()) return [];
  const qemu = `qemu-${GNU_NAMES[target.arch]}`;
  const libraries = `/usr/${GNU_NAMES[target.arch]}-linux-gnu`;
  const hasLibraries = ['libstdc++.so.6', 'libatomic.so.1'].every((name) => existsSync(join(libraries, 'lib', name)));
  if (target.platform !== 'linux' || !hasLibraries || spawnSync(qemu, ['--version']).status !== 0) return undefined;
  return [qemu, '-L', libraries];
}

async function freeAddress(): Promise<string> {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/**
 * Checks the fast paths, starts a node, and produces and consumes a record.
 *
 * @throws Error if any of that fails.
 */
export async function tryOut(target: Target, executable: string): Promise<Trial> {
  const launcher = launcherOf(target);
  if (launcher === undefined) return 'not run';
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'skarab-trial-'));
  const [program, ...words] = [...launcher, executable];
  const run = (args: readonly string[], input = ''): string =>
    execFileSync(program, [...words, ...args], {
      input,
      stdio: 'pipe',
      cwd: scratch.path,
      encoding: 'utf8',
      timeout: TIMEOUT_MS,
    });

  const findings = run(['doctor', '--installation']);
  const needed = target.platform === 'linux' ? ['CRC', 'sendfile', 'Threads'] : ['CRC', 'Threads'];
  if (!needed.every((subject) => findings.includes(`✔ ${subject}`)))
    throw new Error(`The executable for ${target.name} lacks a fast path:\n${findings}`);

  const record = `${'a record that is large enough for the CRC addon '.repeat(500)}\n`;
  const address = await freeAddress();
  const node = `dev --log-dir data --topic trial --listen-addr ${address} --controller-listener 127.0.0.1:0 --`;
  const withNode = [...node.split(' '), program, ...words];
  const topic = ['--bootstrap-server', address, '--topic', 'trial'];
  run([...withNode, 'produce', ...topic], record);
  const consumed = run([...withNode, 'consume', ...topic, '--from-beginning', '--max-messages', '1']);
  if (!consumed.includes(record)) throw new Error(`The executable for ${target.name} has lost a record`);
  return launcher.length === 0 ? 'run natively' : 'run under QEMU';
}
