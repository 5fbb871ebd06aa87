/**
 * Follows docs/upgrades.md from the baseline to the current build. Every system has data and a load, keeps its files,
 * and is replaced one process at a time. After each step, all loads and outputs must advance.
 */
// Needs Linux: PostgreSQL and SeaweedFS are installed for it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../harness/eventually.ts';
import { startPostgres } from '../../harness/postgres/postgres.ts';
import { startS3Server } from '../../harness/s3/s3-server.ts';
import { startCluster } from '../../interop/cluster/harness.ts';
import { requireThirdParty, runProgram, writeProperties } from '../../interop/harness.ts';
import { startBrokerData } from './brokers.ts';
import { buildBaseline, current } from './builds.ts';
import { startConnect } from './connect.ts';
import { startConsole } from './console.ts';
import { startGateway } from './gateway.ts';
import { credentials, PATIENT_NODES, type Part, Platform, patiently } from './platform.ts';
import { startRebalancer } from './rebalancer.ts';
import { startRegistry } from './registry.ts';
import { startReplicator } from './replicator.ts';
import { startStreamsApplication } from './streams.ts';

test('the platform of the baseline is rolled to this build under load', { timeout: 3_600_000 }, async (t) => {
  const software = await requireThirdParty(t, 'seaweedfs');
  const postgres = software && (await startPostgres(t));
  if (software === undefined || postgres === undefined) return;
  // Each child process has a listener for the exit of this one.
  process.setMaxListeners(40);
  const startMs = Date.now();
  const say = (step: string): void => console.log(`${Math.round((Date.now() - startMs) / 1000)} s: ${step}`);

  say('building and starting the baseline');
  const baseline = await buildBaseline();
  const [started, standby, s3] = await Promise.all([
    Platform.start(t, baseline),
    startCluster(t, {
      nodes: [{ id: 1, roles: 'broker,controller', distribution: baseline }],
      properties: PATIENT_NODES,
    }),
    startS3Server(software.weed),
  ]);
  t.after(() => s3.stop());
  await using platform = started;

  const parts = new Map<string, Part>();
  const add = async <Started extends Part>(name: string, starting: Promise<Started>): Promise<Started> => {
    parts.set(name, await starting);
    say(`data is in ${name}`);
    return starting;
  };
  const [registry] = await Promise.all([
    add('Schema Registry', startRegistry(platform)),
    add('the brokers', startBrokerData(platform)),
    add('the rebalancer', startRebalancer(platform)),
  ]);
  const [connect] = await Promise.all([
    add('Connect', startConnect(platform, registry.instances, postgres, s3)),
    add('the gateway', startGateway(platform, registry.instances)),
    add('the replicator', startReplicator(platform, standby)),
    add('the streams application', startStreamsApplication(platform)),
  ]);
  await add('the console', startConsole(platform, registry.instances[0]!, connect.instances[0]!));
  await platform.untilProgress(parts);

  const step = async (name: string, action: () => Promise<unknown>): Promise<void> => {
    say(name);
    await t.test(`all loads and outputs advance after ${name}`, async () => {
      await action();
      await platform.untilProgress(parts);
    });
  };
  const { leaderId } = await platform.admin.describeMetadataQuorum();
  for (const node of platform.cluster.nodes.toSorted((a, b) => Number(a.id === leaderId) - Number(b.id === leaderId)))
    await step(`replacing node ${node.id}`, () => node.replaceWith(current).then(() => untilInSync(platform)));
  await step('replacing the node of the second cluster', () => standby.node(1).replaceWith(current));
  for (const service of platform.services.toSorted((a, b) => a.name.localeCompare(b.name)))
    await step(`replacing ${service.name}`, () => service.replaceWith(current));
  await step('raising the feature levels', () => patiently(() => raiseFeatures(platform)));

  await Promise.all(platform.loads.map((load) => load.stop()));
  say(platform.loads.map(({ name, count }) => `${count} ${name}`).join(', '));
  for (const [name, part] of parts)
    await t.test(`nothing is lost, duplicated or reset in ${name}`, async () => {
      await part.finish?.();
      await eventually(() => part.check());
    });

  // The later parts read the topics of the earlier ones, so they are damaged first.
  for (const [name, part] of [...parts].reverse())
    await t.test(`the check of ${name} notices damage`, async () => {
      await eventually(() => part.check());
      await part.damage();
      await eventually(() => assert.rejects(part.check(), assert.AssertionError));
    });
});

async function untilInSync({ admin }: Platform): Promise<void> {
  await patiently(async () => {
    const topics = await admin.describeAllTopics();
    return topics.every(({ partitions }) =>
      partitions.every(({ inSyncReplicas, replicas }) => inSyncReplicas.length === replicas.length),
    );
  });
}

async function raiseFeatures({ directory, cluster }: Platform): Promise<void> {
  const file = await writeProperties(`${directory}/admin.properties`, credentials());
  const args = [
    '--bootstrap-server',
    cluster.bootstrapServers,
    '--command-config',
    file,
    'upgrade',
    '--release-version',
    '4.4',
  ];
  const { code, stdout, stderr } = await runProgram(current.bin('kafka-features'), args, {});
  assert.equal(code, 0, stdout + stderr);
}
