/** The services that `skarab dev` runs beside the node. Most runs have none, so they are loaded on demand. */

import { type Logger, systemClock, TransportError } from '@skarab/base';
import type { Service } from '@skarab/service';
import { type LoadableService, startService } from '@skarab/service/start';
import { startOnFirstConnection } from './lazy-start.ts';

/** A service to run, with its preferred port. */
export interface WantedService {
  readonly definition: LoadableService;
  readonly port: number;
  /** The service properties that come from the options of `skarab dev`. */
  readonly properties?: Readonly<Record<string, string>>;
}

export interface DevService {
  readonly definition: LoadableService;
  readonly service: Pick<Service, 'url' | 'close'>;
}

/**
 * Starts the services in order. A service that depends on earlier services is given their URLs. If one service fails to
 * start, the others are closed.
 */
export async function startDevServices(
  wanted: readonly WantedService[],
  bootstrapServers: string,
  logger: Logger,
): Promise<readonly DevService[]> {
  const running: DevService[] = [];
  const urls = new Map<string, string>();

  try {
    for (const { definition, port, properties } of wanted) {
      const start = async (port: number): Promise<Service> => {
        const ignored = (await definition.load()).serviceCode.catalogue.ignoredIn(urls);
        const used = [...urls].filter(([name]) => !ignored.includes(name));
        const overrides = new Map([...Object.entries({ ...definition.devProperties, ...properties }), ...used]);
        return startService(definition, { bootstrapServers, overrides, clock: systemClock, logger, port });
      };

      const open = definition.isAlwaysInDev
        ? (port: number) => startOnFirstConnection(port, () => start(0), logger)
        : start;
      const service = await open(port).catch((error: unknown) => {
        if (!(error instanceof TransportError) || error.code !== 'LISTEN') throw error;
        return open(0);
      });
      running.push({ definition, service });
      if (definition.urlProperty !== undefined) urls.set(definition.urlProperty, service.url);
    }

    return running;
  } catch (error) {
    await closeDevServices(running);
    throw error;
  }
}

export async function closeDevServices(running: readonly DevService[]): Promise<void> {
  for (const { service } of running.toReversed()) await service.close();
}
