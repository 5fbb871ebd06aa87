/** Renders a node's ConfigMap and PVCs. */
import { getOrInsert } from '@skarab/base';
import { formatProperties } from '@skarab/config';
import { CLAIM, CONFIG_MAP } from '../../kinds.ts';
import { canonicalJson, type DataObject, digestOf, type Manifest, type Texts } from '../../objects.ts';
import { metadataOf } from '../../templates.ts';
import { isBroker, isController, LEDGER_ANNOTATION, type LedgerNode } from '../ledger.ts';
import type { View } from '../observed.ts';
import type { Pool } from '../spec/pools.ts';
import { metadataVersionOf } from '../spec/versions.ts';
import { addressKey } from './addresses.ts';
import { nodeConfig, quorumConfig } from './node-config.ts';
import { renderPod } from './pod.ts';
import { type Rendered, rendered } from './rendered.ts';

/** Everything that is needed to create a node's pod. It is stored in the node's ConfigMap, so that a deleted pod is recreated even while the resources are invalid. */
export interface Blueprint {
  readonly pod: Manifest;
  /** Digests of the image, the configuration and the pod spec. The pod needs a restart if one differs from the digest that it was created with. */
  readonly digests: Texts;
  /** The Kubernetes node label whose value becomes `broker.rack`. */
  readonly rackLabel?: string | undefined;
  /** The preferred Kubernetes node address type of each node port listener, keyed by its placement property; '' if there is no preference. */
  readonly addressTypes: Texts;
}

const BLUEPRINT_KEY = 'blueprint.json';
/** Caches the parsed templates, because one decision reads each many times. Cached Kubernetes objects are immutable, so no entry gets stale. */
const parsed = new WeakMap<DataObject, Blueprint>();

export function blueprintIn(configMap: DataObject | undefined): Blueprint | undefined {
  const text = configMap?.data?.[BLUEPRINT_KEY];
  return text === undefined ? undefined : getOrInsert(parsed, configMap!, () => JSON.parse(text));
}

/** Renders a node's ConfigMap. Returns undefined until Kubernetes has assigned all listener addresses. */
export function renderConfigMap(view: View, node: LedgerNode, pool: Pool): Rendered | undefined {
  const { spec, ledger } = view;
  const config = nodeConfig(view, node);
  if (config === undefined) return undefined;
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
    pod: digestOf(pod['spec']),
  };
  const blueprint: Blueprint = { pod, digests, ...placement };
  const data = {
    'server.config': formatProperties(new Map(Object.entries({ ...config, ...quorumConfig(view) }).sort())),
    'initial.controllers':
      (isController(node) &&
        ledger.founders?.split(',').some((one) => one.startsWith(`${node.id}@`)) &&
        ledger.founders) ||
      'none',
    'cluster.id': ledger.clusterId,
    'metadata.version': metadataVersionOf(spec.metadataLevel),
    [BLUEPRINT_KEY]: canonicalJson(blueprint),
  };
  return rendered(CONFIG_MAP, metadataOf(spec.names.pod(node), spec.names.labels(node)), { data });
}

export function renderClaims({ spec, ledger }: View, node: LedgerNode, pool: Pool): Rendered[] {
  const copy = { metadata: { annotations: { [LEDGER_ANNOTATION]: canonicalJson(ledger) } } };
  return pool.volumes
    .filter(({ isPersistent }) => isPersistent)
    .map(({ name, storage }) => {
      const metadata = metadataOf(
        spec.names.claim(node, name),
        spec.names.labels(node),
        pool.template.persistentVolumeClaim,
        copy,
      );
      return rendered(CLAIM, storage.deleteClaim ? metadata : { ...metadata, ownerReferences: [] }, {
        spec: {
          accessModes: ['ReadWriteOnce'],
          resources: { requests: { storage: storage.size } },
          storageClassName: storage.class,
          volumeAttributesClassName: storage.volumeAttributesClass,
          selector: storage.selector && { matchLabels: storage.selector },
        },
      });
    });
}
