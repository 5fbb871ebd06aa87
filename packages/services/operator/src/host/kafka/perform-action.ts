/** Sends the Admin API requests that carry out a `KafkaAction`. */
import type { Admin } from '@skarab/client';
import type { KafkaAction } from '../../core/cluster/decide/step.ts';
import { CONTROLLER_LISTENER, CONTROLLER_PORT } from '../../core/cluster/names.ts';
import type { ClusterConnection } from '../cluster-connection.ts';
import { SCALING } from './read-kafka.ts';

const LIMITS = { timeoutMs: 10_000 };

/**
 * @throws KafkaError
 * @throws RebalanceError
 */
export async function performAction(
  action: KafkaAction,
  connection: ClusterConnection,
  controllers: Admin,
): Promise<void> {
  const { admin } = connection;

  switch (action.type) {
    case 'configure':
      return admin.alterConfigs(
        { type: 'BROKER', name: String(action.broker ?? ''), set: action.set, delete: action.remove },
        LIMITS,
      );
    case 'quotas': {
      const quotas = { ...action.set, ...Object.fromEntries(action.remove.map((name) => [name, null])) };
      return admin.alterQuotas({ entity: { user: null }, quotas }, LIMITS);
    }
    case 'addVoter': {
      const endpoints = [{ name: CONTROLLER_LISTENER, host: action.host, port: CONTROLLER_PORT }];
      return controllers.addRaftVoter({ nodeId: action.id, directoryId: action.directoryId, endpoints }, LIMITS);
    }
    case 'removeVoter':
      return controllers.removeRaftVoter({ nodeId: action.id, directoryId: action.directoryId }, LIMITS);
    case 'unregister': {
      await admin.unregisterBroker(action.id, LIMITS);
      // A later node may get the same ID, and must not count as removed.
      const { executions } = await connection.rebalancer();
      return executions.forget({ removedBrokers: [action.id], demotedBrokers: [action.id] });
    }
    case 'unregisterController':
      return controllers.unregisterController(action.id, LIMITS);
    case 'elect':
      return admin.electLeaders('PREFERRED', action.partitions, LIMITS);
    case 'upgrade':
      return admin.updateFeatures({ name: 'metadata.version', level: action.level }, LIMITS);
    case 'move': {
      const rebalancer = await connection.rebalancer();
      const proposal = await rebalancer.propose({ operation: { kind: action.mode, brokers: action.brokers } });
      if (proposal.moves.length === 0) return;
      const { ended } = await rebalancer.execute(proposal, { origin: { client: 'skarab-operator', reason: SCALING } });
      // Later reconciliations follow the execution, and resume it if it fails.
      ended.catch(() => {});
    }
  }
}
