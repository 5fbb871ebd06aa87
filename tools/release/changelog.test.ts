import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { PROGRAM } from '../pack/published.ts';
import { manifestOf, root } from '../pack/workspaces.ts';
import { notesOf, withRelease, withVersion } from './changelog.ts';

const REPOSITORY = 'https://git.example/owner/skarab';

test('a release comes before the earlier ones', () => {
  const first = withRelease('# Changelog\n\n## 0.1.0\n\n- Old.\n', '0.2.0', ['One,\nin two lines.']);
  const second = withRelease(first, '0.2.1', ['Two.', 'Three.']);
  assert.equal(
    second,
    '# Changelog\n\n## 0.2.1\n\n- Two.\n- Three.\n\n## 0.2.0\n\n- One,\n  in two lines.\n\n## 0.1.0\n\n- Old.\n',
  );
  assert.equal(notesOf(second, '0.2.1', REPOSITORY), '- Two.\n- Three.');
});

test('the links of the notes lead to the files of their version', () => {
  const notes = notesOf('## 0.2.1\n\n- [Two](docs/two.md#top).\n', '0.2.1', REPOSITORY);
  assert.equal(notes, `- [Two](${REPOSITORY}/blob/v0.2.1/docs/two.md#top).`);
});

test('the changelog has notes for the current version, so that its tag can be pushed', () => {
  assert.notEqual(
    notesOf(readFileSync(join(root, 'CHANGELOG.md'), 'utf8'), manifestOf(PROGRAM).version, REPOSITORY),
    '',
  );
});

test('a version without a section has no notes', () => {
  assert.throws(() => notesOf('# Changelog\n\n## 0.2.10\n', '0.2.1', REPOSITORY), /no section 0.2.1;/);
});

test('replaces the version of Skarab, but not that of other software or a part of an address', () => {
  const text = (version: string): string => `skarab-${version}.tgz at 10.0.1.0 and 0.1.0.5\n"other": "0.1.0"\n`;
  assert.equal(withVersion(text('0.1.0'), '0.1.0', '0.2.0'), text('0.2.0'));
});
