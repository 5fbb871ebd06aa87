/** Runs the test files that its arguments name in one process. */
import { before } from 'node:test';
import { pathToFileURL } from 'node:url';

// Loading blocks the event loop, so no test starts until all files are loaded.
const loaded = Promise.withResolvers<void>();
before(() => loaded.promise);
try {
  for (const file of process.argv.slice(2)) await import(pathToFileURL(file).href);
} finally {
  loaded.resolve();
}
