/** Checks a KafkaNodePool. */
import { InvalidResourceError } from '../../conditions.ts';
import { annotationOf } from '../../objects.ts';
import { parseQuantity } from '../../quantity.ts';
import { checkMounts } from '../../templates.ts';
import type { VolumeState } from '../cluster-state.ts';
import type { KafkaSection, NodeTemplate, PoolResource, Role, Storage } from '../resources.ts';

export interface Volume extends VolumeState {
  readonly storage: Storage;
}

export interface Pool {
  readonly name: string;
  readonly resource: PoolResource;
  readonly replicas: number;
  readonly roles: readonly Role[];
  readonly volumes: readonly Volume[];
  readonly metadataVolume: string;
  /** As in Strimzi, each top-level field of the pool's template replaces the same field of the Kafka's template. */
  readonly template: NodeTemplate;
  /** The node IDs from the annotations `strimzi.io/next-node-ids` and `strimzi.io/remove-node-ids`. */
  readonly nextIds: readonly number[];
  readonly removeIds: readonly number[];
}

const MAX_NODES = 1000;

/** @throws InvalidResourceError if the pool is invalid. */
export function buildPool(resource: PoolResource, kafka: KafkaSection): Pool {
  const { name } = resource.metadata;
  const invalid = (problem: string) => new InvalidResourceError(`The pool ${name} ${problem}.`);
  if (resource.spec === undefined || resource.spec.roles.length === 0)
    throw invalid('needs a spec with at least one role');

  const { replicas, roles, storage } = resource.spec;
  if (replicas > MAX_NODES) throw invalid(`can have at most ${MAX_NODES} nodes`);

  const parts = storage.type === 'jbod' ? (storage.volumes ?? []).toSorted((a, b) => a.id! - b.id!) : [storage];
  const volumes = parts.map((part) => ({
    name: storage.type === 'jbod' ? `data-${part.id}` : 'data',
    isPersistent: part.type === 'persistent-claim',
    storage: part,
  }));
  if (volumes.length === 0) throw invalid('needs a volume');
  if (storage.type === 'jbod' && new Set(parts.flatMap(({ id }) => id ?? [])).size < parts.length)
    throw invalid('needs an id of its own for each volume');
  if (volumes.some((volume) => volume.isPersistent && !(parseQuantity(volume.storage.size) > 0)))
    throw invalid('needs a size for each PVC, such as 100Gi');

  const marked = volumes.filter((volume) => volume.storage.kraftMetadata !== undefined);
  if (marked.length > 1) throw invalid('can have kraftMetadata on one volume only');

  const template = { ...kafka.template, ...resource.spec.template };
  checkMounts(template.kafkaContainer);
  const variable = template.kafkaContainer?.env?.find((one) => /^(KAFKA_(?!.*OPTS$)|CLUSTER_ID$)/.test(one.name));
  if (variable !== undefined)
    throw invalid(
      `cannot have the variable ${variable.name}, which would override the configuration. Use spec.kafka.config`,
    );

  return {
    name,
    resource,
    replicas,
    roles: [...new Set(roles)].sort(),
    volumes,
    metadataVolume: (marked[0] ?? volumes[0]!).name,
    template,
    nextIds: idsIn(resource, 'strimzi.io/next-node-ids'),
    removeIds: idsIn(resource, 'strimzi.io/remove-node-ids'),
  };
}

/** Parses an annotation with a list of node IDs and ranges, such as `[3, 10-12]`. */
function idsIn(resource: PoolResource, annotation: string): number[] {
  const text = annotationOf(resource, annotation)?.replaceAll(' ', '') ?? '[]';
  if (!/^\[(\d{1,9}(-\d{1,9})?(,|(?=\])))*\]$/.test(text))
    throw new InvalidResourceError(
      `The annotation ${annotation} of the pool ${resource.metadata.name} must be a list such as [3, 10-12].`,
    );
  return [...text.matchAll(/(\d+)(?:-(\d+))?/g)].flatMap(([, first, last = first]) =>
    Array.from({ length: Math.min(Number(last) - Number(first) + 1, MAX_NODES) }, (_, i) => Number(first) + i),
  );
}
