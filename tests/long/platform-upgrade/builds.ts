/** The two builds of the upgrade tests. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { root } from '../../../tools/pack/workspaces.ts';
import type { Distribution } from '../../harness/kafka-jvm/jvm.ts';
import { builtOnce } from '../../harness/release.ts';

/** The commit from which the platform is upgraded. After a release, replace it with the commit of that release. */
const BASELINE = '4f2a0b45713a12886a41379d40e9d37e04a95c03';

export interface Build extends Distribution {
  /** The root of its sources, with `bin` and `node_modules`. */
  readonly home: string;
}

const buildAt = (home: string): Build => ({ home, bin: (name) => join(home, 'bin', `${name}.sh`) });

export const current = buildAt(root);

/**
 * Builds the baseline from the history of this repository, with its own dependencies. The result is cached.
 *
 * @throws Error if the clone is shallow.
 */
export async function buildBaseline(): Promise<Build> {
  const script = 'git archive "$0" | tar -x -C "$1" && cd "$1" && npm ci --loglevel=error --no-audit';
  const build = (home: string) =>
    promisify(execFile)('bash', ['-o', 'pipefail', '-c', script, BASELINE, home], { cwd: root });
  return buildAt(await builtOnce(`baseline-${BASELINE}`, build, []));
}
