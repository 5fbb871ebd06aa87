/** The rebalancer as a service: it wires the monitor and the REST API to one `Rebalancer`. */
import { Kafka } from '@skarab/client';
import { type OptionsOf, readSettings, resolveSettings } from '@skarab/config/settings';
import {
  PropertyCatalogue,
  Service,
  type ServiceCode,
  type ServiceContext,
  type ServiceLogic,
  type ServiceOptions,
} from '@skarab/service';
import { anomalySettings } from '../core/anomaly-settings.ts';
import { rebalancerService } from '../definition.ts';
import { readCapacityFile } from '../host/capacity-file.ts';
import { capacitySettings } from '../host/capacity-settings.ts';
import { CLIENT_PREFIX, clientProperties } from '../host/client-properties.ts';
import { engineSettings, Rebalancer } from '../host/rebalancer.ts';
import { renderError } from '../rest/responses.ts';
import { restRoutes } from '../rest/routes.ts';
import { registerMetrics } from './metrics.ts';
import { Monitor } from './monitor.ts';
import { rebalancerSettings } from './rebalancer-settings.ts';

const allSettings = { ...engineSettings, ...capacitySettings, ...anomalySettings, ...rebalancerSettings };

interface RebalancerServerOptions extends ServiceOptions {
  readonly settings?: OptionsOf<typeof allSettings> | undefined;
}

/**
 * Watches a cluster, and serves the REST API of Cruise Control. It is ready once it has read the cluster.
 *
 * @example
 * await using service = await RebalancerServer.start({ kafka: new Kafka({ bootstrapServers: 'localhost:9092' }) });
 * await fetch(`${service.url}/kafkacruisecontrol/proposals`);
 */
export class RebalancerServer extends Service {
  /**
   * @throws ConfigError
   * @throws TransportError LISTEN.
   */
  static start(options: RebalancerServerOptions): Promise<RebalancerServer> {
    return new RebalancerServer(rebalancerService, options, ['settings'], (context) =>
      createServiceLogic(options, context),
    ).open();
  }
}

function createServiceLogic(
  { kafka, settings: given = {} }: RebalancerServerOptions,
  context: ServiceContext,
): ServiceLogic {
  const settings = resolveSettings(allSettings, given);
  const rebalancer = new Rebalancer({
    ...context,
    kafka,
    settings,
    capacities: readCapacityFile(settings.capacityFile),
  });
  const monitor = new Monitor(rebalancer, settings, context);
  registerMetrics(context, rebalancer, monitor);
  return {
    api: { routes: restRoutes({ rebalancer, monitor, settings, context }), renderError },
    open: async () => monitor.start(),
    reasonNotReady: () => monitor.reasonNotReady,
    close: () => monitor.close(),
  };
}

const catalogue = new PropertyCatalogue({
  variablePrefix: 'REBALANCER_',
  tables: [allSettings],
  isPassedOn: (name) => name.startsWith(CLIENT_PREFIX),
});

/** Tells `skarab` how to start this service from its properties. */
export const serviceCode: ServiceCode<RebalancerServerOptions> = {
  catalogue,
  optionsOf: (properties, environment) => ({
    ...catalogue.commonOptions(properties, environment),
    settings: readSettings(allSettings, properties),
    kafka: Kafka.fromProperties(clientProperties(properties), environment.clients),
  }),
  start: (options) => RebalancerServer.start(options),
};
