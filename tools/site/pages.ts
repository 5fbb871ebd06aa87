/** The pages of the site: the README, all of docs/, and the Markdown files to which they lead. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path/posix';
import { relinked } from '../pack/links.ts';
import { withCharts } from './charts.ts';

/**
 * Files that readers copy, such as alert rules, become pages too. Sources are not on the site, so a link to one becomes
 * plain text.
 */
const SHOWN = /\.md$|^(?:docs|deploy|config|examples)\/.*\.\w+$/;

function placeOf(path: string): string {
  if (!path.endsWith('.md')) return `${path.replaceAll('.', '-')}.md`;
  return basename(path) === 'README.md' ? join(dirname(path), 'index.md') : path;
}

/**
 * Returns the Markdown of each page, by its path in the site.
 *
 * @throws Error for a link to a file that does not exist.
 */
export function readPages(root: string): Map<string, string> {
  const manuals = globSync('docs/**/*.md', { cwd: root }).map((path) => path.replaceAll('\\', '/'));
  // The loop also visits the paths that are added while it runs.
  const paths = new Set(['README.md', ...manuals.sort()]);
  const pages = new Map<string, string>();

  for (const page of paths) {
    const addressOf = (target: string): string | undefined => {
      if (!existsSync(join(root, target))) throw new Error(`${page} has a link to ${target}, which does not exist`);
      const path = existsSync(join(root, target, 'README.md')) ? join(target, 'README.md') : target;
      if (/\.(png|svg)$/.test(path)) return `/${path}`;
      if (!SHOWN.test(path)) return undefined;
      paths.add(path);
      return `/${placeOf(path)}`;
    };
    const source = readFileSync(join(root, page), 'utf8');
    const text = page.endsWith('.md') ? relinked(page, source, addressOf) : asCode(page, source);
    pages.set(placeOf(page), /benchmarks\.md$|^docs\/deploy\//.test(page) ? withCharts(text) : text);
  }

  return pages;
}

const asCode = (path: string, source: string): string =>
  `# ${path}\n\n~~~~${extname(path).slice(1)}\n${source.trimEnd()}\n~~~~\n`;

/**
 * Returns a group for each section of the index of docs/, with the pages that it names and a group for each subsection.
 */
export function sidebarOf(pages: ReadonlyMap<string, string>): object[] {
  const linksIn = (text: string): object[] =>
    [...text.matchAll(/\]\(\/([^)#]+\.md)/g)].map(([, path]) => ({
      text: /^# (.*)/m.exec(pages.get(path!)!)![1]!.replaceAll('`', ''),
      link: `/${path!.replace(/(index)?\.md$/, '')}`,
    }));

  const group = (section: string, collapsed: boolean): object => {
    const [own, ...subsections] = section.split('\n### ');
    const items = [...linksIn(own!), ...subsections.map((subsection) => group(subsection, true))];
    return { text: section.split('\n', 1)[0], items, collapsible: true, collapsed };
  };

  const sections = pages.get('docs/index.md')!.split('\n## ').slice(1);
  return sections.map((section, index) => group(section, index > 0));
}
