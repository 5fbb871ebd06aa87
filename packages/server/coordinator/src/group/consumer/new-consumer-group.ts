import { Timeline } from '../../runtime/timeline.ts';
import { ConsumerGroup } from './consumer-group.ts';

/**
 * Creates a temporary group with its own timeline, for use while a request is being decided. The shard creates the real
 * group later, when it replays the resulting records.
 */
export function newConsumerGroup(groupId: string): ConsumerGroup {
  return new ConsumerGroup(groupId, new Timeline());
}
