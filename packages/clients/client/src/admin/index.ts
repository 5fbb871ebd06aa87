/**
 * The request functions that `Admin` calls. Tools use them directly to get the outcome of each item and the original
 * broker errors.
 */
export { createAcls, deleteAcls, describeAcls } from './acls.ts';
export { AdminCluster, type AdminClusterOptions } from './admin-cluster.ts';
export { describeCluster, unregisterBroker, unregisterController } from './cluster-nodes.ts';
export {
  alterConfigs,
  CONFIG_SOURCES,
  describeConfigs,
  listConfigResources,
  requestFromOwners,
  resourceName,
} from './configs.ts';
export { describeClassicGroups, describeConsumerGroups } from './consumer-groups.ts';
export {
  createDelegationToken,
  describeDelegationTokens,
  expireDelegationToken,
  renewDelegationToken,
} from './delegation-tokens.ts';
export { ensureTopic } from './ensured-topic.ts';
export { describeFeatures, updateFeatures } from './features.ts';
export { alterGroupOffsets, deleteGroupOffsets, listGroupOffsets } from './group-offsets.ts';
export { deleteGroups, listGroups, removeMembers } from './groups.ts';
export { alterReplicaLogDirs, describeLogDirs, describeReplicaLogDirs } from './log-dirs.ts';
export { deleteRecords, listOffsets } from './log-offsets.ts';
export { allResults, type Outcomes, onlyResult } from './outcomes.ts';
export { addVoter, describeQuorum, removeVoter } from './quorum.ts';
export { alterQuotas, describeQuotas } from './quotas.ts';
export { alterReassignments, electLeaders, listReassignments } from './reassignments.ts';
export { checkResponse, errorIn } from './response-errors.ts';
export { sendToGroup } from './routes.ts';
export { alterScramCredentials, describeScramCredentials } from './scram-credentials.ts';
export {
  alterShareGroupOffsets,
  deleteShareGroupOffsets,
  describeShareGroups,
  listShareGroupOffsets,
} from './share-groups.ts';
export { describeStreamsGroups } from './streams-groups.ts';
export { describeTopicPages } from './topic-pages.ts';
export {
  createPartitions,
  createTopics,
  deleteTopics,
  describeAllTopics,
  describeTopics,
  listTopics,
} from './topics.ts';
export {
  abortTransaction,
  describeProducers,
  describeTransactions,
  fenceProducers,
  listTransactions,
  transactionText,
} from './transactions.ts';
