/**
 * Runs the test files that its arguments name in one process. Each file becomes a suite with the name of its path, so
 * its top-level hooks apply only to its own tests. A file is loaded only after the previous one has ended.
 */
import { suite } from 'node:test';
import { pathToFileURL } from 'node:url';

// Once the event loop is empty, node:test ends the run with the current suite.
const keepAlive = setInterval(() => {}, 60_000);
for (const file of process.argv.slice(2)) await suite(file, () => import(pathToFileURL(file).href));
clearInterval(keepAlive);
