export { Replicator, type ReplicatorOptions } from './replicator.ts';
export { startReplication } from './replicator-server.ts';
export { type VerifiedPartition, type VerifyOptions, verify } from './verify.ts';
