import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { systemClock, systemRandom } from '@skarab/base';
import { END } from '../core/runtime/cached-ranges.ts';
import { SqliteEngine } from './sqlite-engine.ts';

function directoryFor(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'skarab-streams-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

const engineIn = (directory: string): SqliteEngine =>
  new SqliteEngine(directory, { clock: systemClock, random: systemRandom });

test('keeps any keys and values in the order of their bytes, and deletes tables that are no longer wanted', async (t) => {
  const engine = engineIn(directoryFor(t));
  t.after(() => engine.close());
  const rows: [string, string][] = [
    ['', ''],
    ['\0', '\0\xff'],
    ['a', 'x'.repeat(300_000)],
    ['a\0', '1'],
    ['\xff'.repeat(5000), '2'],
  ];

  const first = await engine.open('0_0', ['a', 'A']);
  await first.write([
    { table: 'a', changes: new Map([...rows.toReversed(), ['gone', '3']]), checkpoint: 'one' },
    { table: 'A', changes: new Map([['other', '4']]), checkpoint: 'two' },
  ]);
  await first.write([{ table: 'a', changes: new Map([['gone', null]]), checkpoint: 'three' }]);
  first.close();
  (await engine.open('0_0', ['a'])).close();

  const database = await engine.open('0_0', ['a', 'A']);
  const table = database.table('a');
  assert.deepEqual(
    [...database.checkpoints],
    [
      ['a', 'three'],
      ['A', ''],
    ],
  );
  assert.deepEqual(table.range('', END, false, 10), rows);
  assert.deepEqual(table.range('\0', 'a\0', true, 10), rows.slice(1, 3).reverse());
  assert.deepEqual([table.get(''), table.get('gone'), database.table('A').get('other')], ['', undefined, undefined]);
  database.close();
});

test('reports a changed value, a file that is no database, and a deleted directory as corruption', async (t) => {
  const directory = directoryFor(t);
  const engine = engineIn(directory);
  t.after(() => engine.close());
  const file = join(directory, '0', '0_0.sqlite');
  const writes = [{ table: 'a', changes: new Map([['key', 'the value']]), checkpoint: '' }];
  const first = await engine.open('0_0', ['a']);
  await first.write(writes);
  first.close();
  writeFileSync(file, readFileSync(file, 'latin1').replace('the value', 'the valve'), 'latin1');
  const changed = await engine.open('0_0', ['a']);
  assert.throws(() => changed.table('a').get('key'), { code: 'CORRUPTED_STATE' });
  changed.close();

  writeFileSync(file, 'garbage'.repeat(1000));
  await assert.rejects(engine.open('0_0', ['a']), { code: 'CORRUPTED_STATE' });

  await engine.remove('0_0');
  const deleted = await engine.open('0_0', ['a']);
  rmSync(directory, { recursive: true });
  await assert.rejects(deleted.write(writes), { code: 'CORRUPTED_STATE' });
  deleted.close();
});

test('gives each process a directory of its own, and its identity to the next one, but not to a copy', async (t) => {
  const [directory, copy] = [directoryFor(t), directoryFor(t)];
  const [first, second] = [engineIn(directory), engineIn(directory)];
  assert.notEqual(first.identity.processId, second.identity.processId);
  await Promise.all([first.close(), second.close()]);
  cpSync(directory, copy, { recursive: true });
  writeFileSync(join(directory, '1', 'member.lock'), 'garbage'.repeat(1000));
  const later = [engineIn(directory), engineIn(directory), engineIn(copy)];
  assert.deepEqual(
    later.map(({ identity }) => [first, second].findIndex((engine) => engine.identity.memberId === identity.memberId)),
    [0, -1, -1],
  );
  await Promise.all(later.map((engine) => engine.close()));
});
