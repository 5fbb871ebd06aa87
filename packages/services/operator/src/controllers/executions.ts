/**
 * Executes rebalance proposals on behalf of KafkaRebalance and KafkaTopic resources. A cluster runs one execution at a
 * time, and stores its progress in a topic.
 */
import type { ExecutionStatus, Proposal, RebalanceRequest, Rebalancer } from '@skarab/rebalancer/engine';
import { InvalidResourceError } from '../core/conditions.ts';
import type { KubeObject } from '../core/objects.ts';
import type { ClusterConnection } from '../host/cluster-connection.ts';
import { ignoring } from './child-resources.ts';

type Limits = Parameters<Rebalancer['propose']>[1];

/**
 * Returns the status of the latest execution. If `id` is given and the latest execution has another ID, it returns
 * undefined. If an earlier operator process left the execution unfinished, this call resumes it.
 */
export async function followExecution(
  connection: ClusterConnection,
  id?: string,
): Promise<(ExecutionStatus & { isOpen: boolean }) | undefined> {
  const { executions } = await connection.rebalancer();
  const status = (await executions.latest())?.status;
  if (status === undefined || status.id !== (id ?? status.id)) return undefined;
  const isOpen = status.state === 'running' || status.state === 'stopping';
  if (isOpen) (await executions.resume().catch(ignoring('BUSY')))?.ended.catch(() => {});
  return { ...status, isOpen };
}

/**
 * Asks the rebalancer for a proposal.
 *
 * @throws InvalidResourceError if the request is invalid or cannot be satisfied.
 * @throws KafkaError
 */
export async function computeProposal(connection: ClusterConnection, request: RebalanceRequest, limits?: Limits) {
  return (await connection.rebalancer()).propose(request, limits).catch((error: Error & { code?: string }) => {
    throw error.name === 'RebalanceError' && error.code !== 'BUSY'
      ? new InvalidResourceError(error.message, 'RebalanceRejected')
      : error;
  });
}

/**
 * Computes a proposal and starts executing it, unless another execution is in progress or it would change nothing.
 * `approved` are the preconditions of the proposal that a user has seen.
 *
 * @throws RebalanceError STALE if they no longer hold.
 * @throws the errors of `computeProposal`.
 */
export async function startExecution(
  connection: ClusterConnection,
  { kind, metadata }: KubeObject,
  id: string,
  request: RebalanceRequest,
  settings?: Limits,
  approved?: Proposal['preconditions'],
): Promise<'started' | 'busy' | 'needless'> {
  if ((await followExecution(connection))?.isOpen) return 'busy';
  const proposal = await computeProposal(connection, request, settings);
  if (!(await import('@skarab/rebalancer/engine')).hasEffect(proposal)) return 'needless';
  const origin = { client: 'skarab-operator', reason: `${kind} ${metadata.name}` };
  const running = await (await connection.rebalancer())
    .execute({ ...proposal, preconditions: approved ?? proposal.preconditions }, { id, origin, settings })
    .catch(ignoring('BUSY'));
  // The failure can be ignored here: the execution stays open, and `followExecution` resumes it.
  running?.ended.catch(() => {});
  return running === undefined ? 'busy' : 'started';
}
