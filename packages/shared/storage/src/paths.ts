/** Helpers for the paths that `Storage` takes: plain strings with `/`. */

/** Returns the last part of a path. */
export function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** Returns the directory that contains a path; '' for a path of one part. */
export function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

/** Returns true if `path` is `directory` itself or lies below it. */
export function isWithin(path: string, directory: string): boolean {
  return path.startsWith(directory) && (path.length === directory.length || path[directory.length] === '/');
}

/** Returns the first part of a path below the directory `root`; '' for `root` itself. */
export function topEntryOf(path: string, root: string): string {
  const start = root.length + 1;
  const end = path.indexOf('/', start);
  return end < 0 ? path.slice(start) : path.slice(start, end);
}
