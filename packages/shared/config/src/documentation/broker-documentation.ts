import type { BrokerConfigValues } from '../generated/broker-configs.ts';
import { authenticationDocumentation } from './broker/authentication-documentation.ts';
import { groupCoordinatorDocumentation } from './broker/group-coordinator-documentation.ts';
import { logDocumentation } from './broker/log-documentation.ts';
import { networkDocumentation } from './broker/network-documentation.ts';
import { nodeDocumentation } from './broker/node-documentation.ts';
import { quorumDocumentation } from './broker/quorum-documentation.ts';
import { remoteStorageDocumentation } from './broker/remote-storage-documentation.ts';
import { replicationDocumentation } from './broker/replication-documentation.ts';
import { shareDocumentation } from './broker/share-documentation.ts';
import { tlsDocumentation } from './broker/tls-documentation.ts';
import { transactionDocumentation } from './broker/transaction-documentation.ts';
import type { Documentation } from './documentation.ts';

export const brokerDocumentation: Documentation<BrokerConfigValues> = {
  ...authenticationDocumentation,
  ...groupCoordinatorDocumentation,
  ...logDocumentation,
  ...networkDocumentation,
  ...nodeDocumentation,
  ...quorumDocumentation,
  ...remoteStorageDocumentation,
  ...replicationDocumentation,
  ...shareDocumentation,
  ...tlsDocumentation,
  ...transactionDocumentation,
};
