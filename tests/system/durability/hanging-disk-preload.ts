/**
 * Loaded into every thread of a node. Writes and syncs below HANGING_DIRECTORY wait for as long as the named pipe
 * HANGING_PIPE exists.
 *
 * They wait by opening the pipe, so that a call in the thread pool occupies its thread as it would with a real disk.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

type Call = (descriptor: number, ...rest: unknown[]) => unknown;

const directory = process.env['HANGING_DIRECTORY']!;
const pipe = process.env['HANGING_PIPE']!;
const calls = fs as unknown as Record<string, Call>;

const hangs = (descriptor: number): boolean =>
  fs.existsSync(pipe) && fs.readlinkSync(`/proc/self/fd/${descriptor}`).startsWith(directory);

for (const name of process.env['HANGING_CALLS']!.split(',')) {
  const [inPool, blocking] = [calls[name]!, calls[`${name}Sync`]!];
  calls[name] = (descriptor, ...rest) =>
    hangs(descriptor) ? fs.readFile(pipe, () => inPool(descriptor, ...rest)) : inPool(descriptor, ...rest);
  calls[`${name}Sync`] = (descriptor, ...rest) => {
    try {
      if (hangs(descriptor)) fs.readFileSync(pipe);
    } catch {
      // The pipe was removed just now.
    }
    return blocking(descriptor, ...rest);
  };
}
syncBuiltinESMExports();
