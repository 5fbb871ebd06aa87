/**
 * Performs rolling updates, and maintains the PodDisruptionBudget that limits evictions.
 *
 * A StatefulSet restarts the next pod as soon as the previous one is ready, which can take a partition below
 * min.insync.replicas. Here a node restarts only if `availability.ts` allows it, and brokers that share no partition
 * restart together.
 *
 * For example, 6 brokers and 3 controllers get a new image. A batch has at most 6 / 3 = 2 brokers and one controller.
 * If broker 0 shares partitions with brokers 1 and 2 only, the first batch is a standby controller and the brokers 0
 * and 3. The next batch starts when:
 *
 * 1. The three pods are ready.
 * 2. The two brokers are back in the ISRs of the partitions whose preferred leader they are.
 * 3. The two brokers lead these partitions again.
 *
 * The active controller restarts last, so that the quorum elects a new leader only once.
 */
import { DISRUPTION_BUDGET, POD, PVC } from '../../kinds.ts';
import { annotationOf, isAnnotated } from '../../objects.ts';
import { buildMetadata, type MetadataTemplate } from '../../templates.ts';
import { isBroker, isController, type NodeState } from '../cluster-state.ts';
import type { ClusterView, PodView } from '../observed.ts';
import {
  awaitsPlacement,
  describeUnreadyPod,
  isReady,
  isRunning,
  isStarting,
  LEADERSHIP_RESTORED,
  podOf,
  readySinceMs,
  STARTED_WITH,
} from '../pods.ts';
import { rendered } from '../render/rendered.ts';
import { KAFKA, POOL } from '../resources.ts';
import { describeOutage, reasonNotToStop } from './availability.ts';
import { hasCurrentSecret } from './certificates.ts';
import { MANUAL_ROLL, reasonsToRestart } from './restart-reasons.ts';
import {
  type Action,
  applySteps,
  deleteAction,
  type Phase,
  progress,
  type Step,
  step,
  stepWithEvent,
  wait,
} from './step.ts';
import { DELETE_POD_AND_PVC, pvcsOf, reasonToKeepPod, terminatingPvcOf } from './volume-loss.ts';

/**
 * How long to wait for a restarted broker to rejoin the ISRs. Only partitions that have this broker as their preferred
 * leader count. A replica that needs longer may be broken, and must not block the rolling update forever.
 */
const CATCH_UP_MS = 600_000;

const activeNodes = ({ clusterState }: ClusterView): NodeState[] =>
  clusterState.nodes.filter(({ roles }) => roles.length > 0);

/**
 * Writes the PodDisruptionBudget. It allows one eviction if any single node could be stopped safely. It allows no
 * eviction in these cases:
 *
 * - A pod is not ready.
 * - A pod needs a restart.
 * - Stopping one of the pods would make a partition or the quorum unavailable.
 * - Deleting one of the pods would destroy records.
 */
export function writeDisruptionBudget(view: ClusterView): Phase {
  const template = view.spec.kafka.template?.podDisruptionBudget;
  const { nodes } = view.clusterState;
  const isSpare = (node: NodeState) =>
    isReady(podOf(view, node)) &&
    reasonsToRestart(view, node).length === 0 &&
    reasonNotToStop(view, node) === undefined;
  const isOpen = template?.maxUnavailable !== 0 && nodes.every((node) => node.roles.length > 0 && isSpare(node));
  return writeBudget(view, isOpen, template);
}

/**
 * Allows no eviction if a PVC is marked for deletion. It needs no spec, so it works while the Kafka is paused or
 * invalid.
 */
export function protectTerminatingPvcs(view: PodView): Phase {
  return view.clusterState.nodes.some((node) => terminatingPvcOf(view, node)) ? writeBudget(view, false) : [];
}

function writeBudget(view: PodView, isOpen: boolean, template?: MetadataTemplate): Phase {
  const { names } = view.spec;
  const { nodes } = view.clusterState;
  const spec = {
    selector: { matchLabels: names.selector },
    minAvailable: nodes.length - (isOpen ? 1 : 0),
    unhealthyPodEvictionPolicy: nodes.some((node) => terminatingPvcOf(view, node)) ? 'IfHealthyBudget' : 'AlwaysAllow',
  };
  return applySteps(view, [
    rendered(DISRUPTION_BUDGET, buildMetadata(names.component, names.labels(), template), { spec }),
  ]);
}

