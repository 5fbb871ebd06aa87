/**
 * Removes roles, volumes and whole nodes from a cluster. Nothing is removed while it still holds replicas or is a KRaft
 * voter.
 *
 * Deleting a broker that still has replicas reduces their redundancy, and loses the partitions of which it has the only
 * copy. Checking once is not enough, because a new topic may get a replica on the broker after the check.
 *
 * For example, a pool shrinks from 4 brokers to 3, and broker 3 has 120 replicas:
 *
 * 1. Broker 3 is cordoned (`cordoned.log.dirs=*`, from metadata version 4.3 on), so that it gets no new replicas.
 * 2. With `autoRebalance`, the rebalancer moves the 120 replicas. Otherwise the Kafka reports BrokerNotEmpty until a
 *    user has moved them.
 * 3. When no partition lists broker 3, the node loses its roles in the cluster state, and its pod is deleted.
 * 4. If it has received a replica after all, it gets its roles back. Otherwise it is unregistered once it is fenced.
 * 5. Only then are its Secret and ConfigMap deleted, and its PVCs if they have `deleteClaim`.
 */
import { partitionName } from '@skarab/base';
import { POD } from '../../kinds.ts';
import { isAnnotated } from '../../objects.ts';
import { isBroker, isController, type NodeState, type VolumeState, withNode } from '../cluster-state.ts';
import { logDirOf } from '../names.ts';
import type { ClusterView, KafkaState, QuorumState } from '../observed.ts';
import { isReady, podOf, rolesOf } from '../pods.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { desiredRoles } from './membership.ts';
import { deleteNodeObjectActions } from './objects.ts';
import { deleteAction, type Phase, progress, saveAction, step, stepWithEvent, wait } from './step.ts';
import { findLastCopy, reasonToKeepPod } from './volume-loss.ts';

const CORDON = 'cordoned.log.dirs';
/** The feature level of `metadata.version` 4.3-IV0, the first that supports `cordoned.log.dirs`. */
const CORDON_LEVEL = 30;
/** The feature level of `metadata.version` 4.4-IV2, the first at which a controller can be unregistered (KIP-1312). */
const UNREGISTER_LEVEL = 33;
/** How long replicas may move before the Kafka is NotReady. */
const MOVE_MS = 86_400_000;
const SKIP_CHECK = 'strimzi.io/skip-broker-scaledown-check';

export function removedVolumes({ pools }: ClusterSpec, node: NodeState): VolumeState[] {
  const wanted = pools.get(node.pool)?.volumes;
  return node.volumes.filter(({ name }) => wanted !== undefined && !wanted.some((volume) => volume.name === name));
}

const losesBroker = (view: ClusterView, node: NodeState): boolean =>
  isBroker(node) && !desiredRoles(view, node).includes('broker');

/** Returns a partition that still has a replica on the broker, unless the user has turned the scale-down check off. */
function findHostedPartition({ spec }: ClusterView, kafka: KafkaState, id: number) {
  return isAnnotated(spec.resource, SKIP_CHECK)
    ? undefined
    : kafka.partitions.find(({ replicas }) => replicas.includes(id));
}

export function* scaleDown(view: ClusterView): Phase {
  const { spec, clusterState } = view;
  const { kafka, quorum } = view.observed;
  if (kafka === undefined || quorum === undefined) return;
  if (kafka.metadataLevel >= UNREGISTER_LEVEL) yield* unregisterControllers(view, quorum);

  for (const node of clusterState.nodes) {
    const cordons = [...cordon(view, kafka, node)];
    yield* cordons;
    if (cordons.length > 0) continue;
    const isVoter = quorum.members.some(({ id, isVoter }) => id === node.id && isVoter);
    yield* dropRoles(view, kafka, node, isVoter);
    yield* dropVolumes(view, kafka, node);
    if (!isBroker(node)) yield* finishRemoval(view, kafka, node);
  }

  const leaving = clusterState.nodes.filter((node) => losesBroker(view, node));
  const full = leaving.filter(({ id }) => findHostedPartition(view, kafka, id) !== undefined);
  const isSettled = clusterState.nodes.every((node) => leaving.includes(node) || isReady(podOf(view, node)));
  if (full.length === 0 || kafka.isMoving || !isSettled || !spec.rebalances.includes('remove-brokers')) return;

  const brokers = leaving.map(({ id }) => id);
  yield stepWithEvent('Rebalance', `Move the replicas off the brokers ${brokers.join(', ')}`, {
    type: 'move',
    mode: 'remove-brokers',
    brokers,
  });
}

