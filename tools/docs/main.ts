/**
 * `npm run docs [-- --check]`: writes the generated documents, or only checks that they are up to date.
 */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { benchmarkDocuments } from '@skarab/bench';
import { operatorPages } from '@skarab/operator/chart';
import { wrapFile } from '../format/wrap.ts';
import { renderCode, withoutOtherCode } from './code.ts';
import { renderCodePaths } from './code-paths.ts';
import { renderCoverage } from './coverage.ts';
import { renderDashboard } from './dashboard.ts';
import { renderFormats } from './formats.ts';
import { renderKips } from './kips.ts';
import { renderMetrics } from './metrics.ts';
import { pluginPages } from './plugins.ts';
import { settingsPages } from './settings.ts';

const root = join(import.meta.dirname, '..', '..');
const nodes = join(root, 'packages/server/broker/src/node');
const check = process.argv.includes('--check');

/** Renders a document whose code examples must all come from files that tests run. */
const renderRunCode = (old: string): string => withoutOtherCode(renderCode(root, old));

const pages = { ...(await settingsPages(root)), ...(await pluginPages(root)), ...operatorPages() };

const documents: Readonly<Record<string, (old: string) => string>> = {
  ...benchmarkDocuments(),
  'docs/client/README.md': renderRunCode,
  'docs/client/admin.md': renderRunCode,
  'docs/client/consuming.md': renderRunCode,
  'docs/client/from-kafkajs.md': renderRunCode,
  'docs/client/observing.md': renderRunCode,
  'docs/client/producing.md': renderRunCode,
  'docs/client/schemas.md': renderRunCode,
  'docs/client/security.md': renderRunCode,
  'docs/client/share-groups.md': renderRunCode,
  'docs/client/testing.md': renderRunCode,
  'docs/client/transactions.md': renderRunCode,
  ...Object.fromEntries(Object.entries(pages).map(([name, text]) => [name, () => text])),
  'docs/compatibility.md': (old) => renderFormats(root, old),
  'docs/connect/writing-connectors.md': (old) => renderCode(root, old),
  'docs/coverage.md': () =>
    renderCoverage([
      { listener: 'broker', file: join(nodes, 'broker-handlers.ts') },
      { listener: 'controller', file: join(nodes, 'controller-handlers.ts') },
    ]),
  'docs/internals/code-paths.md': (old) => renderCodePaths(root, old),
  'docs/kips.md': () => renderKips(root),
  'docs/metrics.md': renderMetrics,
  'docs/monitoring/dashboard.json': renderDashboard,
  'docs/streams/README.md': renderRunCode,
  'docs/streams/joins.md': renderRunCode,
  'docs/streams/state.md': renderRunCode,
  'docs/streams/testing.md': renderRunCode,
  'docs/streams/windows.md': renderRunCode,
  'docs/testing/README.md': (old) => renderCode(root, old),
  'docs/testing/recipes.md': renderRunCode,
  'packages/clients/client/README.md': (old) => renderCode(root, old),
};

let stale = 0;
for (const [name, render] of Object.entries(documents)) {
  const path = join(root, name);
  let old = '';
  try {
    old = readFileSync(path, 'utf8');
  } catch {
    // The document does not exist yet.
  }
  const fresh = wrapFile(name, render(old));
  if (fresh === old) continue;
  if (check) {
    stale++;
    console.error(`${name} is out of date: run \`npm run docs\``);
  } else {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, fresh);
    console.log(`wrote ${name}`);
  }
}
process.exitCode = stale === 0 ? 0 : 1;