/** Moves the annotation `strimzi.io/manual-rolling-update` from a Kafka or a KafkaNodePool to its pods. */
export function* propagateManualRolls(view: ClusterView): Phase {
  const { resource, pools } = view.spec;
  for (const object of [resource, ...pools.values().map((pool) => pool.resource)]) {
    if (!isAnnotated(object, MANUAL_ROLL)) continue;
    const nodes = activeNodes(view).filter(({ pool }) => object === resource || pool === object.metadata.name);
    const marks = nodes
      .flatMap((node) => podOf(view, node) ?? [])
      .filter((pod) => !isAnnotated(pod, MANUAL_ROLL))
      .map((pod): Action => ({ type: 'annotate', kind: POD, object: pod, annotations: { [MANUAL_ROLL]: 'true' } }));
    const unmark: Action = {
      type: 'annotate',
      kind: object === resource ? KAFKA : POOL,
      object,
      annotations: { [MANUAL_ROLL]: null },
    };
    yield step(`Mark the pods of the ${object.kind} ${object.metadata.name} for a restart`, ...marks, unmark);
  }
}

/**
 * Takes the next step of a rolling update. `isConfigured` says whether Kafka has the dynamic configurations. Until it
 * does, ready pods that Strimzi has started are not restarted.
 */
export function* roll(view: ClusterView, isConfigured: boolean): Phase {
  const nodes = activeNodes(view);
  const stale = nodes.filter((node) => reasonsToRestart(view, node).length > 0 && hasCurrentSecret(view, node));
  const unready = nodes.filter((node) => !isReady(podOf(view, node)));

  for (const node of nodes) {
    const name = view.spec.names.pod(node);
    const pvc = terminatingPvcOf(view, node)?.metadata.name;
    if (pvc !== undefined && podOf(view, node) !== undefined && !isAnnotated(podOf(view, node), DELETE_POD_AND_PVC))
      yield wait(
        'VolumeMarkedForDeletion',
        `The PVC ${pvc} is marked for deletion, and only the pod ${name} keeps it. Make sure now that its PersistentVolume has the reclaim policy Retain, and see "Recovery" in the manual.`,
      );
  }

  for (const node of unready) {
    const name = view.spec.names.pod(node);
    const pod = podOf(view, node);
    const isRecovering = isRecoveringLogs(view, node);
    if (stale.includes(node) && !isRecovering && mayReplaceUnready(view, node)) {
      const reason = reasonToKeepPod(view, node);
      yield reason === undefined
        ? restartStep(view, [node])
        : wait('LastCopy', `${name} needs a restart, but ${reason}.`);
    }
    const report = isRestarting(view, node, unready.length) ? progress : wait;
    yield report('Pods', `The pod ${name} ${isRecovering ? 'is in log recovery' : describeUnreadyPod(pod)}.`);
  }

  if (unready.length > 0) return;
  const returned = [...restorePreferredLeaders(view, nodes)];
  yield* returned;
  if (returned.length > 0 || stale.length === 0) return;
  if (!isConfigured && stale.some((node) => annotationOf(podOf(view, node), STARTED_WITH) === undefined)) return;

  const batch = nextRestartBatch(view, stale);
  if (batch.length > 0) return yield restartStep(view, batch);
  const next = stale.find(({ id }) => id !== view.observed.quorum?.leaderId) ?? stale[0]!;
  const message = `${view.spec.names.pod(next)} needs a restart, but ${reasonNotToStop(view, next)}.`;
  const isLastCopy = view.observed.kafka !== undefined && reasonToKeepPod(view, next) !== undefined;
  yield isLastCopy && !isCatchingUp(view) ? wait('LastCopy', message) : progress('Availability', message);
}

const isCatchingUp = ({ observed }: ClusterView): boolean =>
  observed.kafka?.partitions.some(({ isr, replicas }) => isr.length < replicas.length) === true;

/** Whether a pod that is not ready is going through a normal restart, which leaves the cluster available. */
function isRestarting(view: ClusterView, node: NodeState, unreadyCount: number): boolean {
  const { kafka, nowMs } = view.observed;
  // Without a quorum, the remaining brokers still respond, with the leaders that they knew last.
  const controllers = activeNodes(view).filter(isController);
  const lost = controllers.filter((one) => !isRunning(podOf(view, one))).length;
  if (lost > 1 && lost * 2 >= controllers.length) return false;

  const isDown =
    kafka === undefined
      ? unreadyCount > 1 && unreadyCount * 2 >= activeNodes(view).length
      : kafka.partitions.some(({ leader, replicas }) => leader === null && replicas.length > 1);
  return !isDown && isStarting(podOf(view, node), nowMs);
}

/**
 * Whether a broker is in log recovery: it fetches the metadata log, but is still fenced. A restart would start the
 * recovery again.
 */
function isRecoveringLogs(view: ClusterView, node: NodeState): boolean {
  const { quorum, kafka } = view.observed;
  const isFetching = quorum?.members.some(({ id, isFetching }) => id === node.id && isFetching) === true;
  const isServing = kafka?.brokers.some(({ id, isFenced }) => id === node.id && !isFenced) === true;
  const pod = podOf(view, node);
  return isBroker(node) && isRunning(pod) && pod?.metadata.deletionTimestamp === undefined && isFetching && !isServing;
}

