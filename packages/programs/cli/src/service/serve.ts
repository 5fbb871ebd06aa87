/** Runs a service until a signal arrives or the service fails. */
import { type Logger, logSlowPaths } from '@skarab/base';
import type { ProgramContext } from '@skarab/command-line';
import type { Service } from '@skarab/service';
import { handleUncaughtErrors } from '../node/uncaught-errors.ts';
import { ServiceManager } from '../systemd/service-manager.ts';

/** A service without an HTTP server has no URL and no certificates. */
type Running = Pick<Service, 'failed' | 'close'> & Partial<Pick<Service, 'url' | 'reloadCertificates'>>;

/**
 * Resolves with the exit code.
 *
 * @throws the service's error if it cannot start, or if it fails later.
 */
export async function serve(
  title: string,
  start: () => Promise<Running>,
  { env, endRequested, onHangup }: ProgramContext,
  logger: Logger,
): Promise<number> {
  const manager = ServiceManager.of(env);
  using _slowPaths = logSlowPaths(logger);
  using faults = handleUncaughtErrors(logger, 'service');
  const fatal = faults.fatal.then((fault) => Promise.reject(fault));
  fatal.catch(() => {});

  let service: Running | undefined;
  onHangup(() => service?.reloadCertificates?.());
  service = await Promise.race([start(), endRequested.then(() => undefined)]);
  // A signal arrived during startup. Exiting the process also abandons the startup.
  if (service === undefined) return 0;

  const { url } = service;
  logger.info(url === undefined ? {} : { url }, `${title[0]!.toUpperCase()}${title.slice(1)} started`);
  manager?.ready(url === undefined ? 'Running' : `Serving clients at ${url}`);
  try {
    await Promise.race([endRequested, fatal, service.failed]);
    manager?.stopping();
    return 0;
  } finally {
    await service.close();
  }
}
