/** Keeps compiled code between starts. */
import { enableCompileCache } from 'node:module';
import { privateDirectory } from '@skarab/base/private-directory';

/** Node's default directory has the same name for all users, and Node runs whatever code it finds there. */
export function enablePrivateCompileCache(): void {
  // Node itself has already acted on these variables.
  if (process.env['NODE_COMPILE_CACHE'] || process.env['NODE_DISABLE_COMPILE_CACHE']) return;
  try {
    enableCompileCache(privateDirectory('skarab-code', { holdsCode: true }));
  } catch {
    // Without the cache, the program only starts more slowly. `skarab doctor` reports that.
  }
}
