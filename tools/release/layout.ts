/**
 * Kafka's layout around an executable: bin/, config/ and the licences. The tarball, the deb package and the images
 * share it.
 */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { LEGAL_FILES, root } from '../pack/workspaces.ts';
import type { Entry } from './archive.ts';
import { noticesOf } from './notices.ts';
import { executableName, type Target } from './targets.ts';

export interface LayoutOptions {
  /**
   * With `false`, every script is a link to the executable, which needs no shell. `-daemon` and kafka-server-stop.sh
   * are then missing. Default: the scripts of bin/, which need bash.
   */
  readonly hasShell?: boolean;
}

const filesOf = (pattern: string, directory: string): string[] => globSync(pattern, { cwd: join(root, directory) });

function scripts(hasShell: boolean): Entry[] {
  const names = filesOf('*.sh', 'bin');
  if (!hasShell) {
    const tools = names.filter((name) => name !== 'kafka-server-stop.sh');
    return tools.map((name) => ({ path: `bin/${name}`, mode: 0o777, link: 'skarab' }));
  }
  return [
    ...names.map((name) => ({ path: `bin/${name}`, mode: 0o755, file: join(root, 'bin', name) })),
    { path: 'bin/run-server.bash', mode: 0o644, file: join(root, 'bin', 'run-server.bash') },
  ];
}

/**
 * Returns the entries, with paths such as `bin/skarab`. `executable` is the path of the file that was built for
 * `target`.
 */
export async function kafkaLayout(target: Target, executable: string, options: LayoutOptions = {}): Promise<Entry[]> {
  const { hasShell = true } = options;
  return [
    { path: `bin/${executableName(target)}`, mode: 0o755, file: executable },
    ...(target.platform === 'win32' ? [] : scripts(hasShell)),
    ...filesOf('*.properties', 'config').map((name) => {
      return { path: `config/${name}`, mode: 0o644, file: join(root, 'config', name) };
    }),
    ...LEGAL_FILES.map((path) => ({ path, mode: 0o644, file: join(root, path) })),
    { path: 'THIRD-PARTY-NOTICES.txt', mode: 0o644, content: await noticesOf(target) },
  ];
}
