import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { withoutUnpublished } from '../pack/unpublished.ts';
import { root } from '../pack/workspaces.ts';
import { deadAnchors } from './anchors.ts';
import { withCharts } from './charts.ts';
import { readPages, sidebarOf } from './pages.ts';

test('every link of the manuals leads to a file, and the index names pages that have titles', () => {
  assert.ok(sidebarOf(readPages(root)).length > 3);
});

test('every anchor of the manuals leads to a heading', () => {
  assert.deepEqual(deadAnchors(readPages(root)), []);
});

test('finds dead anchors on the same page and on others, and ignores comments in code', () => {
  const pages = new Map([
    ['a.md', '# A\n[](#a) [](#b) [](/b.md#from-43-to-x) [](/b.md#b-1) [](/b.md#comment)'],
    ['b.md', '# B\n## From 4.3 to `x`\n## B\n```sh\n# comment\n```'],
  ]);
  assert.deepEqual(deadAnchors(pages), ['a.md has a link to a.md#b', 'a.md has a link to b.md#comment']);
});

test('no page of a published site says that there is no release', () => {
  for (const [path, text] of readPages(root))
    if (path !== 'CONTRIBUTING.md')
      assert.doesNotMatch(withoutUnpublished(text), /\bno\s+release\b|Before\s+the\s+first\s+release/, path);
});

test('a link to a missing file is an error that names its page', () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'site-'));
  mkdirSync(join(directory.path, 'docs'));
  writeFileSync(join(directory.path, 'README.md'), '[a](docs/a.md)');
  writeFileSync(join(directory.path, 'docs/a.md'), '[b](b.md)');
  assert.throws(() => readPages(directory.path), /docs\/a\.md has a link to docs\/b\.md/);
});

test('draws the medians of a row on one scale, whatever their units, and not the ratio', () => {
  const table =
    '| Scenario | Skarab | JVM | Ratio |\n| --- | ---: | ---: | ---: |\n| **a < b** | 4,000 (1 to 9) | 16.0 k | **0.25×** |\n';
  const page = withCharts(table);
  const bars = [...page.matchAll(/class="chart-bar( ours)?" style="--share:([\d.]+)"/g)].map((bar) => bar.slice(1));
  assert.deepEqual(bars, [
    [' ours', '0.250'],
    [undefined, '1.000'],
  ]);
  assert.ok(page.includes('<b>a &lt; b</b>') && page.includes(table));
});

test('leaves a table alone that compares nothing', () => {
  const table = '| | skarab |\n| --- | ---: |\n| records/s | 77.8k |\n';
  assert.equal(withCharts(table), table);
});
