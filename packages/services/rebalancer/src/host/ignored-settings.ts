/**
 * Rejects settings that look like restrictions but have no effect. The service does this check itself; this function is
 * for programs that use the rebalancer as a library.
 */
import { PropertyCatalogue } from '@skarab/service';
import { engineSettings } from './rebalancer.ts';

/**
 * The properties that are exempt from the check. A library has no web server, gets its Kafka client from the caller,
 * and never estimates capacity.
 */
const EXEMPT_PROPERTIES = /^(client|webserver)\.|\.capacity\.estimation$/;

/** @throws ConfigError if a property is meant to limit what the rebalancer does, but has no effect. */
export function checkIgnoredSettings(properties: ReadonlyMap<string, string>): void {
  const isPassedOn = (name: string): boolean => EXEMPT_PROPERTIES.test(name);
  const catalogue = new PropertyCatalogue({ variablePrefix: 'REBALANCER_', tables: [engineSettings], isPassedOn });
  for (const name of catalogue.ignoredIn(properties)) catalogue.checkIgnored(name, properties.get(name)!);
}
