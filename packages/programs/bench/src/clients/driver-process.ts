/**
 * Runs one case with one client library, and prints the result, or `{"error":…}`, as the last line of its output.
 *
 * Usage: node driver-process.ts CLIENT CASE OPTIONS (`CaseOptions` as JSON)
 */
import { messageOf } from '@skarab/base';
import { type CaseOptions, clientCases } from './client-cases.ts';
import type { OpenDriver } from './client-driver.ts';

const TIMEOUT_MS = 120_000;

function end(result: object): void {
  process.stdout.write(`\n${JSON.stringify(result)}\n`, () => process.exit());
}

const fail = (error: unknown): void => end({ error: messageOf(error) });

// Some libraries throw in callbacks, and some stop without an error. Report both cases as failures.
process.once('uncaughtException', fail);
process.once('beforeExit', () => fail('it has stopped'));
setTimeout(fail, TIMEOUT_MS, 'timed out').unref();

const [client, name, options] = process.argv.slice(2) as [string, string, string];
const { open } = (await import(`./drivers/${client}.ts`)) as { readonly open: OpenDriver };
clientCases
  .find((one) => one.name === name)!
  .run(open, JSON.parse(options) as CaseOptions)
  .then(end, fail);
