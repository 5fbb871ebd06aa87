/** The bundle of the program, from which the npm package and the executable are made. */
import { chmodSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type RolldownOutput, rolldown } from 'rolldown';
import { root } from '../pack/workspaces.ts';
import { buildPage } from './page.ts';

/** The program, the entry points of its threads, and the launcher of the npm package. */
const ENTRIES = {
  skarab: 'packages/programs/cli/src/main.ts',
  'cleaner-thread': 'packages/server/log/src/host/cleaner/cleaner-thread.ts',
  'writer-thread': 'packages/shared/storage/src/write-behind/writer-thread.ts',
  'network-thread': 'packages/shared/network/src/threads/network-thread.ts',
  'inspector-thread': 'packages/server/log/src/host/inspector/inspector-thread.ts',
  'store-thread': 'packages/server/tiered/src/objects/threads/store-thread.ts',
  'parquet-thread': 'packages/services/connect-s3/src/formats/parquet-thread.ts',
  'plugin-thread': 'packages/services/connect/src/plugins/plugin-thread.ts',
  'cel-thread': 'packages/services/console/src/filter/cel-thread.ts',
  'probe-thread': 'packages/programs/cli/src/doctor/probe-thread.ts',
  launch: 'packages/programs/cli/src/launch.ts',
};

export interface Bundled {
  readonly name: string;
  /** The names of the files that were written. */
  readonly files: readonly string[];
  /** The absolute paths of the sources that have code in these files. */
  readonly modules: readonly string[];
}

export function describeOutput(name: string, { output }: RolldownOutput): Bundled {
  const modules = output.flatMap((file) => (file.type === 'chunk' ? Object.entries(file.modules) : []));
  return {
    name,
    files: output.map(({ fileName }) => fileName),
    modules: modules.filter(([, { renderedLength }]) => renderedLength > 0).map(([path]) => path),
  };
}

/** Bundles one program with its dependencies. Names are not mangled, so that stacks stay readable. */
async function build(name: string, entry: string, directory: string): Promise<Bundled> {
  const bundle = await rolldown({
    input: { [name]: join(root, entry) },
    cwd: root,
    platform: 'node',
    external: ['@node-rs/crc32', 'pino'],
    treeshake: true,
    // An import that stays unresolved would fail only when it is used.
    onLog: (level, log, report) => report(log.code === 'UNRESOLVED_IMPORT' ? 'error' : level, log),
    // The newest syntax that the oldest supported Node.js understands.
    transform: { target: 'es2024' },
  });

  const output = await bundle.write({
    dir: directory,
    format: 'esm',
    entryFileNames: '[name].mjs',
    chunkFileNames: ({ name }) => `${name.startsWith('shared~') ? 'shared' : '[name]'}-[hash].mjs`,
    // Emit ASCII, because V8 keeps each file's source in memory, with two bytes per character if any character needs
    // them.
    charset: 'ascii',
    minify: { compress: true, mangle: false },
    comments: false,
    // Merge small chunks. Resolving hundreds of them takes time, and makes V8 optimize the resolver, which costs 5 MiB.
    codeSplitting: {
      groups: [
        // Keep these modules out of the chunk that every command loads: few commands need JSON or Java's dates,
        // patterns, hashes and numbers.
        {
          name: 'base',
          test: /packages[\\/]shared[\\/]base[\\/](?!src[\\/](json|java[\\/](?!text)))/,
        },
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

  return describeOutput(name, output);
}

/** Replaces the content of `directory`. */
export async function buildBundle(directory: string): Promise<Bundled[]> {
  rmSync(directory, { recursive: true, force: true });
  const page = describeOutput('page', await buildPage());
  const bundled: Bundled[] = [];
  for (const [name, entry] of Object.entries(ENTRIES)) {
    const { files, modules } = await build(name, entry, directory);
    // The program contains the page of the console, and with it the page's libraries.
    bundled.push({ name, files, modules: name === 'skarab' ? [...modules, ...page.modules] : modules });
  }
  chmodSync(join(directory, 'launch.mjs'), 0o755);
  return bundled;
}
