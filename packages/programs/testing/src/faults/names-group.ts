import { isFields } from './message-topics.ts';

/** `FindCoordinatorRequest.CoordinatorType.GROUP` in Kafka. */
const GROUP_COORDINATOR = 0;

/**
 * Returns true if a request of any API refers to the group. This includes requests for several groups, and
 * FindCoordinator requests.
 */
export function namesGroup(request: object, groupId: string): boolean {
  if ('keyType' in request && request.keyType !== GROUP_COORDINATOR) return false;
  return Object.entries(request).some(([name, value]) => {
    const isGroup = /^(group(Id|s|Ids|sNames)|key|coordinatorKeys)$/.test(name);
    const values = Array.isArray(value) ? value : [value];
    return values.some((item) => (isGroup && item === groupId) || (isFields(item) && namesGroup(item, groupId)));
  });
}
