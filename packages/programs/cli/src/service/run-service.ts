/** Runs a service until a signal arrives or it fails. */

import type { Logger } from '@skarab/base';
import type { ProgramContext } from '@skarab/command-line';
import { watchStrayFaults } from '../node/stray-faults.ts';
import { ServiceManager } from '../systemd/service-manager.ts';

export interface RunningService {
  /** The address for clients on this machine. */
  readonly url: string;
  /** Rejects when the service cannot continue. */
  readonly failed?: Promise<never>;
  close(): Promise<void>;
}

/** Resolves with the exit code. Errors: those of `starting` and `failed`. */
export async function runService(
  name: string,
  starting: Promise<RunningService>,
  { env, endRequested }: ProgramContext,
  logger: Logger,
): Promise<number> {
  const manager = ServiceManager.of(env);
  using faults = watchStrayFaults(logger);
  const fatal = faults.fatal.then((fault) => Promise.reject(fault));
  fatal.catch(() => {});
  const service = await Promise.race([starting, endRequested.then(() => undefined)]);
  // The process ends, and with it the start.
  if (service === undefined) return 0;
  logger.info({ url: service.url }, `${name} started`);
  manager?.ready(`Serving clients at ${service.url}`);
  try {
    await Promise.race([endRequested, fatal, ...(service.failed === undefined ? [] : [service.failed])]);
    manager?.stopping();
    return 0;
  } finally {
    await service.close();
  }
}
