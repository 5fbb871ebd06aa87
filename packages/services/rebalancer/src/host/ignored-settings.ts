/** Applies the services' check of restrictions where the rebalancer runs without its service. */
import { PropertyCatalogue } from '@skarab/service';
import { engineSettings } from './rebalancer.ts';

/** Without the service there is no web server to restrict, and no capacity is ever estimated. */
const OF_OTHERS = /^(client|webserver)\.|\.capacity\.estimation$/;

/** @throws ConfigError if a property is meant to limit what the rebalancer does, but has no effect. */
export function checkIgnoredSettings(properties: ReadonlyMap<string, string>): void {
  const isPassedOn = (name: string): boolean => OF_OTHERS.test(name);
  const catalogue = new PropertyCatalogue({ variablePrefix: 'REBALANCER_', tables: [engineSettings], isPassedOn });
  for (const name of catalogue.ignoredIn(properties)) catalogue.checkIgnored(name, properties.get(name)!);
}
