/** Keeps compiled code between starts. */
import { enableCompileCache } from 'node:module';
import { privateDirectory } from '@skarab/base/private-directory';

/**
 * Enables Node's compile cache in a private directory. Node's default directory has the same name for all users, and
 * Node runs whatever code it finds there.
 */
export function enablePrivateCompileCache(): void {
  // If one of these variables is set, Node itself has already enabled or disabled the cache.
  if (process.env['NODE_COMPILE_CACHE'] || process.env['NODE_DISABLE_COMPILE_CACHE']) return;
  try {
    enableCompileCache(privateDirectory('skarab-code', { holdsCode: true }));
  } catch {
    // Ignore the error. Without the cache, the program only starts more slowly, and `skarab doctor` reports that the
    // cache is missing.
  }
}
