/** Validates a Kafka and its KafkaNodePools, and combines them into one `ClusterSpec`. */
import { InvalidResourceError, type Notice } from '../../conditions.ts';
import { FieldValidator } from '../../field-support.ts';
import type { Installation } from '../../installation.ts';
import { isBroker, isController } from '../cluster-state.ts';
import { POOL_FIELDS } from '../field-support.ts';
import { type CaName, Names } from '../names.ts';
import type { CaSection, KafkaResource, KafkaSection, PoolResource } from '../resources.ts';
import { buildBrokerConfig, type Configuration } from './configuration.ts';
import { checkListeners } from './listeners.ts';
import { buildPool, type Pool } from './pools.ts';
import { parseRebalancerSettings } from './rebalancing.ts';
import { resolveMetadataLevel } from './versions.ts';

export interface CaPolicy {
  readonly isGenerated: boolean;
  /**
   * Whether the CA's Secrets have an owner reference, so that Kubernetes deletes them together with the Kafka resource.
   */
  readonly isOwned: boolean;
  readonly replacesKey: boolean;
  readonly validityMs: number;
  readonly renewalMs: number;
}

export interface ClusterSpec {
  readonly resource: KafkaResource;
  readonly kafka: KafkaSection;
  readonly names: Names;
  readonly installation: Installation;
  readonly image: string;
  readonly metadataLevel: number;
  readonly configuration: Configuration;
  /** The pools by name, sorted by name. */
  readonly pools: ReadonlyMap<string, Pool>;
  readonly certificateAuthorities: Readonly<Record<CaName, CaPolicy>>;
  /** The modes that `spec.cruiseControl.autoRebalance` enables: `add-brokers`, `remove-brokers`, or both. */
  readonly rebalances: readonly string[];
  readonly warnings: readonly Notice[];
}

export const DAY_MS = 86_400_000;
const poolValidator = new FieldValidator(POOL_FIELDS);

/** @throws InvalidResourceError if the Kafka or one of its pools is invalid. */
export function buildClusterSpec(
  resource: KafkaResource,
  poolResources: readonly PoolResource[],
  installation: Installation,
): ClusterSpec {
  if (resource.spec === undefined) throw new InvalidResourceError('The Kafka needs a spec.');
  const { kafka, cruiseControl } = resource.spec;
  const names = new Names(resource.metadata.namespace!, resource.metadata.name);
  const warnings: Notice[] = [];
  checkListeners(kafka.listeners);

  parseRebalancerSettings(resource, warnings);
  if (kafka.quotas?.type === 'strimzi')
    throw new InvalidResourceError("Strimzi's quotas plugin is not available. Use the type kafka.");
  if (
    kafka.rack !== undefined &&
    !(kafka.rack.type === 'environment-variable' ? kafka.rack.envVarName : kafka.rack.topologyKey)
  )
    throw new InvalidResourceError('The rack needs topologyKey, or envVarName if its type is environment-variable.');

  const isStrimziImage = /(^|\/)(strimzi\/kafka|amq-streams\/kafka[^:@]*)([:@]|$)/.test(kafka.image ?? '');
  if (isStrimziImage)
    warnings.push({
      reason: 'Image',
      message: `${kafka.image} is not a Skarab image, so the nodes run ${installation.image}.`,
    });

  const pools = poolResources
    .toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1))
    .map((pool) => {
      const validation = poolValidator.validate(pool);
      const inPool = (message: string): string => `In the pool ${pool.metadata.name}, ${message}`;
      if (validation.errors.length > 0)
        throw new InvalidResourceError(inPool(validation.errors.join(' ')), 'UnsupportedField');
      warnings.push(...validation.warnings.map(({ reason, message }) => ({ reason, message: inPool(message) })));
      return buildPool(pool, kafka);
    });
  checkPools(pools, names);

  return {
    resource,
    kafka,
    names,
    installation,
    image: isStrimziImage ? installation.image : (kafka.image ?? installation.image),
    metadataLevel: resolveMetadataLevel(kafka, warnings),
    configuration: buildBrokerConfig(kafka, names, warnings),
    pools: new Map(pools.map((pool) => [pool.name, pool])),
    certificateAuthorities: {
      cluster: buildCaPolicy(resource.spec.clusterCa),
      clients: buildCaPolicy(resource.spec.clientsCa),
    },
    rebalances: cruiseControl?.autoRebalance?.map(({ mode }) => mode) ?? [],
    warnings,
  };
}

function checkPools(pools: readonly Pool[], names: Names): void {
  for (const [role, hasRole] of [
    ['controller', isController],
    ['broker', isBroker],
  ] as const) {
    if (pools.some((pool) => pool.replicas > 0 && hasRole(pool))) continue;
    throw new InvalidResourceError(
      `The cluster needs a KafkaNodePool with the role ${role}, at least one replica, and the label strimzi.io/cluster: ${names.cluster}.`,
    );
  }
  const longest = [names.bootstrap, ...pools.map(({ name }) => names.pod({ id: 999, pool: name }))];
  const wrong = longest.find((name) => !/^[a-z][-a-z0-9]{0,62}$/.test(name));
  if (wrong !== undefined)
    throw new InvalidResourceError(
      `${wrong} is not a valid host name. Choose shorter names, without dots, that begin with a letter.`,
    );
}

/**
 * Applies the defaults to `clusterCa` or `clientsCa`.
 *
 * @throws InvalidResourceError unless `renewalDays` is less than `validityDays`.
 */
export function buildCaPolicy(section: CaSection = {}): CaPolicy {
  const { validityDays = 365, renewalDays = 30 } = section;
  if (renewalDays >= validityDays)
    throw new InvalidResourceError(
      `The renewalDays of a CA (${renewalDays}) must be fewer than its validityDays (${validityDays}).`,
    );
  return {
    isGenerated: section.generateCertificateAuthority ?? true,
    isOwned: section.generateSecretOwnerReference ?? true,
    replacesKey: section.certificateExpirationPolicy === 'replace-key',
    validityMs: validityDays * DAY_MS,
    renewalMs: renewalDays * DAY_MS,
  };
}
