export type { GroupPlan } from './core/group-plan.ts';
export { failback } from './operations/failback.ts';
export { type FailoverReport, failover, type OperationOptions } from './operations/failover.ts';
export { type RecopyReport, recopy } from './operations/recopy.ts';
export { type FlowStatus, readStatus } from './operations/status.ts';
export { Replicator, type ReplicatorOptions } from './replicator.ts';
export { startReplication } from './replicator-server.ts';
export { type VerifiedPartition, type VerifyOptions, verify } from './verify.ts';