/**
 * Unregisters the controllers that have left. Their registrations would block every feature level that their software
 * did not support. A controller that still runs would register again, so its pod must be gone or have lost the role.
 */
function* unregisterControllers(view: ClusterView, { members, registeredIds }: QuorumState): Phase {
  for (const id of registeredIds) {
    const node = view.clusterState.nodes.find((one) => one.id === id);
    const own = members.filter((member) => member.id === id);
    const mayRun =
      node === undefined
        ? own.some(({ isFetching }) => isFetching)
        : isController(node) || rolesOf(podOf(view, node)).includes('controller');
    if (!mayRun && !own.some(({ isVoter }) => isVoter))
      yield step(`Unregister controller ${id}`, { type: 'unregisterController', id });
  }
}

/**
 * Keeps `cordoned.log.dirs` equal to the log directories that are being removed, so that Kafka places no new replicas
 * on them.
 */
function* cordon(view: ClusterView, kafka: KafkaState, node: NodeState): Phase {
  const config = kafka.brokers.find(({ id }) => id === node.id)?.config;
  if (config === undefined || !isBroker(node) || kafka.metadataLevel < CORDON_LEVEL) return;
  const pathOf = ({ name }: VolumeState): string => logDirOf(name, node.id);
  const current = config[CORDON]?.split(',');
  // Keep removed volumes cordoned, because the broker uses them until it restarts. After the restart, the broker no
  // longer lists them in `cordoned.log.dirs`.
  const removed = current?.filter((path) => path.startsWith('/') && !node.volumes.map(pathOf).includes(path)) ?? [];
  const paths = [...removed, ...removedVolumes(view.spec, node).map(pathOf)];
  const wanted = losesBroker(view, node) ? '*' : paths.sort().join();
  if (wanted === '' ? current === undefined : wanted === current?.sort().join()) return;
  const change = wanted === '' ? { set: {}, remove: [CORDON] } : { set: { [CORDON]: wanted }, remove: [] };
  yield stepWithEvent('Cordon', `${wanted === '' ? 'Uncordon' : 'Cordon'} broker ${node.id}`, {
    type: 'configure',
    broker: node.id,
    ...change,
  });
}

function* dropRoles(view: ClusterView, kafka: KafkaState, node: NodeState, isVoter: boolean): Phase {
  const roles = desiredRoles(view, node);
  const name = view.spec.names.pod(node);
  if (node.roles.every((role) => roles.includes(role))) return;

  if (losesBroker(view, node)) {
    const held = findHostedPartition(view, kafka, node.id);
    if (kafka.isMoving)
      return yield progress('Rebalance', `Waiting for replicas to move before ${name} stops being a broker.`, MOVE_MS);
    if (held !== undefined) {
      const advice =
        'Move them with a KafkaRebalance of the mode remove-brokers, add that mode to spec.cruiseControl.autoRebalance, or revert the change of the pool';
      return yield (view.spec.rebalances.includes('remove-brokers') ? progress : wait)(
        'BrokerNotEmpty',
        `${name} stays a broker, because it still has replicas, such as of ${partitionName(held)}. ${advice}.`,
      );
    }
  }

  if (isVoter && !isController({ roles }))
    return yield progress('Quorum', `${name} stays until it has handed over its vote.`);
  const text = roles.length === 0 ? `Remove ${name}` : `Leave ${name} only the role ${roles}`;
  yield stepWithEvent('Scale', text, saveAction(view, withNode(view.clusterState, node.id, { roles })));
}

