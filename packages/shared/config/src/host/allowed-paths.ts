/** Checks that a caller-supplied path is inside the directories that the operator allows. */
import { readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, sep } from 'node:path';

const MAX_LINKS = 40;

/**
 * Resolves the symbolic links in a path. Returns the result if it is one of `allowed` or lies below one of them, and
 * undefined otherwise. The file need not exist. Links that stay within the allowed paths are accepted, because
 * Kubernetes mounts Secrets with such links.
 */
export function allowedPath(path: string, allowed: readonly string[]): string | undefined {
  const real = realPathOf(path);
  if (real === undefined) return undefined;
  const isInside = (parent: string | undefined): boolean =>
    parent !== undefined && (real === parent || real.startsWith(parent.endsWith(sep) ? parent : parent + sep));
  return allowed.some((one) => isInside(realPathOf(one))) ? real : undefined;
}

/** Returns where a file is, or where it would be created. Returns undefined if that is unknown. */
function realPathOf(path: string, links = 0): string | undefined {
  try {
    // The native function follows a link before it applies `..`, as the kernel does.
    return realpathSync.native(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || links > MAX_LINKS) return undefined;
  }

  const name = basename(path);
  const parent = /^\.{0,2}$/.test(name) ? undefined : realPathOf(dirname(path), links);
  if (parent === undefined) return undefined;
  const target = linkTargetOf(join(parent, name));
  if (target === undefined) return join(parent, name);
  return realPathOf(isAbsolute(target) ? target : parent + sep + target, links + 1);
}

function linkTargetOf(path: string): string | undefined {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
}
