/**
 * Builds the console's web page into one module, which its server imports on the first request. So the page becomes a
 * chunk of every bundle.
 *
 * Usage: node tools/build/page.ts
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { type RolldownOutput, rolldown } from 'rolldown';
import { root } from '../pack/workspaces.ts';

const SOURCES = join(root, 'packages/services/console/page');
const TARGET = join(root, 'packages/services/console/dist/page.json');

const read = (path: string): string => readFileSync(path, 'utf8');

function styles(): string {
  const own = readdirSync(join(SOURCES, 'styles'))
    .sort()
    .map((name) => join(SOURCES, 'styles', name));
  return [createRequire(join(SOURCES, 'main.tsx')).resolve('uplot/dist/uPlot.min.css'), ...own].map(read).join('\n');
}

/**
 * Writes the files of the page by their paths, each compressed with gzip and in Base64. Resolves with the output of the
 * bundler.
 */
export async function buildPage(): Promise<RolldownOutput> {
  await using bundle = await rolldown({
    input: join(SOURCES, 'main.tsx'),
    cwd: root,
    platform: 'browser',
    tsconfig: join(SOURCES, 'tsconfig.json'),
    onLog: (level, log, report) => report(log.code === 'UNRESOLVED_IMPORT' ? 'error' : level, log),
    transform: { target: 'es2024' },
  });

  const script = await bundle.generate({ format: 'esm', minify: true, comments: false });
  const assets = {
    'page.js': script.output[0].code,
    'page.css': styles(),
    'icon.svg': read(join(root, 'tools/site/generator/icon.svg')),
  };
  const files: Record<string, string> = {};
  let html = read(join(SOURCES, 'index.html'));

  for (const [name, text] of Object.entries(assets)) {
    // The file name contains a hash of the content, so browsers may cache the file forever.
    const path = `assets/${createHash('sha256').update(text).digest('hex').slice(0, 12)}-${name}`;
    html = html.replace(`"${name}"`, `"${path}"`);
    files[path] = text;
  }

  files['index.html'] = html;
  const packed = Object.entries(files).map(([path, text]) => [path, gzipSync(text, { level: 9 }).toString('base64')]);
  // Write to a temporary file first, because tests build concurrently, and none may read a half-written file.
  const draft = `${TARGET}.${process.pid}`;
  mkdirSync(dirname(TARGET), { recursive: true });
  writeFileSync(draft, JSON.stringify(Object.fromEntries(packed)));
  renameSync(draft, TARGET);
  return script;
}

if (import.meta.main) await buildPage();
