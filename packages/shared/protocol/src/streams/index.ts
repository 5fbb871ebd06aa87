/**
 * The rules that turn a streams topology into internal topics and tasks (KIP-1071). The group coordinator applies them
 * in streams groups, and the members of `@skarab/streams` apply them in classic groups.
 */
export { type ConfiguredSubtopology, type ConfiguredTopology, configureTopology } from './configured-topology.ts';
export {
  type DescriptionNode,
  DescriptionNodeType,
  DescriptionStatus,
  type TopologyDescription,
} from './description.ts';
export { InvalidTopologyError } from './partition-counts.ts';
export { StreamsStatus, type TopologyStatus } from './status.ts';
export { assignTasks } from './sticky-assignor.ts';
export {
  type EpochTaskSet,
  type EpochTasks,
  hashOrderedTaskIds,
  hasNoTasks,
  isSameEpochTasks,
  isSameTasks,
  mergedEpochTasks,
  mergedTaskSets,
  NO_EPOCH_TASKS,
  NO_TASKS,
  ownsAnyOf,
  sortedTaskIds,
  type TaskOffset,
  type TaskSet,
  type Tasks,
  taskSetOf,
  withoutEpochs,
} from './tasks.ts';
export {
  isSameTopology,
  requiredTopics,
  type Subtopology,
  sourcesOf,
  type TopicInfo,
  type Topology,
  topologyOf,
  toTopologyValue,
} from './topology.ts';
