/** The plugins, clock, logger and Kafka access that all jobs in one thread share. */
import type { Clock, Logger, Random } from '@skarab/base';
import { Kafka } from '@skarab/client';
import type { Properties } from '@skarab/connector';
import type { ServiceEnvironment } from '@skarab/service';
import { knownToClients } from '../core/client-properties.ts';
import type { PluginCatalogue } from '../core/plugin-catalogue.ts';

export interface WorkerContext {
  readonly plugins: PluginCatalogue;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The cluster for clients whose properties have no `bootstrap.servers`. */
  readonly kafka: Kafka | undefined;
  readonly clients: ServiceEnvironment['clients'];
}

/**
 * Creates a `Kafka` from client properties. Without `bootstrap.servers`, it uses the worker's cluster.
 *
 * @throws ConfigError
 */
export function createKafka({ kafka, clients, logger }: WorkerContext, properties: Properties): Kafka {
  const known = knownToClients(properties);
  if (kafka !== undefined && known['bootstrap.servers'] === undefined) return kafka.withSettings(known);
  return Kafka.fromProperties(known, { ...clients, logger });
}
