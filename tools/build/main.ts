/**
 * `npm run build [-- DIRECTORY]`: bundles the server and its command line into `skarab.mjs`. The entry points of threads and the
 * launcher of the published package get files of their own.
 *
 * The bundle starts several times faster than the sources. `bin/skarab` uses it if it is newer than every source file. The default directory is
 * `dist`.
 */
import { chmodSync, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { rolldown } from 'rolldown';

const root = join(import.meta.dirname, '..', '..');
const directory = resolve(process.argv[2] ?? join(root, 'dist'));

/** Bundles one program with its dependencies. Names are not mangled, so that stacks stay readable. */
async function build(name: string, entry: string): Promise<void> {
  const bundle = await rolldown({
    input: { [name]: join(root, entry) },
    platform: 'node',
    external: ['@node-rs/crc32', 'pino'],
    treeshake: true,
    // What the oldest supported Node understands.
    transform: { target: 'es2024' },
  });
  const { output } = await bundle.write({
    dir: directory,
    format: 'esm',
    entryFileNames: '[name].mjs',
    chunkFileNames: ({ name }) => `${name.startsWith('shared~') ? 'shared' : '[name]'}-[hash].mjs`,
    minify: { compress: true, mangle: false },
    comments: false,
    // Hundreds of small chunks would take time to find, and make V8 optimize that search, which costs 5 MiB.
    codeSplitting: {
      groups: [
        // Every command loads this chunk, and few need dates.
        { name: 'base', test: /packages[\\/]shared[\\/]base[\\/](?!src[\\/]dates)/ },
        {
          name: 'shared',
          test: /packages[\\/]shared[\\/]protocol[\\/]/,
          minShareCount: 2,
          entriesAware: true,
          entriesAwareMergeThreshold: 8_000,
        },
      ],
    },
  });
  const bytes = output.reduce((sum, { fileName }) => sum + statSync(join(directory, fileName)).size, 0);
  console.log(`${join(directory, name)}.mjs and its chunks: ${(bytes / 1024).toFixed(0)} KiB`);
}

rmSync(directory, { recursive: true, force: true });
await build('skarab', 'packages/programs/cli/src/main.ts');
await build('cleaner-thread', 'packages/server/log/src/host/cleaner/cleaner-thread.ts');
await build('writer-thread', 'packages/shared/storage/src/write-behind/writer-thread.ts');
await build('parquet-thread', 'packages/services/connect-s3/src/formats/parquet-thread.ts');
await build('plugin-thread', 'packages/services/connect/src/plugins/plugin-thread.ts');
await build('launch', 'packages/programs/cli/src/launch.ts');
chmodSync(join(directory, 'launch.mjs'), 0o755);
