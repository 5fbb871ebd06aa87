/**
 * Replication throttles (KIP-73) in a cluster of Skarab and JVM Kafka: new replicas of each must catch up from the
 * other no faster than the quota allows, whether the leader or the follower is throttled, and must catch up in the end.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { ProcessCluster } from '../../harness/cluster/process-cluster.ts';
import { mustRun, pollUntil, type Tools } from './harness.ts';

const RECORDS = 12;
const RECORD_BYTES = 900_000;
const BYTES_PER_SECOND = 2_000_000;
/** What the quota lets through before its windows are full, and the record that exceeds it. */
const BURST_BYTES = 2 * BYTES_PER_SECOND + RECORD_BYTES;
const LEAST_MS = ((RECORDS * RECORD_BYTES - BURST_BYTES) * 1000) / BYTES_PER_SECOND;

/** The nodes 1 and 2 are brokers, with a `replication.quota.window.num` of 2. */
export async function compareThrottles(t: TestContext, tools: Tools, cluster: ProcessCluster): Promise<void> {
  const server = `--bootstrap-server ${cluster.bootstrapServers}`;
  const sides = ['leader', 'follower'] as const;
  const rates = sides.map((side) => `${side}.replication.throttled.rate=${BYTES_PER_SECOND}`).join();
  for (const id of [1, 2])
    await mustRun(
      tools,
      'configs',
      `${server} --alter --entity-type brokers --entity-name ${id} --add-config ${rates}`,
    );

  const topics = sides.flatMap((side) =>
    [1, 2].map((leader) => ({ name: `throttled-${side}-${leader}`, side, leader })),
  );
  const records = `${'x'.repeat(RECORD_BYTES)}\n`.repeat(RECORDS);
  for (const { name, side, leader } of topics) {
    const config = `${side}.replication.throttled.replicas=*`;
    await mustRun(
      tools,
      'topics',
      `${server} --create --topic ${name} --replica-assignment ${leader} --config ${config}`,
    );
    await mustRun(tools, 'console-producer', `${server} --topic ${name}`, records);
  }

  const directory = mkdtempSync(join(tmpdir(), 'throttles-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'assignment.json');
  const partitions = topics.map(({ name, leader }) => ({ topic: name, partition: 0, replicas: [leader, 3 - leader] }));
  writeFileSync(file, JSON.stringify({ version: 1, partitions }));
  const startMs = performance.now();
  await mustRun(tools, 'reassign-partitions', `${server} --reassignment-json-file ${file} --execute`);
  const tookMs = new Map<string, number>();

  await pollUntil(
    async () => {
      const described = await mustRun(tools, 'topics', `${server} --describe --topic throttled-.*`);
      for (const [, name] of described.matchAll(/Topic: (\S+)\t.*Isr: \d,\d/g))
        if (!tookMs.has(name!)) tookMs.set(name!, performance.now() - startMs);
      return described;
    },
    () => tookMs.size === topics.length,
    'the new replicas to be in sync',
    60_000,
  );

  const found = [...tookMs].map(([name, ms]) => `${name}: ${Math.round(ms)} ms`).join(', ');
  t.diagnostic(found);
  assert.ok(Math.min(...tookMs.values()) > LEAST_MS, found);
}
