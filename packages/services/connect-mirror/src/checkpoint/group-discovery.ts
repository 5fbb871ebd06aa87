/**
 * The background work of MirrorCheckpointConnector: it finds the consumer groups that read replicated topics, and
 * assigns them to tasks.
 */
import type { ConnectorContext, Properties } from '@skarab/connector';
import { collectResults, createAdmin, warn } from '../clients.ts';
import { createFilter } from '../core/selection.ts';
import { type checkpointSettings, intervalMsOf } from '../core/settings.ts';
import { generateTaskConfigs } from '../task-configs.ts';

export const GROUPS_PROPERTY = 'task.assigned.groups';

export async function* checkpointTasks(
  context: ConnectorContext<typeof checkpointSettings>,
  maxTasks: number,
): AsyncGenerator<Properties[]> {
  const { settings, signal, logger } = context;
  await using source = createAdmin(context, 'source', 'checkpoint');
  const isGroup = createFilter(settings.groups, settings['groups.exclude']);
  const isTopic = createFilter(settings.topics, settings['topics.exclude']);

  const find = async () => {
    const listed = (await source.listGroups({ signal }))
      .filter(({ groupId, protocolType }) => isGroup(groupId) && (protocolType === 'consumer' || protocolType === ''))
      .map(({ groupId }) => groupId);
    for (const group of listed.filter((name) => name.includes(',')))
      logger.warn({ group }, 'the group gets no checkpoints, because its name has a comma');
    const call = source.listGroupOffsets(
      listed.filter((name) => !name.includes(',')),
      { signal },
    );
    const groups = await collectResults(call, (error) => {
      if (error.retriable) throw error;
      warn(context, 'cannot read the offsets of a group', error);
    });
    const reading = groups.filter(({ offsets }) => offsets.some(({ topic }) => isTopic(topic)));
    return { names: reading.map(({ groupId }) => groupId), isComplete: true };
  };

  const intervalMs = intervalMsOf(settings, 'refresh.groups');
  yield* generateTaskConfigs(context, { property: GROUPS_PROPERTY, maxTasks, intervalMs, find });
}
