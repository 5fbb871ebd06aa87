/**
 * Removes roles, volumes and whole nodes from a cluster, but only once they hold no replicas and no vote.
 *
 * Deleting a broker that still has replicas reduces their redundancy, and loses the partitions of which it has the only copy. Checking once is not enough, because a new topic may get a replica on the broker after the check.
 *
 * For example, a pool shrinks from 4 brokers to 3, and broker 3 has 120 replicas:
 *
 * 1. Broker 3 is cordoned (`cordoned.log.dirs=*`, from metadata version 4.3 on), so that it gets no new replicas.
 * 2. With `autoRebalance`, the rebalancer moves the 120 replicas. Otherwise the Kafka reports BrokerNotEmpty until a user has moved them.
 * 3. When no partition lists broker 3, the node loses its roles in the cluster state, and its pod is deleted.
 * 4. If it has received a replica after all, it gets its roles back. Otherwise it is unregistered once it is fenced.
 * 5. Only then are its Secret and ConfigMap deleted, and its PVCs if they have `deleteClaim`.
 */
import { POD } from '../../kinds.ts';
import { isAnnotated } from '../../objects.ts';
import { isBroker, isController, type LedgerNode, type LedgerVolume, withNode } from '../ledger.ts';
import { logDirOf } from '../names.ts';
import type { KafkaState, View } from '../observed.ts';
import { isReady, podOf, rolesOf } from '../pods.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { partitionName } from './availability.ts';
import { wantedRoles } from './membership.ts';
import { deletingBelongings } from './objects.ts';
import { deleting, notable, type Phase, saving, step, wait } from './step.ts';

const CORDON = 'cordoned.log.dirs';
/** The feature level of `metadata.version` 4.3-IV0, the first that supports `cordoned.log.dirs`. */
const CORDON_LEVEL = 30;
const SKIP_CHECK = 'strimzi.io/skip-broker-scaledown-check';

export function unwantedVolumes({ pools }: ClusterSpec, node: LedgerNode): LedgerVolume[] {
  const wanted = pools.get(node.pool)?.volumes;
  return node.volumes.filter(({ name }) => wanted !== undefined && !wanted.some((volume) => volume.name === name));
}

const losesBroker = (view: View, node: LedgerNode): boolean =>
  isBroker(node) && !wantedRoles(view, node).includes('broker');

/** Returns a partition that still has a replica on the broker, unless the user has turned the scale-down check off. */
function heldPartition({ spec }: View, kafka: KafkaState, id: number) {
  return isAnnotated(spec.resource, SKIP_CHECK)
    ? undefined
    : kafka.partitions.find(({ replicas }) => replicas.includes(id));
}

export function* retire(view: View): Phase {
  const { spec, ledger } = view;
  const { kafka, quorum } = view.observed;
  if (kafka === undefined || quorum === undefined) return;
  for (const node of ledger.nodes) {
    const cordons = [...cordon(view, kafka, node)];
    yield* cordons;
    if (cordons.length > 0) continue;
    const isVoter = quorum.members.some(({ id, isVoter }) => id === node.id && isVoter);
    yield* dropRoles(view, kafka, node, isVoter);
    yield* dropVolumes(view, kafka, node);
    if (!isBroker(node)) yield* finish(view, kafka, node);
  }
  const leaving = ledger.nodes.filter((node) => losesBroker(view, node));
  const full = leaving.filter(({ id }) => heldPartition(view, kafka, id) !== undefined);
  const isSettled = ledger.nodes.every((node) => leaving.includes(node) || isReady(podOf(view, node)));
  if (full.length === 0 || kafka.isMoving || !isSettled || !spec.rebalances.includes('remove-brokers')) return;
  const brokers = leaving.map(({ id }) => id);
  yield notable('Rebalance', `Move the replicas off the brokers ${brokers.join(', ')}`, {
    type: 'move',
    mode: 'remove-brokers',
    brokers,
  });
}

/** Keeps `cordoned.log.dirs` equal to the log directories that are being removed, so that Kafka places no new replicas on them. */
function* cordon(view: View, kafka: KafkaState, node: LedgerNode): Phase {
  const config = kafka.brokers.find(({ id }) => id === node.id)?.config;
  if (config === undefined || !isBroker(node) || kafka.metadataLevel < CORDON_LEVEL) return;
  const pathOf = ({ name }: LedgerVolume): string => logDirOf(name, node.id);
  const current = config[CORDON]?.split(',');
  // Keep removed volumes cordoned: the broker uses them until it restarts. After that, it no longer reports them in this setting.
  const removed = current?.filter((path) => path.startsWith('/') && !node.volumes.map(pathOf).includes(path)) ?? [];
  const paths = [...removed, ...unwantedVolumes(view.spec, node).map(pathOf)];
  const wanted = losesBroker(view, node) ? '*' : paths.sort().join();
  if (wanted === '' ? current === undefined : wanted === current?.sort().join()) return;
  const change = wanted === '' ? { set: {}, remove: [CORDON] } : { set: { [CORDON]: wanted }, remove: [] };
  yield notable('Cordon', `${wanted === '' ? 'Uncordon' : 'Cordon'} broker ${node.id}`, {
    type: 'configure',
    broker: node.id,
    ...change,
  });
}

