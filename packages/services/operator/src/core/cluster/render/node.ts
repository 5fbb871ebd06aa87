/** Renders a node's ConfigMap and PVCs. */
import { getOrInsert, parseVersioned } from '@skarab/base';
import { formatProperties, parseProperties } from '@skarab/config';
import { CONFIG_MAP, PVC } from '../../kinds.ts';
import { canonicalJson, type DataObject, digestOf, type Manifest, type StringMap } from '../../objects.ts';
import { buildMetadata } from '../../templates.ts';
import { CLUSTER_STATE_ANNOTATION, isBroker, isController, type NodeState } from '../cluster-state.ts';
import { EARLIER_NAMES } from '../earlier-names.ts';
import { type ClusterView, find } from '../observed.ts';
import { spellingsOf } from '../spec/configuration.ts';
import type { Pool } from '../spec/pools.ts';
import { metadataVersionOf } from '../spec/versions.ts';
import { addressKey } from './addresses.ts';
import { nodeConfig, quorumConfig } from './node-config.ts';
import { renderPod } from './pod.ts';
import { type Rendered, rendered } from './rendered.ts';

/**
 * Everything that is needed to create a node's pod. It is stored in the node's ConfigMap. The operator can therefore
 * recreate a deleted pod even while the custom resources are invalid.
 */
export interface NodePodTemplate {
  readonly pod: Manifest;
  /**
   * Digests of the image, the configuration and the pod spec. The pod needs a restart if one differs from the digest
   * that it was created with.
   */
  readonly digests: StringMap;
  /** The Kubernetes node label whose value becomes `broker.rack`. */
  readonly rackLabel?: string | undefined;
  /**
   * For each node port listener, maps the name of its placement property to the type of Kubernetes node address that
   * the listener prefers. The value is '' if there is no preference.
   */
  readonly addressTypes: StringMap;
}

const POD_TEMPLATE_KEY = 'pod-template.json';
/**
 * Caches the parsed templates, because one decision reads each many times. Cached Kubernetes objects are immutable, so
 * no entry gets stale.
 */
const parsed = new WeakMap<DataObject, NodePodTemplate>();

/** @throws NewerFormatError */
export function parsePodTemplate(configMap: DataObject | undefined): NodePodTemplate | undefined {
  const text = configMap?.data?.[POD_TEMPLATE_KEY] ?? configMap?.data?.[EARLIER_NAMES.podTemplateKey];
  if (text === undefined) return undefined;
  return getOrInsert(parsed, configMap!, () =>
    parseVersioned('pod-template', text, `the ConfigMap ${configMap!.metadata.name}`),
  );
}

/** Renders a node's ConfigMap. Returns undefined until Kubernetes has assigned all listener addresses. */
export function renderConfigMap(view: ClusterView, node: NodeState, pool: Pool): Rendered | undefined {
  const { spec, clusterState } = view;
  const fixed = nodeConfig(view, node);
  if (fixed === undefined) return undefined;
  const config = { ...fixed, ...pendingDefaults(view, node, fixed) };

  const pod = renderPod(view, node, pool);
  const nodePorts = spec.kafka.listeners.filter(({ type }) => isBroker(node) && type === 'nodeport');
  const placement = {
    rackLabel: isBroker(node) ? spec.kafka.rack?.topologyKey : undefined,
    addressTypes: Object.fromEntries(
      nodePorts.map((one) => [addressKey(one), one.configuration?.preferredNodePortAddressType ?? '']),
    ),
  };

  const digests = {
    image: digestOf(spec.image),
    configuration: digestOf([config, placement]),
    // Sidecar injectors read labels and annotations only when a pod is created, and Helm charts put checksums there.
    pod: digestOf([pod['spec'], buildMetadata('', {}, pool.template.pod)]),
  };
  const podTemplate: NodePodTemplate = { pod, digests, ...placement };

  const data = {
    'server.config': formatProperties(new Map(Object.entries({ ...config, ...quorumConfig(view) }).sort())),
    'initial.controllers':
      (isController(node) &&
        clusterState.initialVoters?.split(',').some((one) => one.startsWith(`${node.id}@`)) &&
        clusterState.initialVoters) ||
      'none',
    'cluster.id': clusterState.clusterId,
    'metadata.version': metadataVersionOf(spec.metadataLevel),
    [POD_TEMPLATE_KEY]: canonicalJson(podTemplate),
  };
  return rendered(CONFIG_MAP, buildMetadata(spec.names.pod(node), spec.names.labels(node)), { data });
}

/**
 * Returns the dynamic configurations that the node's file must have, because Kafka is not known to have them yet.
 *
 * For example, Strimzi keeps `log.retention.ms` only in the files. If a node started from a file without it before the
 * operator has set it in Kafka, the node would delete all records that are older than the default of seven days.
 */
function pendingDefaults({ spec, clusterState, observed }: ClusterView, node: NodeState, fixed: StringMap): StringMap {
  const pending = Object.entries(spec.configuration.dynamic).filter(
    ([name]) => observed.kafka?.config[name] === undefined,
  );
  if (clusterState.isNew || pending.length === 0) return {};
  const text = find(observed, CONFIG_MAP, spec.names.pod(node))?.data?.['server.config'];
  const file = text === undefined ? undefined : parseProperties(text);
  const isNeeded = ([name]: [string, string]): boolean =>
    file === undefined
      ? !clusterState.configKeys.includes(name)
      : spellingsOf(name).some((one) => file.get(one) !== fixed[one]);
  return Object.fromEntries(pending.filter(isNeeded));
}

export function renderPvcs({ spec, clusterState }: ClusterView, node: NodeState, pool: Pool): Rendered[] {
  const copy = { metadata: { annotations: { [CLUSTER_STATE_ANNOTATION]: canonicalJson(clusterState) } } };

  return pool.volumes
    .filter(({ isPersistent }) => isPersistent)
    .map(({ name, storage }) => {
      const metadata = buildMetadata(
        spec.names.pvc(node, name),
        spec.names.labels(node),
        pool.template.persistentVolumeClaim,
        copy,
      );
      return rendered(PVC, storage.deleteClaim ? metadata : { ...metadata, ownerReferences: [] }, {
        spec: {
          accessModes: ['ReadWriteOnce'],
          resources: { requests: { storage: storage.size } },
          storageClassName: storage.class,
          volumeAttributesClassName: storage.volumeAttributesClass,
          // Provisioners reject a PVC with a selector, even an empty one.
          selector: Object.keys(storage.selector ?? {}).length > 0 ? { matchLabels: storage.selector } : undefined,
        },
      });
    });
}
