/**
 * The sessions of share group members: a member that sends no heartbeat in time is fenced.
 *
 * Source: GroupMetadataManager.scheduleShareGroupSessionTimeout.
 */
import { TIMER_RETRY_BACKOFF_MS } from '../group-coordinator-config.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { fenceShareMember, shareSessionKey } from './leave.ts';
import { ShareGroup } from './share-group.ts';

/** The shard dependencies that sessions of share group members need. */
export type ShareSessionDependencies = Pick<
  ShardDependencies,
  'registry' | 'timers' | 'topics' | 'groupConfigs' | 'logger'
>;

export function renewShareSession(
  deps: ShareSessionDependencies,
  groupId: string,
  memberId: string,
  nowMs: number,
): void {
  const { sessionTimeoutMs } = deps.groupConfigs.share(groupId);
  deps.timers.schedule(shareSessionKey(groupId, memberId), nowMs + sessionTimeoutMs, TIMER_RETRY_BACKOFF_MS, () => {
    const group = deps.registry.get(groupId);
    const member = group instanceof ShareGroup ? group.members.get(memberId) : undefined;
    return fenceShareMember(deps, group instanceof ShareGroup ? group : null, member, null);
  });
}