function* dropRoles(view: View, kafka: KafkaState, node: LedgerNode, isVoter: boolean): Phase {
  const roles = wantedRoles(view, node);
  const name = view.spec.names.pod(node);
  if (node.roles.every((role) => roles.includes(role))) return;
  if (losesBroker(view, node)) {
    const held = heldPartition(view, kafka, node.id);
    if (kafka.isMoving)
      return yield wait('Rebalance', `Waiting for replicas to move before ${name} stops being a broker.`);
    if (held !== undefined) {
      const advice =
        'Move them with a KafkaRebalance of the mode remove-brokers, set spec.cruiseControl.autoRebalance, or restore the pool';
      return yield wait(
        'BrokerNotEmpty',
        `${name} stays a broker, because it still has replicas, such as of ${partitionName(held)}. ${advice}.`,
      );
    }
  }
  if (isVoter && !isController({ roles }))
    return yield wait('Quorum', `${name} stays until it has handed over its vote.`);
  const text = roles.length === 0 ? `Remove ${name}` : `Leave ${name} only the role ${roles}`;
  yield notable('Scale', text, saving(view, withNode(view.ledger, node.id, { roles })));
}

function* dropVolumes(view: View, kafka: KafkaState, node: LedgerNode): Phase {
  const [volume] = unwantedVolumes(view.spec, node);
  if (volume === undefined || node.isLeaving) return;
  const name = view.spec.names.pod(node);
  const counts = kafka.brokers.find(({ id }) => id === node.id)?.replicaCounts;
  if (isBroker(node) && (counts === undefined || (counts[logDirOf(volume.name, node.id)] ?? 0) > 0)) {
    const advice = 'Empty it with a KafkaRebalance of the mode remove-disks, or restore the pool';
    return yield wait(
      'VolumeNotEmpty',
      `${name} keeps the volume ${volume.name}, which may still have replicas. ${advice}.`,
    );
  }
  const ledger = withNode(view.ledger, node.id, { volumes: node.volumes.filter((one) => one !== volume) });
  yield notable('Scale', `Remove the volume ${volume.name} from ${name}`, saving(view, ledger));
}

/** Completes a scale-down: deletes the pod of a node without roles, unregisters a former broker, and drops the node from the cluster state. */
function* finish(view: View, kafka: KafkaState, node: LedgerNode): Phase {
  const { ledger } = view;
  const name = view.spec.names.pod(node);
  const pod = podOf(view, node);
  const broker = kafka.brokers.find(({ id }) => id === node.id);
  if (broker !== undefined && heldPartition(view, kafka, node.id) !== undefined) {
    const roles = [...new Set(['broker', ...node.roles, ...rolesOf(pod)] as const)].sort();
    return yield notable(
      'Scale',
      `Keep ${name}, which has just got a replica`,
      saving(view, withNode(ledger, node.id, { roles })),
    );
  }
  const isRemoved = node.roles.length === 0;
  if (isRemoved && pod !== undefined && pod.metadata.deletionTimestamp === undefined)
    yield step(`Delete the pod ${name}`, deleting(POD, pod));
  else if (broker?.isFenced && (isRemoved ? pod === undefined : !rolesOf(pod).includes('broker')))
    yield step(`Unregister broker ${node.id}`, { type: 'unregister', id: node.id });
  else if (broker !== undefined || (isRemoved && pod !== undefined))
    yield wait('Scale', `Waiting for ${name} to stop.`);
  else if (isRemoved)
    yield step(
      `Forget ${name}`,
      ...deletingBelongings(view, node),
      saving(view, { ...ledger, nodes: ledger.nodes.filter((one) => one !== node) }),
    );
}

/** Starts the automatic `add-brokers` rebalance that moves replicas to new brokers. */
export function* fillBrokers(view: View): Phase {
  const { ledger, observed } = view;
  const brokers = ledger.nodes.filter((node) => node.needsReplicas && !node.isLeaving).map(({ id }) => id);
  if (brokers.length === 0 || observed.kafka === undefined || !ledger.nodes.every((node) => isReady(podOf(view, node))))
    return;
  if (observed.kafka.isMoving)
    return yield wait(
      'Rebalance',
      `Waiting for other moves to end before the brokers ${brokers.join(', ')} get replicas.`,
    );
  const done = saving(view, { ...ledger, nodes: ledger.nodes.map((node) => ({ ...node, needsReplicas: undefined })) });
  yield notable(
    'Rebalance',
    `Move replicas to the brokers ${brokers.join(', ')}`,
    { type: 'move', mode: 'add-brokers', brokers },
    done,
  );
}
