import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

const root = join(import.meta.dirname, '../..');

/** Node.js and OpenSSL produce these messages, so they are not in our sources. */
const RUNTIME_MESSAGES = [
  'unable to get local issuer certificate',
  "Hostname/IP does not match certificate's altnames",
  'tlsv13 alert certificate required',
];

test('every message that the troubleshooting guide quotes exists in the sources', () => {
  const guide = readFileSync(join(root, 'docs/troubleshooting.md'), 'utf8');
  const messages = [...guide.matchAll(/^\| (`+)(.+?)\1 \|/gm)].map(([, , message]) => message!);
  assert.ok(messages.length > 30);

  const lines = globSync('packages/{shared,server,clients,services,programs}/*/src/**/*.ts', { cwd: root })
    .filter((file) => !file.endsWith('.test.ts'))
    .flatMap((file) => readFileSync(join(root, file), 'utf8').replaceAll('\\`', '`').split('\n'))
    .filter((line) => !/^\s*(\/\/|\/?\*)/.test(line));

  const missing = messages.filter((message) => {
    const pattern = new RegExp(message.split('…').map(RegExp.escape).join('.*'));
    return !RUNTIME_MESSAGES.includes(message) && !lines.some((line) => pattern.test(line));
  });
  assert.deepEqual(missing, []);
});
