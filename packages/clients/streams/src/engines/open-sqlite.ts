import type { DatabaseSync } from 'node:sqlite';

let sqlite: typeof import('node:sqlite') | undefined;

/**
 * Loads `node:sqlite` without the "experimental" warning of Node.js 22 and 24, which the application's author could not
 * act on.
 */
function load(): typeof import('node:sqlite') {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return process.getBuiltinModule('node:sqlite');
  } finally {
    process.emitWarning = emitWarning;
  }
}

export function openSqlite(path: string): DatabaseSync {
  sqlite ??= load();
  return new sqlite.DatabaseSync(path);
}
