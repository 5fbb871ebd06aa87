/** Keeps the table of Kafka's advisories in SECURITY.md true to the tests. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

test('each advisory that applies names a test that exists', () => {
  const rows = read('SECURITY.md').match(/^\| CVE-.*/gm) ?? [];
  assert.ok(rows.length > 0);
  for (const row of rows) {
    const [, advisory, , status = '', tests = ''] = row.split('|').map((cell) => cell.trim());
    const links = [...tests.matchAll(/\[(.+?)\]\((.+?)\)/g)];
    assert.ok(links.length > 0 || /^Not applicable\. \w/.test(status), `${advisory} has neither a test nor a reason`);
    for (const [, name, file] of links)
      assert.ok(read(file!).includes(name!), `${file} has no test '${name}' for ${advisory}`);
  }
});
