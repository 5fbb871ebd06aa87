import { Timeline } from '../../runtime/timeline.ts';
import { ConsumerGroup } from './consumer-group.ts';

/**
 * Creates a temporary group for a decision, with its own timeline. The replay of the decision's records creates the
 * group in the shard.
 */
export function newConsumerGroup(groupId: string): ConsumerGroup {
  return new ConsumerGroup(groupId, new Timeline());
}
