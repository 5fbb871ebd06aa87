/**
 * Rejects data that a newer version of Skarab has written.
 *
 * Readers repair damage: they skip a malformed record, or start with an empty state. Data of a newer version must not
 * take that path. Suppose that a failover has stopped a flow, and an old replicator skips the record that says so. It
 * would go on writing to the cluster that is now the primary. So a reader checks the version first, and whatever
 * catches its errors lets `NewerFormatError` pass.
 *
 * Data that states no version has the first version of its format.
 */
import { NewerFormatError } from './errors.ts';
import { FORMATS, type FormatId } from './formats.ts';

/** Whether this build cannot read a version. Caches use it to discard their data. */
export const isNewerVersion = (id: FormatId, found: unknown): boolean =>
  found != null && !(Number(found) <= FORMATS[id].version);

/** Returns the version of a string whose later versions begin with `v2:`, `v3:` and so on. */
export const versionInPrefix = (text: string): string | undefined => /^v(\d+):/.exec(text)?.[1];

/**
 * `where` names the data, such as a path or a topic.
 *
 * @throws NewerFormatError
 */
export function checkVersion(id: FormatId, found: unknown, where: string): void {
  if (!isNewerVersion(id, found)) return;
  const { title, version } = FORMATS[id];
  throw new NewerFormatError(
    `Cannot read ${where}: it has version ${String(found).slice(0, 20)} of the format "${title}", and this Skarab ` +
      `reads versions up to ${version}. Upgrade this process to the version of Skarab that wrote it.`,
  );
}

/** @throws NewerFormatError */
export function checkVersionPrefix(id: FormatId, text: string, where: string): void {
  checkVersion(id, versionInPrefix(text), where);
}

/**
 * Parses JSON that states its version in the field `version`.
 *
 * @throws NewerFormatError
 * @throws SyntaxError
 */
export function parseVersioned<Value>(id: FormatId, json: string, where: string): Value {
  const value = JSON.parse(json);
  checkVersion(id, value?.version, where);
  return value;
}
