/**
 * A user of the console in Chromium. With SKARAB_SCREENSHOTS=DIRECTORY, each view that it inspects is also saved as
 * pictures.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import axe from 'axe-core';
import type { Locator, Page } from 'playwright-core';

const PATIENCE_MS = 180_000;
export const WIDE = { width: 1360, height: 820 };
const NARROW = { width: 390, height: 820 };

type Entries = Readonly<Record<string, string>>;

export class Visitor {
  readonly page: Page;
  /** Errors of the page, failures of the console, and requests to other hosts. */
  readonly faults: string[] = [];

  constructor(page: Page) {
    this.page = page;
    page.setDefaultTimeout(PATIENCE_MS);
    page.on('pageerror', (error) => this.faults.push(String(error.stack)));
    // The browser also logs each refusal, which the page shows to the user.
    page.on('console', (line) => {
      if (line.type() === 'error' && !line.text().startsWith('Failed to load resource')) this.faults.push(line.text());
    });
    page.on('response', (response) => {
      if (response.status() === 500) this.faults.push(`${response.url()} has failed`);
    });
    page.on('request', (request) => {
      if (!request.isNavigationRequest() && new URL(request.url()).origin !== new URL(page.url()).origin)
        this.faults.push(`it loads ${request.url()}`);
    });
  }

  get dialog(): Locator {
    return this.page.locator('dialog');
  }

  row(text: string | RegExp): Locator {
    return this.page.locator('tbody tr', { hasText: text });
  }

  sees(text: string | RegExp): Promise<void> {
    return this.page.getByText(text).filter({ visible: true }).first().waitFor();
  }

  /** Follows links, one after the other. The last one with a name is the innermost. */
  async follow(...names: string[]): Promise<void> {
    for (const name of names) {
      const link = this.page.getByRole('link', { name, exact: true }).last();
      const target = await link.getAttribute('href');
      await link.click();
      if (target?.startsWith('#/')) await this.#rendered();
    }
  }

  press(name: string, within: Locator | Page = this.page): Promise<void> {
    return within.getByRole('button', { name, exact: true }).click();
  }

  /** Fills in fields by their labels. */
  async enter(entries: Entries, within: Locator | Page = this.dialog): Promise<void> {
    for (const [label, value] of Object.entries(entries)) {
      const field = within.getByLabel(label, { exact: true }).and(this.page.locator('input, select, textarea'));
      if (await field.evaluate((element) => element.tagName === 'SELECT')) await field.selectOption(value);
      else await field.fill(value);
    }
  }

  /**
   * Confirms the dialog.
   *
   * @throws AssertionError with what the dialog says if the change fails.
   */
  async confirm(): Promise<void> {
    await this.dialog.locator('[type=submit]').click();
    await this.page.locator('body:not(:has(dialog)), dialog [role=alert]').waitFor();
    assert.deepEqual(await this.dialog.getByRole('alert').allTextContents(), []);
  }

  async change(button: string, entries: Entries = {}, within?: Locator): Promise<void> {
    await this.press(button, within);
    await this.enter(entries);
    await this.confirm();
  }

  /** Runs the steps in their order. A failure names its step, and says what the page shows. */
  async perform<Scene>(
    steps: Record<string, (user: Visitor, scene: Scene) => Promise<void>>,
    scene: Scene,
  ): Promise<void> {
    for (const [name, step] of Object.entries(steps))
      await step(this, scene).catch(async (cause) => {
        const shown = await this.page.locator('dialog, main').last().ariaSnapshot();
        throw new Error(`Not true: ${name}. ${this.faults.join('\n')}\nThe page shows:\n${shown.slice(0, 2000)}`, {
          cause,
        });
      });
    assert.deepEqual(this.faults, []);
  }

  /** Checks the view with axe in light and dark, and that it fits a narrow window. */
  async inspect(name: string): Promise<void> {
    const { page } = this;
    if (!(await page.evaluate('"axe" in window'))) await page.evaluate(axe.source);
    const violations = (options: axe.RunOptions): Promise<string[]> =>
      page.evaluate(`axe.run(${JSON.stringify({ ...options, preload: false, resultTypes: ['violations'] })}).then(({ violations }) =>
        violations.flatMap(({ id, nodes }) => nodes.slice(0, 3).map(({ html, failureSummary }) => [id, html, failureSummary].join(' '))))`);
    await page.emulateMedia({ colorScheme: 'light' });
    const found = await violations({});
    await this.#save(`${name}-light`);
    await page.emulateMedia({ colorScheme: 'dark' });
    found.push(...(await violations({ runOnly: ['color-contrast', 'link-in-text-block'] })));
    await this.#save(`${name}-dark`);
    await page.setViewportSize(NARROW);
    if (await page.evaluate('document.documentElement.scrollWidth > innerWidth'))
      found.push('is wider than the window');
    await this.#save(`${name}-narrow`);
    await page.setViewportSize(WIDE);
    this.faults.push(...found.map((fault) => `${name}: ${fault}`));
  }

  /** The address changes before the page does. */
  #rendered(): Promise<void> {
    return this.page.evaluate('new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))');
  }

  async #save(name: string): Promise<void> {
    const directory = process.env['SKARAB_SCREENSHOTS'];
    if (directory !== undefined) await this.page.screenshot({ path: join(directory, `${name}.png`) });
  }
}
