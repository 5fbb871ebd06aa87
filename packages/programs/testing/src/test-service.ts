/** Starts a service beside a broker. Its code is loaded only by tests that use it. */

import { silentLogger, systemClock } from '@skarab/base';
import { backgroundTcpDialer } from '@skarab/connections';
import { schemaRegistryService } from '@skarab/schema-registry/definition';
import type { Service } from '@skarab/service';
import { type LoadableService, startService } from '@skarab/service/start';

export const SCHEMA_REGISTRY: LoadableService = {
  ...schemaRegistryService,
  load: () => import('@skarab/schema-registry'),
};

export function startTestService(
  definition: LoadableService,
  bootstrapServers: string,
  port: number,
): Promise<Service> {
  // Pass a copy of `systemClock`, because a client keeps the process alive if it is given the `systemClock` object
  // itself.
  const clock = { ...systemClock };
  const clients = { dialer: backgroundTcpDialer, clock };
  return startService(definition, {
    bootstrapServers,
    port,
    keepsProcessAlive: false,
    clients,
    clock,
    logger: silentLogger,
  });
}
