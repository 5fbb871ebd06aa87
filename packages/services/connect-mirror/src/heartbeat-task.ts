/**
 * The task of MirrorHeartbeatConnector. It writes heartbeats to the target cluster. Other flows replicate the
 * heartbeats, so the heartbeats in a cluster show which clusters are connected to it.
 */
import { sleep } from '@skarab/base';
import { type SourceTask, type SourceTaskContext, schemaOf } from '@skarab/connector';
import { createAdmin, internalTopic, warn } from './clients.ts';
import { encodeHeartbeat } from './core/formats.ts';
import { HEARTBEATS_TOPIC } from './core/replication-policy.ts';
import { type heartbeatSettings, intervalMsOf } from './core/settings.ts';

const BYTES = schemaOf.bytes();

type Context = SourceTaskContext<typeof heartbeatSettings>;

async function createTopic(context: Context): Promise<void> {
  const { settings, signal } = context;
  await using admin = createAdmin(context, 'target', 'heartbeats');
  await admin.ensureTopic(internalTopic(HEARTBEATS_TOPIC, settings['heartbeats.topic.replication.factor']), { signal });
}

export function heartbeatTask(context: Context): SourceTask {
  const { settings, clock, signal } = context;
  const { 'source.cluster.alias': sourceClusterAlias, 'target.cluster.alias': targetClusterAlias } = settings;
  const common = { topic: HEARTBEATS_TOPIC, partition: 0, keySchema: BYTES, valueSchema: BYTES };
  const position = { sourcePartition: { sourceClusterAlias, targetClusterAlias }, sourceOffset: { offset: 0 } };
  return {
    async *batches() {
      await createTopic(context).catch((error: unknown) => warn(context, 'cannot create the heartbeats topic', error));
      while (!signal.aborted) {
        const timestamp = clock.nowMs();
        yield [
          { ...common, ...position, ...encodeHeartbeat(sourceClusterAlias, targetClusterAlias, timestamp), timestamp },
        ];
        await sleep(clock, intervalMsOf(settings, 'emit.heartbeats'), signal);
      }
    },
  };
}
