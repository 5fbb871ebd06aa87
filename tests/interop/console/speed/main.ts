/**
 * `npm run bench -- --console`: measures the console in Chromium, against one Skarab broker. It takes `--scenario`,
 * `--rounds` and `--quick`.
 */
import { parseOptions, renderComparison, selectByName } from '@skarab/bench';
import { Progress } from '@skarab/command-line';
import { chromium } from 'playwright-core';
import { CASES } from './cases.ts';

const options = parseOptions(process.argv.slice(2), new Date());
const progress = new Progress(process.stderr);
await using browser = await chromium.launch({ executablePath: '/usr/bin/chromium' });
// Playwright evaluates texts while it waits, which the page's policy forbids.
const page = await browser.newPage({ bypassCSP: true });
page.setDefaultTimeout(120_000);

for (const selected of selectByName(CASES, options.scenarios ?? ['*'])) {
  const title = `${selected.name}: ${selected.about}`;
  progress.print(title);
  const runs = await selected.run({ page, rounds: options.runSize.rounds, scale: options.isQuick ? 0.1 : 1 });
  console.log(renderComparison(title, new Map([['skarab', runs]])));
}
