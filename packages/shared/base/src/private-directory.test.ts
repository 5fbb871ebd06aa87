import assert from 'node:assert/strict';
import { chmodSync, lchownSync, mkdirSync, mkdtempDisposableSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { checkOwnership, privateDirectory } from './private-directory.ts';

const UID = process.geteuid!();
const NOBODY = 65_534;

/** Returns a directory like /tmp, which is the temporary directory until the test ends. */
function sharedDirectory(t: TestContext): string {
  const former = tmpdir();
  const directory = mkdtempDisposableSync(join(former, 'shared-'));
  chmodSync(directory.path, 0o1777);
  process.env['TMPDIR'] = directory.path;
  t.after(() => {
    process.env['TMPDIR'] = former;
    directory.remove();
  });
  return directory.path;
}

test('a private directory has the mode 700, and is refused if others can write to it or it is a link', (t) => {
  const shared = sharedDirectory(t);
  const path = privateDirectory('state');
  assert.equal(statSync(path).mode & 0o777, 0o700);
  assert.equal(privateDirectory('state'), path);
  symlinkSync(path, join(shared, `link-${UID}`));
  assert.throws(() => privateDirectory('link'), /must be a directory of this user/);
  chmodSync(path, 0o777);
  assert.throws(() => privateDirectory('state'), /must be a directory of this user/);
});

test('a directory that others can rename holds state, as in a pod, but no code', (t) => {
  chmodSync(sharedDirectory(t), 0o777);
  privateDirectory('state');
  assert.throws(() => privateDirectory('code', { holdsCode: true }), /Other users can replace/);
});

test('a claimed directory is private, and a checked one is not created', (t) => {
  const shared = sharedDirectory(t);
  checkOwnership(join(shared, 'checked/data'));
  checkOwnership(join(shared, 'claimed/data'), { claim: true });
  assert.equal(statSync(join(shared, 'checked'), { throwIfNoEntry: false }), undefined);
  assert.equal(statSync(join(shared, 'claimed')).mode & 0o777, 0o700);
});

test('what another user has put into a shared directory is refused, also behind a link', (t) => {
  const shared = sharedDirectory(t);
  mkdirSync(join(shared, 'theirs'));
  mkdirSync(join(shared, 'ours'));
  symlinkSync('/', join(shared, 'their-link'));
  symlinkSync('../theirs', join(shared, 'ours/link'));
  // Only root can give files away. Any other user pretends to be somebody else, who owns none of these.
  if (UID === 0) for (const name of ['theirs', 'their-link']) lchownSync(join(shared, name), NOBODY, NOBODY);
  else t.mock.method(process as { geteuid(): number }, 'geteuid', () => UID + 1);
  for (const path of ['theirs', 'theirs/data', 'their-link/etc', 'ours/link/data', 'ours/../theirs'])
    assert.throws(() => checkOwnership(`${shared}/${path}`), /belongs to another user/, path);
});
