/** Builds the site, which checks its links and anchors, and uses it in Chromium. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { chromium } from 'playwright-core';
import { buildSite } from '../../tools/site/site.ts';
import { requireThirdParty, scratchDirectory } from './harness.ts';

const ORIGIN = 'http://localhost';
const BASE = '/skarab/';

test('the site has search, the API reference, charts, and a dark and a light look', async (t) => {
  if (!((await requireThirdParty(t, 'site-generator')) && (await requireThirdParty(t, 'chromium')))) return;
  const directory = await scratchDirectory(t);
  buildSite(join(directory, BASE), BASE);
  const executablePath = execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim();
  await using browser = await chromium.launch({ executablePath, timeout: 0 });
  const page = await browser.newPage({ colorScheme: 'light', viewport: { width: 1400, height: 1000 } });
  page.setDefaultTimeout(120_000);

  const problems: string[] = [];
  page.on('pageerror', (error) => problems.push(error.message));
  await page.route('**', async (route) => {
    const { origin, pathname } = new URL(route.request().url());
    const path = join(directory, pathname.replace(/\/$/, '/index.html'));
    if (origin !== ORIGIN) problems.push(`it loads from ${origin}`);
    await route.fulfill({ path }).catch((error) => error.code === 'ENOENT' && problems.push(`${pathname} is missing`));
  });
  const background = (): Promise<string> => page.evaluate('getComputedStyle(document.body).backgroundColor');

  await page.goto(ORIGIN + BASE);
  // The key of the search appears once the page's script runs.
  await page.locator('.rp-search-button__hotkey').getByText('Ctrl').waitFor();
  await page.getByRole('link', { name: 'Benchmarks', exact: true }).first().click();
  await page.locator('.chart-bar.ours').first().waitFor();
  const light = await background();
  await page.locator('.rp-switch-appearance:visible').first().click();
  await page.locator('html.dark').waitFor();
  assert.notEqual(await background(), light);

  await page.keyboard.press('Control+k');
  await page.getByRole('textbox').fill('ShareConsumerOptions');
  await page.locator('.rp-search-panel__modal a[href*="/docs/api/client"]').first().click();
  await page.getByRole('heading', { name: '@skarab/client', level: 1 }).waitFor();
  assert.deepEqual(problems, []);
});
