/** Builds the static site with Rspress, which also checks links and anchors, and writes the index for the search. */
import { execFileSync } from 'node:child_process';
import { cpSync, globSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../pack/workspaces.ts';
import { readPages, sidebarOf } from './pages.ts';

export const GENERATOR = join(import.meta.dirname, 'generator');

/**
 * `base` is the path at which the site will be served. `edit` changes the Markdown of each page. The generator must be
 * installed.
 *
 * @throws Error for a dead link, with the generator's output.
 */
export function buildSite(outDir: string, base = '/', edit = (text: string) => text): void {
  const site = readPages(root);
  // The pages import the generator's modules, so they must lie beside them.
  mkdirSync(join(GENERATOR, '.cache'), { recursive: true });
  using scratch = mkdtempDisposableSync(join(GENERATOR, '.cache', 'site-'));
  const pages = join(scratch.path, 'pages');
  for (const [path, text] of site) {
    mkdirSync(dirname(join(pages, path)), { recursive: true });
    writeFileSync(join(pages, path), edit(text));
  }
  for (const path of globSync('docs/**/*.{png,svg}', { cwd: root }))
    cpSync(join(root, path), join(pages, 'public', path));
  cpSync(join(GENERATOR, 'icon.svg'), join(pages, 'public', 'icon.svg'));
  const settings = join(scratch.path, 'site.json');
  writeFileSync(settings, JSON.stringify({ root: pages, outDir, base, sidebar: sidebarOf(site) }));
  const program = join(GENERATOR, 'node_modules/@rspress/core/bin/rspress.js');
  const env = { ...process.env, SKARAB_SITE: settings };
  execFileSync(process.execPath, [program, 'build'], { cwd: GENERATOR, env, stdio: 'pipe' });
}