function* dropVolumes(view: ClusterView, kafka: KafkaState, node: NodeState): Phase {
  const [volume] = removedVolumes(view.spec, node);
  if (volume === undefined || node.isLeaving) return;
  const name = view.spec.names.pod(node);
  const counts = kafka.brokers.find(({ id }) => id === node.id)?.replicaCounts;
  // A failed log directory does not list its replicas. It may have the last copy of any partition that is offline.
  const offline = kafka.partitions.filter(({ leader, replicas }) => leader === null && replicas.includes(node.id));
  if (isBroker(node) && (counts === undefined || (counts[logDirOf(volume.name, node.id)] ?? offline.length) > 0)) {
    const advice = 'Empty it with a KafkaRebalance of the mode remove-disks, or revert the change of the pool';
    return yield wait(
      'VolumeNotEmpty',
      `${name} keeps the volume ${volume.name}, which may still have replicas. ${advice}.`,
    );
  }
  const clusterState = withNode(view.clusterState, node.id, { volumes: node.volumes.filter((one) => one !== volume) });
  yield stepWithEvent('Scale', `Remove the volume ${volume.name} from ${name}`, saveAction(view, clusterState));
}

/**
 * Completes a scale-down. It deletes the pod of a node without roles, and unregisters the node if it was a broker.
 * Finally, it drops the node from the cluster state.
 */
function* finishRemoval(view: ClusterView, kafka: KafkaState, node: NodeState): Phase {
  const { clusterState } = view;
  const name = view.spec.names.pod(node);
  const pod = podOf(view, node);
  const broker = kafka.brokers.find(({ id }) => id === node.id);
  if (broker !== undefined && findHostedPartition(view, kafka, node.id) !== undefined) {
    const roles = [...new Set(['broker', ...node.roles, ...rolesOf(pod)] as const)].sort();
    return yield stepWithEvent(
      'Scale',
      `Keep ${name}, which has just got a replica`,
      saveAction(view, withNode(clusterState, node.id, { roles })),
    );
  }

  const isRemoved = node.roles.length === 0;
  if (isRemoved && pod !== undefined && pod.metadata.deletionTimestamp === undefined) {
    const reason = findLastCopy(view, node) && reasonToKeepPod(view, { ...node, roles: ['broker'] });
    yield reason
      ? wait('LastCopy', `${name} must stop, but ${reason}.`)
      : step(`Delete the pod ${name}`, deleteAction(POD, pod));
  } else if (broker?.isFenced && (isRemoved ? pod === undefined : !rolesOf(pod).includes('broker')))
    yield step(`Unregister broker ${node.id}`, { type: 'unregister', id: node.id });
  else if (broker !== undefined || (isRemoved && pod !== undefined))
    yield progress('Scale', `Waiting for ${name} to stop.`);
  else if (isRemoved)
    yield step(
      `Forget ${name}`,
      ...deleteNodeObjectActions(view, node),
      saveAction(view, { ...clusterState, nodes: clusterState.nodes.filter((one) => one !== node) }),
    );
}

/** Starts the automatic `add-brokers` rebalance that moves replicas to new brokers. */
export function* rebalanceToNewBrokers(view: ClusterView): Phase {
  const { clusterState, observed } = view;
  const brokers = clusterState.nodes.filter((node) => node.needsReplicas && !node.isLeaving).map(({ id }) => id);
  if (
    brokers.length === 0 ||
    observed.kafka === undefined ||
    !clusterState.nodes.every((node) => isReady(podOf(view, node)))
  )
    return;

  if (observed.kafka.isMoving)
    return yield progress(
      'Rebalance',
      `Waiting for other moves to end before the brokers ${brokers.join(', ')} get replicas.`,
      MOVE_MS,
    );

  const done = saveAction(view, {
    ...clusterState,
    nodes: clusterState.nodes.map((node) => ({ ...node, needsReplicas: undefined })),
  });
  yield stepWithEvent(
    'Rebalance',
    `Move replicas to the brokers ${brokers.join(', ')}`,
    { type: 'move', mode: 'add-brokers', brokers },
    done,
  );
}
