/** Node's single executable with every command of Skarab. The same sources give the same bytes, in any directory. */
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  globSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { embedded } from './embedded.ts';
import { packageDirectory } from './locked-package.ts';
import { signedAdHoc } from './mach-o.ts';
import { withoutSignature } from './portable-executable.ts';
import { executableName, type Target, targetNamed } from './targets.ts';

/** The flags of bin/skarab. */
export const NODE_FLAGS = [
  '--disable-warning=ExperimentalWarning',
  '--max-semi-space-size=4',
  '--heap-growing-percent=100',
  '--no-allocation-site-pretenuring',
  '--invocation-count-for-turbofan=500',
];

/** Returns the path of Node's own binary for a target. */
export function nodeBinary({ nodePackage, platform }: Target): string {
  return join(packageDirectory(nodePackage), 'bin', platform === 'win32' ? 'node.exe' : 'node');
}

/** Writes `skarab` (on Windows `skarab.exe`) into `directory`, and returns its path. */
export async function buildExecutable(target: Target, directory: string): Promise<string> {
  const { files } = await embedded();
  mkdirSync(directory, { recursive: true });
  using stage = mkdtempDisposableSync(join(directory, 'stage-'));
  for (const [name, content] of files) writeFileSync(join(stage.path, name), content);
  const addonPackage = packageDirectory(target.addonPackage);
  copyFileSync(join(addonPackage, globSync('*.node', { cwd: addonPackage })[0]!), join(stage.path, 'crc32.node'));

  // The paths of the embedded files are relative, because the executable records them.
  const configuration = {
    main: 'loader.mjs',
    mainFormat: 'module',
    executable: nodeBinary(target),
    output: 'skarab',
    disableExperimentalSEAWarning: true,
    execArgv: NODE_FLAGS,
    assets: Object.fromEntries([...files.keys(), 'crc32.node'].map((name) => [name, name])),
  };
  writeFileSync(join(stage.path, 'sea.json'), JSON.stringify(configuration));

  // Only a Node of the same version writes the embedded files in a form that the target can read.
  execFileSync(nodeBinary(targetNamed()), ['--build-sea', 'sea.json'], { cwd: stage.path, stdio: 'pipe' });
  const path = join(directory, executableName(target));
  const output = join(stage.path, 'skarab');
  if (target.platform === 'darwin') writeFileSync(output, signedAdHoc(readFileSync(output), 'skarab'));
  if (target.platform === 'win32') writeFileSync(output, withoutSignature(readFileSync(output)));
  chmodSync(output, 0o755);
  renameSync(output, path);
  return path;
}
