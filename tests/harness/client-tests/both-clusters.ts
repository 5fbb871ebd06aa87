/**
 * Defines tests that need three brokers. Each gets a new cluster of Skarab in its process.
 * tests/interop/clients/client-tests.test.ts runs them again, one at a time, on one cluster of JVM Kafka: give topics
 * and groups names that no other test has. Their files must have no other tests.
 */
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { startCluster } from '@skarab/testing';
import { type AnyCluster, CLUSTER_CONFIG, RACKS } from './any-cluster.ts';

interface ClusterTest {
  readonly name: string;
  readonly body: (cluster: AnyCluster) => Promise<void>;
}

/** Undefined unless `importClusterTests` was called. */
let imported: ClusterTest[] | undefined;

export function testOnClusters(name: string, body: ClusterTest['body']): void {
  if (imported !== undefined) imported.push({ name, body });
  else
    test(name, async () => {
      await using cluster = await startCluster({ brokers: RACKS.length, racks: RACKS, config: CLUSTER_CONFIG });
      await body(cluster);
    });
}

/** Returns the tests of these files instead of running them. */
export async function importClusterTests(files: readonly string[]): Promise<ClusterTest[]> {
  imported = [];
  for (const file of files) await import(pathToFileURL(file).href);
  return imported;
}