/**
 * Whether a pod that is outdated and not ready may be restarted at once. The restart applies the pending change, which
 * may be what the pod needs to become ready.
 *
 * This does not apply to a pod that runs and fetches metadata. Such a pod may still serve clients, so it gets the usual
 * availability checks.
 */
function mayReplaceUnready(view: ClusterView, node: NodeState): boolean {
  const pod = podOf(view, node)!;
  if (!isRunning(pod) || awaitsPlacement(pod)) return true;
  const { quorum } = view.observed;
  const others = activeNodes(view)
    .filter(({ id }) => id !== node.id)
    .map((other) => podOf(view, other));
  if (quorum === undefined) return !others.some(isReady);
  if (!quorum.members.some(({ id, isFetching }) => id === node.id && isFetching)) return true;
  return others.every(isReady) && reasonNotToStop(view, node) === undefined;
}

/**
 * Runs a preferred leader election for each restarted broker, once its pod is ready and clients can therefore reach it.
 */
function* restorePreferredLeaders(view: ClusterView, nodes: readonly NodeState[]): Phase {
  const { kafka } = view.observed;

  for (const node of nodes.filter(isBroker)) {
    const pod = podOf(view, node)!;
    if (kafka === undefined || isAnnotated(pod, LEADERSHIP_RESTORED)) continue;

    const preferred = kafka.partitions.filter(({ replicas, leader }) => replicas[0] === node.id && leader !== node.id);
    const lost = preferred.filter(({ isr }) => isr.includes(node.id));
    const mayStillCatchUp = view.observed.nowMs < readySinceMs(pod) + CATCH_UP_MS;
    if (mayStillCatchUp && preferred.some(({ isr, leader }) => leader !== null && !isr.includes(node.id))) {
      const message = `Waiting for ${pod.metadata.name} to catch up, so that it can lead its partitions again.`;
      yield progress('Leaders', message, CATCH_UP_MS);
      continue;
    }

    const partitions = lost.map(({ topic, partition }) => ({ topic, partition }));
    if (partitions.length > 0)
      yield step(`Make ${pod.metadata.name} the leader of its partitions`, { type: 'elect', partitions });
    else
      yield step(`Record that ${pod.metadata.name} leads its partitions again`, {
        type: 'annotate',
        kind: POD,
        object: pod,
        annotations: { [LEADERSHIP_RESTORED]: 'true' },
      });
  }
}

/**
 * Chooses the next nodes to restart together. They share no partition. They include at most one controller, and at most
 * a third of the brokers. The active controller is restarted last.
 */
function nextRestartBatch(view: ClusterView, stale: readonly NodeState[]): NodeState[] {
  const { quorum, kafka } = view.observed;
  const isActive = ({ id }: NodeState): boolean => id === quorum?.leaderId;
  const candidates = stale.length === 1 ? stale : stale.filter((node) => !isActive(node));
  const limit = Math.max(1, Math.floor(view.clusterState.nodes.filter(isBroker).length / 3));
  const batch: NodeState[] = [];
  const neighbours = new Set<number>();
  for (const node of candidates.toSorted((a, b) => Number(isController(b)) - Number(isController(a)))) {
    if (neighbours.has(node.id) || (isController(node) && batch.some(isController))) continue;
    if ((isBroker(node) && batch.filter(isBroker).length >= limit) || reasonNotToStop(view, node) !== undefined)
      continue;
    batch.push(node);
    for (const { replicas } of kafka?.partitions ?? [])
      if (replicas.includes(node.id)) for (const id of replicas) neighbours.add(id);
  }
  return batch;
}

function restartStep(view: ClusterView, nodes: readonly NodeState[]): Step {
  const sentences = nodes.map((node) => {
    const outage = isReady(podOf(view, node)) ? describeOutage(view, node) : undefined;
    return `Restart ${view.spec.names.pod(node)}, because ${reasonsToRestart(view, node).join(' and ')}${outage ? `; ${outage}` : ''}`;
  });
  const actions = nodes.flatMap((node) => {
    const pod = podOf(view, node)!;
    const pvcs = isAnnotated(pod, DELETE_POD_AND_PVC)
      ? pvcsOf(view, node).filter(({ metadata }) => !metadata.deletionTimestamp)
      : [];
    return [...pvcs.map((pvc) => deleteAction(PVC, pvc)), deleteAction(POD, pod)];
  });
  const hasOutage = nodes.some((node) => isReady(podOf(view, node)) && describeOutage(view, node) !== undefined);
  return stepWithEvent(hasOutage ? 'Unavailable' : 'Restart', sentences.join('. '), ...actions);
}
