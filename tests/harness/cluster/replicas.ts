/**
 * Compares the replicas of partitions byte by byte. Brokers may roll their segments at different offsets, so the
 * segments are concatenated.
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the size and hash of a replica's records; undefined if there is no replica. */
export function replicaDigest(dataDir: string, topic: string, partition: number): string | undefined {
  const directory = join(dataDir, `${topic}-${partition}`);
  if (!existsSync(directory)) return undefined;
  const hash = createHash('sha256');
  let bytes = 0;
  const segments = readdirSync(directory).filter((name) => name.endsWith('.log'));
  for (const name of segments.sort()) {
    const content = readFileSync(join(directory, name));
    bytes += content.length;
    hash.update(content);
  }
  return `${bytes} bytes, ${hash.digest('hex').slice(0, 16)}`;
}

/** Describes the partitions whose replicas differ. The brokers must have stopped. */
export function differingReplicas(dataDirs: readonly string[], topic: string, partitions: number): string[] {
  const found: string[] = [];
  for (let partition = 0; partition < partitions; partition++) {
    const digests = dataDirs.flatMap((dataDir) => replicaDigest(dataDir, topic, partition) ?? []);
    if (new Set(digests).size > 1) found.push(`${topic}-${partition}: ${digests.join(' | ')}`);
  }
  return found;
}
