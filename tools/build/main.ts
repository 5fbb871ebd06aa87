/**
 * `npm run build [-- DIRECTORY]`: bundles the server and its command line into `skarab.mjs`. The entry points of
 * threads and the launcher of the published package get files of their own.
 *
 * The bundle starts several times faster than the sources. `bin/skarab` uses it if it is newer than every source file.
 * The default directory is `dist`.
 */
import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { root } from '../pack/workspaces.ts';
import { buildBundle } from './bundle.ts';

const directory = resolve(process.argv[2] ?? join(root, 'dist'));
const files = (await buildBundle(directory)).flatMap(({ files }) => files);
const bytes = files.reduce((sum, file) => sum + statSync(join(directory, file)).size, 0);
console.log(`Built ${join(directory, 'skarab.mjs')}: ${files.length} files, ${(bytes / 1024).toFixed(0)} KiB`);
