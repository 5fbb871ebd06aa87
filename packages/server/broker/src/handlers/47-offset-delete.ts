/**
 * OffsetDelete (47), version 0: deletes committed offsets of a group for topics to which it is not subscribed
 * (KIP-496).
 */
import { planOffsetDelete, type TopicsView } from '@skarab/coordinator';
import { ErrorCode, offsetDeleteApi } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { groupHandler } from './group-handler.ts';

export const offsetDeleteHandler = (groups: GroupCoordinatorHost, topics: TopicsView) =>
  groupHandler(offsetDeleteApi, 'offsetDelete', groups, async (context, request, reject) => {
    if (!context.isAuthorized('DELETE', 'GROUP', request.groupId)) {
      return reject(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    }
    const plan = planOffsetDelete(request, topics, (topic) => context.isAuthorized('READ', 'TOPIC', topic));
    return plan.finish(await groups.send('offsetDelete', context, plan.forward));
  });
