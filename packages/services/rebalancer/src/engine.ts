/**
 * The rebalancer as a library, without the REST service. `skarab rebalance` and the Kubernetes operator use it in their
 * own processes.
 */
export type { ClusterSnapshot } from './core/cluster/snapshot.ts';
export { type ExecutionStatus, formatProgress, formatStatus, hasEnded } from './core/execution/status.ts';
export { ADJUSTABLE } from './core/execution-settings.ts';
export { parsePlan } from './core/proposal/plan-file.ts';
export type { Proposal } from './core/proposal/proposal.ts';
export { proposalLines, wrapLine } from './core/proposal/proposal-text.ts';
export { propose } from './core/proposal/propose.ts';
export { hasEffect } from './core/proposal/remembered-brokers.ts';
export { type Operation, type RebalanceRequest, STRATEGIES } from './core/proposal/request.ts';
export { RebalanceError } from './core/rebalance-error.ts';
export { readCapacityFile } from './host/capacity-file.ts';
export { clientProperties } from './host/client-properties.ts';
export { finishInSlices } from './host/context.ts';
export type { RunningExecution } from './host/executions.ts';
export { checkIgnoredSettings } from './host/ignored-settings.ts';
export { engineSettings, Rebalancer } from './host/rebalancer.ts';
export { optimizationJson } from './rest/proposal-json.ts';
