/** The three connectors of MirrorMaker 2. Their code is loaded when they first run. */
import { messageOf } from '@skarab/base';
import { defineSource, type Plugin, type Problem } from '@skarab/connector';
import type { MirrorContext } from './clients.ts';
import { clientProperties, readsCommitted, type Side } from './core/client-properties.ts';
import { checkpointSettings, heartbeatSettings, intervalMsOf, PACKAGE, sourceSettings } from './core/settings.ts';
import { checkOffsets } from './core/stored-offsets.ts';

const namesOf = (part: string) => ({
  className: `${PACKAGE}.Mirror${part}Connector`,
  taskClass: `${PACKAGE}.Mirror${part}Task`,
});

/** Checks that each cluster has `bootstrap.servers`, and that its client properties are valid. */
function checkClusters(context: MirrorContext, sides: readonly Side[]): Problem[] {
  return sides.flatMap((side) => {
    const setting = `${side}.cluster.bootstrap.servers`;
    for (const kind of ['admin', 'consumer', 'producer'] as const) {
      const properties = clientProperties(context.properties, side, kind, 'validation');
      if (properties['bootstrap.servers'] === undefined)
        return [{ setting, message: `Missing required configuration "${setting}"` }];
      try {
        // Skip the security properties, because keystores and similar files need to exist only on the workers that run
        // the tasks.
        context.kafka(Object.fromEntries(Object.entries(properties).filter(([name]) => !SECURITY.test(name))));
      } catch (error) {
        return [{ setting, message: `The ${kind} of the ${side} cluster: ${messageOf(error)}` }];
      }
    }
    return [];
  });
}

/** A worker's default converter would turn the bytes of headers into base64. */
const BYTE_ARRAYS = 'org.apache.kafka.connect.converters.ByteArrayConverter';
const SECURITY = /^(ssl|sasl|security)\./;

const source = defineSource({
  ...namesOf('Source'),
  settings: sourceSettings,
  validate(context) {
    const { properties, settings } = context;
    if (!settings.enabled) return [];
    const problems = checkClusters(context, ['source', 'target']);
    const reset = clientProperties(properties, 'source', 'consumer', '')['auto.offset.reset'];
    if (!/^\s*(earliest|latest)\s*$/i.test(reset ?? 'earliest'))
      problems.push({
        setting: 'source.consumer.auto.offset.reset',
        message: 'auto.offset.reset must be earliest or latest',
      });
    if (properties['exactly.once.support'] === 'required' && !readsCommitted(properties)) {
      const message =
        'Set source.consumer.isolation.level=read_committed, or the records of aborted transactions are replicated.';
      problems.push({ setting: 'exactly.once.support', message });
    }
    return problems;
  },
  headerConverter: BYTE_ARRAYS,
  isExactlyOnce: () => true,
  alterOffsets: (_, changes) => checkOffsets(changes, ['cluster', 'topic', 'partition'], false),
  async *tasks(context, maxTasks) {
    if (context.settings.enabled) yield* (await import('./source/topic-sync.ts')).sourceTasks(context, maxTasks);
    else yield [];
  },
  start: async (context) => new (await import('./source/mirror-task.ts')).MirrorTask(context),
});

const checkpoint = defineSource({
  ...namesOf('Checkpoint'),
  settings: checkpointSettings,
  headerConverter: BYTE_ARRAYS,
  validate(context) {
    const { settings } = context;
    if (!settings.enabled || !settings['emit.checkpoints.enabled']) return [];
    const problems = checkClusters(context, ['source', 'target']);
    const setting = 'emit.offset-syncs.enabled';
    if (!settings[setting])
      problems.push({ setting, message: "MirrorCheckpointConnector can't run without offset syncs" });
    return problems;
  },
  alterOffsets: (_, changes) => checkOffsets(changes, ['group', 'topic', 'partition'], true),
  async *tasks(context, maxTasks) {
    if (context.settings.enabled && Number.isFinite(intervalMsOf(context.settings, 'emit.checkpoints')))
      yield* (await import('./checkpoint/group-discovery.ts')).checkpointTasks(context, maxTasks);
    else yield [];
  },
  start: async (context) => new (await import('./checkpoint/checkpoint-task.ts')).CheckpointTask(context),
});

const heartbeat = defineSource({
  ...namesOf('Heartbeat'),
  settings: heartbeatSettings,
  // This connector is often used as a source of sample records, without bootstrap servers. It then writes to the
  // worker's cluster.
  validate: (context) =>
    context.settings['target.cluster.bootstrap.servers'] === null ? [] : checkClusters(context, ['target']),
  alterOffsets: (_, changes) => checkOffsets(changes, ['sourceClusterAlias', 'targetClusterAlias'], true),
  tasks: ({ settings, properties }) => [Number.isFinite(intervalMsOf(settings, 'emit.heartbeats')) ? [properties] : []],
  start: async (context) => (await import('./heartbeat-task.ts')).heartbeatTask(context),
});

export const plugins: readonly Plugin[] = [source, checkpoint, heartbeat];
