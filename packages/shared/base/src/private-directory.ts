/**
 * Protects code and state files from the other users of a machine.
 *
 * In a shared directory such as /tmp, any user can claim a predictable name first, by creating a directory that they
 * control or a symbolic link. Windows gives each user a private temporary directory, so nothing is checked there.
 */
import { lstatSync, mkdirSync, readlinkSync, type Stats } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StateError } from './errors.ts';

const STICKY = 0o1000;
const WRITABLE_BY_ALL = 0o002;
const OF_OTHERS = 0o077;
const PRIVATE = 0o700;
const MAX_LINKS = 40;

const isShared = ({ mode }: Stats): boolean => (mode & STICKY) !== 0 && (mode & WRITABLE_BY_ALL) !== 0;

/**
 * Returns the directory `NAME-UID` in the system's temporary directory, and creates it if necessary. Only the current
 * user can access it. With `holdsCode`, the function also requires that no other user can rename the directory.
 *
 * @throws StateError if another user owns the directory or can write to it.
 * @throws Error if the directory cannot be created.
 */
export function privateDirectory(name: string, { holdsCode = false } = {}): string {
  const uid = process.geteuid?.();
  const path = join(tmpdir(), `${name}-${uid ?? 'user'}`);
  checkOwnership(tmpdir());
  mkdirSync(path, { recursive: true, mode: PRIVATE });
  if (uid === undefined) return path;

  const stats = lstatSync(path);
  if (!stats.isDirectory() || stats.uid !== uid || (stats.mode & OF_OTHERS) !== 0)
    throw new StateError(`${path} must be a directory of this user with the mode 700. Remove it, or set TMPDIR.`);
  const parent = lstatSync(`${tmpdir()}/.`);
  const isReplaceable = (parent.mode & WRITABLE_BY_ALL) !== 0 && !isShared(parent);
  if (holdsCode && (isReplaceable || (parent.uid !== uid && parent.uid !== 0)))
    throw new StateError(`Other users can replace ${path}. Set TMPDIR to a directory of this user.`);
  return path;
}

/**
 * Checks who owns each component of a configured path, such as `/tmp/kafka-logs`. Symbolic links are followed.
 * With `claim`, the path must be a directory. If one of its components is missing in a shared directory, that component
 * is created, accessible only to this user.
 *
 * @throws StateError if a component of the path is in a shared directory and belongs to another user.
 */
export function checkOwnership(path: string, { claim = false } = {}): void {
  const uid = process.geteuid?.();
  if (uid === undefined) return;
  const names = (path.startsWith('/') ? path : `${process.cwd()}/${path}`).split('/');
  let directory = '/';
  let links = 0;

  for (let name = names.shift(); name !== undefined && links <= MAX_LINKS; name = names.shift()) {
    const entry = join(directory, name);
    const parent = statOf(directory);
    const isExposed = parent !== undefined && isShared(parent) && !/^\.{0,2}$/.test(name);
    if (isExposed && claim && statOf(entry) === undefined) mkdirSync(entry, { recursive: true, mode: PRIVATE });
    const stats = statOf(entry);
    if (stats === undefined) return;

    // A mount point is trusted whoever owns it, because only root can mount a volume.
    if (isExposed && stats.uid !== uid && stats.uid !== 0 && stats.dev === parent.dev)
      throw new StateError(
        `${entry} belongs to another user (ID ${stats.uid}), and any user can create files in ${directory}. ` +
          'Remove it, run as that user, or choose a path outside that directory.',
      );
    if (stats.isSymbolicLink()) {
      const target = readlinkSync(entry);
      names.unshift(...target.split('/'));
      if (target.startsWith('/')) directory = '/';
      links++;
    } else directory = entry;
  }
}

/**
 * Returns the status of a path, or undefined if the path is missing or unreadable. The code that uses the path reports
 * that error, with more context.
 */
function statOf(path: string): Stats | undefined {
  try {
    return lstatSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}
