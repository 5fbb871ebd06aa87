/**
 * OffsetCommit (8), versions 2-10: stores committed offsets of a group.
 *
 * v6 leader epochs; v7 KIP-345 static members; v8 flexible; v9 KIP-848 member epochs; v10 KIP-848 topic IDs.
 */
import { planOffsetCommit, type TopicsView } from '@skarab/coordinator';
import { ErrorCode, offsetCommitApi } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { groupHandler } from './group-handler.ts';

export const offsetCommitHandler = (groups: GroupCoordinatorHost, topics: TopicsView) =>
  groupHandler(offsetCommitApi, 'offsetCommit', groups, async (context, request, reject) => {
    if (!context.isAuthorized('READ', 'GROUP', request.groupId)) {
      return reject(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    }
    const plan = planOffsetCommit(request, context.apiVersion, topics, (topic) =>
      context.isAuthorized('READ', 'TOPIC', topic),
    );
    return plan.finish(plan.forward === null ? null : await groups.send('offsetCommit', context, plan.forward));
  });
