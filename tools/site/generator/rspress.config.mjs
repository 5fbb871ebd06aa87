// tools/site/site.ts runs the generator, and writes the file with all that depends on the pages.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const { root, outDir, base, sidebar } = JSON.parse(readFileSync(process.env.SKARAB_SITE, 'utf8'));

export default {
  root,
  outDir,
  base,
  title: 'Skarab',
  description: 'Apache Kafka re-engineered in TypeScript: the same protocol, files and tools, without the JVM',
  icon: '/icon.svg',
  globalStyles: join(import.meta.dirname, 'site.css'),
  llms: false,
  markdown: { defaultWrapCode: true, shiki: { fallbackLanguage: 'text' } },
  themeConfig: {
    nav: [
      { text: 'Manuals', link: '/docs/', activeMatch: '^/docs/(index.*)?$' },
      { text: 'API', link: '/docs/api/client' },
      { text: 'Benchmarks', link: '/docs/benchmarks' },
    ],
    sidebar: { '/': sidebar },
  },
};
