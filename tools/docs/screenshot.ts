/**
 * `npm run docs:screenshot`: takes the picture of the console in docs/console from `skarab dev --all --demo`. It needs
 * Chromium, and has the machine's fonts.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { chromium } from 'playwright-core';
import { root } from '../pack/workspaces.ts';

/** The charts begin with the first visit. */
const SAMPLING_MS = 45_000;

async function photograph(url: string): Promise<void> {
  await using browser = await chromium.launch({ executablePath: '/usr/bin/chromium', timeout: 0 });
  const page = await browser.newPage({
    viewport: { width: 1280, height: 850 },
    deviceScaleFactor: 1.25,
    colorScheme: 'light',
  });
  await page.goto(url);
  await page.getByRole('link', { name: 'Open group' }).first().waitFor({ timeout: 0 });
  await setTimeout(SAMPLING_MS);
  await page.screenshot({ path: join(root, 'docs/console/overview.png') });
}

// `skarab dev` runs this file again as its command, and then stops.
const [, , role] = process.argv;
if (role === 'photographer') await photograph(process.env['CONSOLE_URL']!);
else {
  const command = [process.execPath, import.meta.filename, 'photographer'];
  execFileSync(join(root, 'bin/skarab'), ['dev', '--all', '--demo', '--', ...command], { stdio: 'inherit' });
}
