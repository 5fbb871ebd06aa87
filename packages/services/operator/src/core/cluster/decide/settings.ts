/**
 * Applies the changes that need no restart: dynamic broker configurations, default quotas, and `metadata.version`.
 *
 * Removing a dynamic configuration uncovers the value in each node's file. So a change that removes one waits until all
 * nodes run with their latest files, and is then applied in a single request.
 *
 * For example, `log.retention.ms` changes from a year to `${strimzienv:RETENTION}`, which only a file can have.
 * Removing the dynamic value at once would leave the nodes with the default of seven days until their restart.
 */
import { annotationOf, isSame } from '../../objects.ts';
import type { NodeState } from '../cluster-state.ts';
import type { ClusterView, KafkaState } from '../observed.ts';
import { podOf, STARTED_WITH } from '../pods.ts';
import { parsePodTemplate, renderConfigMap } from '../render/node.ts';
import { CLEANUP_POLICY } from '../spec/configuration.ts';
import { metadataVersionOf } from '../spec/versions.ts';
import { isSettled } from './restart-reasons.ts';
import { type Phase, progress, saveAction, step, stepWithEvent, warn } from './step.ts';

/**
 * Kafka does not allow deleting these cluster-wide configurations while eligible leader replicas (ELR) are enabled.
 * Instead of deleting one, the operator sets it to the default value given here.
 */
const UNDELETABLE: Readonly<Record<string, string>> = { 'min.insync.replicas': '1' };

/** Compares two configuration values loosely, because Kafka normalizes them: it returns `0.5` for `.50`. */
function isEqual(a: string | undefined, b: string): boolean {
  const plain = (text: string): string => text.toLowerCase().replaceAll(' ', '');
  return a !== undefined && (plain(a) === plain(b) || (/[.e]/i.test(a + b) && Number(a) === Number(b)));
}

export function* configure(view: ClusterView): Phase {
  const { spec, clusterState } = view;
  const { kafka } = view.observed;
  if (kafka === undefined) return;

  const { dynamic } = spec.configuration;
  const keys = [...new Set([...clusterState.configKeys, ...Object.keys(dynamic)])].sort();
  if (keys.length > clusterState.configKeys.length)
    return yield step('Record the new dynamic configurations', saveAction(view, { ...clusterState, configKeys: keys }));

  // Find the keys that are no longer dynamic: they were removed from the resource, or their value now contains a `${…}`
  // variable. A value with a variable goes into the configuration files, and takes effect after a restart.
  const gone = keys.filter((name) => !(name in dynamic));
  const restored = gone.flatMap((name) => (name in UNDELETABLE ? [[name, UNDELETABLE[name]!] as const] : []));
  const set = [...Object.entries(dynamic), ...restored].filter(([name, value]) => !isEqual(kafka.config[name], value));

  const remove = gone.filter((name) => name in kafka.config && !(name in UNDELETABLE));
  const names = [...set.map(([name]) => name), ...remove].join(', ');
  // A retention in the files changes with each restart. So deletion begins after the restarts, and ends before them.
  const [deletes, willDelete] = [kafka.config, dynamic].map((one) => one[CLEANUP_POLICY]?.includes('delete') ?? true);
  const dependsOnFiles = remove.length + restored.length > 0 || (willDelete && !deletes);
  if (names !== '' && dependsOnFiles && !clusterState.nodes.every((node) => runsLatestFile(view, node))) {
    const policy = { type: 'configure', set: { [CLEANUP_POLICY]: dynamic[CLEANUP_POLICY]! }, remove: [] } as const;
    return yield deletes && !willDelete
      ? stepWithEvent('Configuration', `Change ${CLEANUP_POLICY} without a restart`, policy)
      : progress('Configuration', `Waiting for the nodes to restart before ${names} can change.`);
  }
  if (set.length + remove.length > 0) {
    return yield stepWithEvent('Configuration', `Change ${names} without a restart`, {
      type: 'configure',
      set: Object.fromEntries(set),
      remove,
    });
  }

  for (const { id, config = {} } of kafka.brokers) {
    const overrides = keys.filter((name) => name in config);
    if (overrides.length > 0)
      yield step(`Remove the per-broker ${overrides.join(', ')} of broker ${id}`, {
        type: 'configure',
        broker: id,
        set: {},
        remove: overrides,
      });
  }

  if (gone.length > 0)
    yield step(
      'Forget the removed configurations',
      saveAction(view, { ...clusterState, configKeys: Object.keys(dynamic).sort() }),
    );

  yield* setQuotas(view, kafka);
  if (clusterState.isNew && clusterState.initialVoters === undefined)
    yield step('Open the cluster to clients', saveAction(view, { ...clusterState, isNew: undefined }));
}

function runsLatestFile(view: ClusterView, node: NodeState): boolean {
  const pod = podOf(view, node);
  const pool = view.spec.pools.get(node.pool);
  // The file of a node whose pool is gone no longer changes, so it may lack a value until the node has been removed.
  if (pool === undefined) return false;
  if (node.roles.length === 0) return pod === undefined;
  const started = JSON.parse(annotationOf(pod, STARTED_WITH) ?? '{}').configuration;
  const latest = parsePodTemplate(renderConfigMap(view, node, pool)?.object)?.digests['configuration'];
  return started !== undefined && started === latest;
}

function* setQuotas(view: ClusterView, { defaultQuotas }: KafkaState): Phase {
  const { clusterState } = view;
  const { quotas } = view.spec.kafka;
  if (!clusterState.hasQuotas) {
    if (quotas !== undefined)
      yield step(
        'Record that the operator manages the default quotas',
        saveAction(view, { ...clusterState, hasQuotas: true }),
      );
    return;
  }

  const all = {
    producer_byte_rate: quotas?.producerByteRate,
    consumer_byte_rate: quotas?.consumerByteRate,
    request_percentage: quotas?.requestPercentage,
    controller_mutation_rate: quotas?.controllerMutationRate,
  };

  const set = Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)) as Record<
    string,
    number
  >;
  const remove = Object.keys(defaultQuotas).filter((name) => !(name in set));
  if (!isSame(set, defaultQuotas))
    yield stepWithEvent('Configuration', 'Change the default quotas', { type: 'quotas', set, remove });
  else if (quotas === undefined)
    yield step('Forget the quotas', saveAction(view, { ...clusterState, hasQuotas: undefined }));
}

/**
 * Raises `metadata.version`. It waits until all nodes run the new image, because older nodes cannot read newer
 * metadata.
 */
export function* upgradeMetadata(view: ClusterView): Phase {
  const { metadataLevel: level } = view.spec;
  const current = view.observed.kafka?.metadataLevel ?? level;
  if (current > level)
    yield warn(
      'MetadataVersion',
      `The metadataVersion stays ${metadataVersionOf(current) ?? current}, because it cannot be lowered to ${metadataVersionOf(level)}.`,
    );
  if (current < level && isSettled(view))
    yield stepWithEvent('Upgrade', `Raise the metadataVersion to ${metadataVersionOf(level)}`, {
      type: 'upgrade',
      level,
    });
}
