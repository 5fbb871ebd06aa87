/**
 * Decides whether a node can be stopped without making a partition or the KRaft quorum unavailable.
 *
 * Pod readiness cannot answer that: a restarted broker is ready long before its replicas are back in the ISR. So the
 * decision uses the ISRs and the quorum state that Kafka reports.
 *
 * For example, a partition has the replicas 0, 1 and 2, and min.insync.replicas=2. Broker 0 has just restarted and is
 * ready, but the ISR is still [1, 2]. Stopping broker 1 would leave one in-sync replica, and producers with acks=all
 * would fail. So brokers 1 and 2 must wait until the ISR is [0, 1, 2] again. Likewise, one of 3 voters may stop only
 * while the other 2 have caught up with the leader.
 *
 * Some restarts always cause an outage: if a partition has no more replicas than min.insync.replicas, or if the quorum
 * has only one or two voters. The node may then stop once all replicas or voters are in sync, and `describeOutage`
 * returns a warning.
 */

import { partitionName } from '@skarab/base';
import { isAnnotated } from '../../objects.ts';
import { isBroker, isController, type NodeState } from '../cluster-state.ts';
import type { ClusterView } from '../observed.ts';
import { podOf, rolesOf } from '../pods.ts';
import { DELETE_POD_AND_PVC, reasonToKeepPod } from './volume-loss.ts';

export const majorityOf = (count: number): number => Math.floor(count / 2) + 1;

/**
 * Whether a restart would erase the node's metadata log, because its volume is ephemeral or its PVC is about to be
 * deleted.
 */
function losesVolume(view: ClusterView, node: NodeState): boolean {
  return (
    node.volumes.some(({ name, isPersistent }) => name === node.metadataVolume && !isPersistent) ||
    isAnnotated(podOf(view, node), DELETE_POD_AND_PVC)
  );
}

/**
 * Returns why the node must not be stopped now, as a clause for a status message, or undefined if it can be stopped
 * safely.
 */
export function reasonNotToStop(view: ClusterView, node: NodeState): string | undefined {
  const { quorum, kafka, problem } = view.observed;
  if (quorum === undefined || kafka === undefined) return `Kafka does not respond (${problem})`;
  const reason = reasonToKeepPod(view, node);
  if (reason !== undefined) return reason;

  const needed = kafka.partitions.find(({ replicas, isr, minIsr }) => {
    // The last condition skips partitions whose replicas are all in sync. Otherwise, a partition with no more replicas
    // than min.insync.replicas would block restarts forever.
    return isr.includes(node.id) && isr.length <= minIsr && isr.length < replicas.length;
  });
  if (needed !== undefined)
    return `the partition ${partitionName(needed)} has only ${needed.isr.length} replicas in sync, and needs ${needed.minIsr}`;

  const voters = quorum.members.filter(({ isVoter }) => isVoter);
  if (!voters.some(({ id }) => id === node.id)) return undefined;
  const others = voters.filter(({ id, isCaughtUp }) => id !== node.id && isCaughtUp).length;
  if (others >= majorityOf(voters.length)) return undefined;

  const controllers = view.clusterState.nodes.filter((one) =>
    isController({ roles: rolesOf(podOf(view, one)) }),
  ).length;
  if (controllers > 2 || others < controllers - 1)
    return `only ${others} of the other controllers have caught up, and the quorum needs ${majorityOf(voters.length)}`;
  if (losesVolume(view, node) && view.clusterState.nodes.length > 1)
    return 'the quorum would not survive the loss of its volume. Use three controllers';
  return undefined;
}

/**
 * Describes the outage that a restart of this node would cause even if the operator waited for all replicas to catch
 * up. Returns undefined if there would be none.
 */
export function describeOutage({ observed, clusterState }: ClusterView, node: NodeState): string | undefined {
  const short =
    observed.kafka?.partitions.filter(
      ({ replicas, minIsr }) => isBroker(node) && replicas.includes(node.id) && replicas.length <= minIsr,
    ) ?? [];
  if (short.length > 0)
    return `${short.length} partitions, such as ${partitionName(short[0]!)}, have no replica to spare and will be unavailable`;
  return isController(node) && clusterState.nodes.filter(isController).length <= 2
    ? 'the quorum has no controller to spare and will be unavailable'
    : undefined;
}
