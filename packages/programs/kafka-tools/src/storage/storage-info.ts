/**
 * `info`: reports the metadata of a node's log directories and their problems. Reads only meta.properties.
 */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { errorText } from '@skarab/command-line';
import { parseProperties } from '@skarab/config';
import { decodeMetaProperties, META_PROPERTIES } from '@skarab/log';

interface StorageInfo {
  /** The log directories that exist. */
  readonly directories: readonly string[];
  /** The metadata of the first formatted directory. */
  readonly metadata: Readonly<Record<string, string>> | null;
  readonly problems: readonly string[];
}

export function storageInfo(directories: readonly string[]): StorageInfo {
  const found: string[] = [];
  const problems: string[] = [];
  let first: ReadonlyMap<string, string> | undefined;
  for (const directory of [...directories].sort()) {
    const problem = problemOf(directory);
    if (!problem?.absent) found.push(directory);
    if (problem !== undefined) {
      problems.push(problem.text);
      continue;
    }
    const properties = parseProperties(readFileSync(join(directory, META_PROPERTIES), 'utf8'));
    if (first === undefined) first = properties;
    else problems.push(...mismatches(first, properties));
  }
  return { directories: found, metadata: first === undefined ? null : Object.fromEntries(first), problems };
}

export const storageInfoCode = ({ problems }: StorageInfo): number => (problems.length === 0 ? 0 : 1);

export function storageInfoText({ directories, metadata, problems }: StorageInfo): string {
  if (directories.length === 0 && problems.length === 0) return 'No directories specified.\n';
  const pairs = Object.entries(metadata ?? {})
    .sort()
    .map(([key, value]) => `${key}=${value}`);
  return [
    list('Found log directory:', 'Found log directories:', directories),
    metadata === null ? '' : `Found metadata: {${pairs.join(', ')}}\n\n`,
    list('Found problem:', 'Found problems:', problems),
  ].join('');
}

function problemOf(directory: string): { text: string; absent: boolean } | undefined {
  if (!existsSync(directory)) return { text: `${directory} does not exist`, absent: true };
  if (!statSync(directory).isDirectory()) return { text: `${directory} is not a directory`, absent: true };
  const path = join(directory, META_PROPERTIES);
  if (!existsSync(path)) return { text: `${directory} is not formatted.`, absent: false };
  try {
    decodeMetaProperties(readFileSync(path), path);
    return undefined;
  } catch (error) {
    return { text: errorText(error), absent: false };
  }
}

function mismatches(first: ReadonlyMap<string, string>, other: ReadonlyMap<string, string>): string[] {
  if (first.get('cluster.id') !== other.get('cluster.id'))
    return ['Mismatched cluster IDs between storage directories.'];
  if (first.get('node.id') !== other.get('node.id')) return ['Mismatched node IDs between storage directories.'];
  return [];
}

function list(one: string, many: string, items: readonly string[]): string {
  if (items.length === 0) return '';
  return `${items.length === 1 ? one : many}\n${items.map((item) => `  ${item}\n`).join('')}\n`;
}
