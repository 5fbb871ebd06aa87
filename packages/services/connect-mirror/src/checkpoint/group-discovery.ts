/**
 * The background work of MirrorCheckpointConnector: it finds the consumer, streams and share groups that read
 * replicated topics, and assigns them to tasks.
 */
import type { ConnectorContext, Properties } from '@skarab/connector';
import { createAdmin, warn } from '../clients.ts';
import { createFilter } from '../core/selection.ts';
import { type checkpointSettings, intervalMsOf } from '../core/settings.ts';
import { fetchGroupOffsets, type Group, listGroups } from '../groups.ts';
import { generateTaskConfigs, readAssignedNames } from '../task-configs.ts';

const GROUPS_PROPERTY = 'task.assigned.groups';
const SHARE_GROUPS_PROPERTY = 'task.assigned.share.groups';
const SHARE_MARK = '\0';

export async function* checkpointTasks(
  context: ConnectorContext<typeof checkpointSettings>,
  maxTasks: number,
): AsyncGenerator<Properties[]> {
  const { settings, signal, logger } = context;
  await using source = createAdmin(context, 'source', 'checkpoint');
  const isGroup = createFilter(settings.groups, settings['groups.exclude']);
  const isTopic = createFilter(settings.topics, settings['topics.exclude']);

  const find = async () => {
    const listed = (await listGroups(source, signal)).filter(({ groupId }) => isGroup(groupId));
    for (const { groupId: group } of listed.filter(({ groupId }) => groupId.includes(',')))
      logger.warn({ group }, 'the group gets no checkpoints, because its name has a comma');

    const named = listed.filter(({ groupId }) => !groupId.includes(','));
    const groups = await fetchGroupOffsets(source, named, signal, (error) => {
      if (error.retriable) throw error;
      warn(context, 'cannot read the offsets of a group', error);
    });
    const reading = groups.filter(({ offsets }) => offsets.some(({ topic }) => isTopic(topic)));
    return {
      names: reading.map(({ groupId, isShareGroup }) => (isShareGroup ? SHARE_MARK : '') + groupId),
      isComplete: true,
    };
  };

  const intervalMs = intervalMsOf(settings, 'refresh.groups');
  for await (const tasks of generateTaskConfigs(context, { property: GROUPS_PROPERTY, maxTasks, intervalMs, find }))
    yield tasks.map(withShareGroupsApart);
}

/** Moves the share groups into a property of their own, because a JVM task would take them for consumer groups. */
function withShareGroupsApart(task: Properties): Properties {
  const names = readAssignedNames(task, GROUPS_PROPERTY);
  const shareGroups = names.filter((name) => name.startsWith(SHARE_MARK)).map((name) => name.slice(1));
  if (shareGroups.length === 0) return task;
  const others = names.filter((name) => !name.startsWith(SHARE_MARK));
  return { ...task, [GROUPS_PROPERTY]: others.join(), [SHARE_GROUPS_PROPERTY]: shareGroups.join() };
}

/** Returns the groups in a task's configuration. */
export function readAssignedGroups(task: Properties): Group[] {
  return [
    ...readAssignedNames(task, GROUPS_PROPERTY).map((groupId) => ({ groupId, isShareGroup: false })),
    ...readAssignedNames(task, SHARE_GROUPS_PROPERTY).map((groupId) => ({ groupId, isShareGroup: true })),
  ];
}
