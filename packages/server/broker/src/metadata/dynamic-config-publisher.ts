/**
 * Applies the dynamic configurations in committed metadata to a node.
 *
 * Only nodes without the broker role install this publisher. On brokers, `BrokerMetadataPublisher` applies the
 * configurations.
 * Source: kafka.server.metadata.DynamicConfigPublisher.
 */
import type { Logger } from '@skarab/base';
import { ConfigResourceType, type DynamicBrokerConfig } from '@skarab/config';
import type { MetadataDelta, MetadataImage, MetadataPublisher } from '@skarab/metadata';

export class DynamicConfigPublisher implements MetadataPublisher {
  readonly name = 'DynamicConfigPublisher';
  readonly #config: DynamicBrokerConfig;
  readonly #logger: Logger;

  constructor(config: DynamicBrokerConfig, logger: Logger) {
    this.#config = config;
    this.#logger = logger;
  }

  onMetadataUpdate({ configs }: MetadataDelta, image: MetadataImage): void {
    for (const { resource } of configs?.changedResources ?? []) {
      if (resource.type === ConfigResourceType.BROKER)
        applyBrokerConfigs(this.#config, image, resource.name, this.#logger);
    }
  }
}

/**
 * Applies the dynamic configuration of the BROKER resource `name`. An empty name means the cluster-wide defaults. The
 * resources of other nodes are ignored.
 */
export function applyBrokerConfigs(
  config: DynamicBrokerConfig,
  image: MetadataImage,
  name: string,
  logger: Logger,
): void {
  if (name !== '' && name !== String(config.current.nodeId)) return;
  const values = image.configs.get(ConfigResourceType.BROKER, name);
  const { warnings } = name === '' ? config.updateCluster(values) : config.updateBroker(values);
  for (const warning of warnings) logger.warn({ warning }, 'dynamic configuration');
}
