/** Skarab as it was when it implemented the previous Kafka release, taken from the history of this repository. */
import { execFile } from 'node:child_process';
import { existsSync, globSync, lstatSync, mkdirSync, readlinkSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import type { Distribution } from '../../harness/kafka-jvm/jvm.ts';
import { scratchDirectory } from '../harness.ts';

/** The last commit that implements Kafka 4.3. */
const COMMIT = 'a01dfdf588464b0c1feddcd3ec2b2fa0a1c8dded';
const ROOT = join(import.meta.dirname, '../../..');

/**
 * Unpacks the old sources, and gives them the installed dependencies.
 *
 * @throws Error if the clone is shallow.
 */
export async function previousSkarab(t: TestContext): Promise<Distribution> {
  const home = await scratchDirectory(t);
  const unpack = 'git archive "$0" bin packages package.json | tar -x -C "$1"';
  await promisify(execFile)('bash', ['-o', 'pipefail', '-c', unpack, COMMIT, home], { cwd: ROOT });

  const patterns = ['node_modules/{.bin,[!@]*,@*/*}', 'packages/*/*/node_modules'];
  for (const name of globSync(patterns, { cwd: ROOT })) {
    const [installed, link] = [join(ROOT, name), join(home, name)];
    // With the bundler, the launcher would build the console's page.
    if (name === 'node_modules/rolldown' || existsSync(link)) continue;
    mkdirSync(dirname(link), { recursive: true });
    // The links to workspaces are relative, so their copies lead to the old sources.
    symlinkSync(lstatSync(installed).isSymbolicLink() ? readlinkSync(installed) : installed, link);
  }
  return { bin: (name) => join(home, 'bin', `${name}.sh`) };
}
