/**
 * Copies the README of a package with the manuals and examples that it leads to, so that its links work in
 * `node_modules`. A link to anything else, such as a source file, becomes plain text.
 */
import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path/posix';
import { relinked } from './links.ts';

/**
 * The files that are copied. The index of docs/ is excluded, because it links to the manuals of all packages. So is the
 * page about releases, whose addresses only the site fills in.
 */
const SHIPPED = /^(?:docs\/(?!README\.md$|deploy\/releases\.md$)|examples\/)/;

/**
 * `readme` is a path from `root`. It is copied without its part for contributors, which begins with the list of files.
 * `edit` changes the Markdown of each page.
 */
export function copyManual(root: string, readme: string, target: string, edit = (text: string) => text): void {
  const placeOf = (path: string): string => (path === readme ? 'README.md' : path);
  // The loop also visits the paths that are added while it runs.
  const paths = new Set([readme]);

  const relink = (page: string, text: string): string =>
    relinked(page, text, (path) => {
      if (path !== readme && !SHIPPED.test(path)) return undefined;
      paths.add(path);
      return relative(dirname(placeOf(page)), placeOf(path)) || '.';
    });

  for (const path of paths) {
    const from = join(root, path);
    const to = join(target, placeOf(path));
    if (statSync(from).isDirectory()) {
      for (const name of readdirSync(from)) if (name !== 'node_modules') paths.add(join(path, name));
    } else if (path.endsWith('.md')) {
      const [forUsers] = readFileSync(from, 'utf8').split('\n## Files\n');
      mkdirSync(dirname(to), { recursive: true });
      writeFileSync(to, relink(path, edit(forUsers!)));
    } else cpSync(from, to);
  }
}
