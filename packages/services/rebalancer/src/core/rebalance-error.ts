import { KafkaError } from '@skarab/base';

/**
 * The rebalancer has rejected a request, and nothing has moved. The codes are:
 * - `INVALID_REQUEST`: the request names a goal, topic or disk that does not exist, or is otherwise invalid;
 * - `BROKER_NOT_AVAILABLE`: it names a broker that does not exist;
 * - `IMPOSSIBLE`: a hard goal cannot be met, and `obstacle` names the goal and the broker;
 * - `BUSY`: another execution is in progress;
 * - `STALE`: the cluster has changed since the proposal was computed.
 */
export class RebalanceError extends KafkaError {
  override readonly name: string = 'RebalanceError';
  readonly obstacle: Obstacle | undefined;

  constructor(
    code: 'INVALID_REQUEST' | 'BROKER_NOT_AVAILABLE' | 'IMPOSSIBLE' | 'BUSY' | 'STALE',
    message: string,
    obstacle?: Obstacle,
  ) {
    super(code, message);
    this.obstacle = obstacle;
  }
}

interface Obstacle {
  readonly goal: string;
  /** The broker at which the goal fails; undefined if the problem is a new replica for which no broker was found. */
  readonly brokerId: number | undefined;
}

export const invalidRequest = (message: string): RebalanceError => new RebalanceError('INVALID_REQUEST', message);

export const stale = (change: string): RebalanceError =>
  new RebalanceError('STALE', `The proposal is stale: ${change}. Nothing was moved. Ask for a new proposal`);

export function impossible(obstacle: Obstacle, problem: string, advice: string): RebalanceError {
  return new RebalanceError('IMPOSSIBLE', `${obstacle.goal} cannot be met: ${problem}. ${advice}`, obstacle);
}
