/** Finds the settings of a connector that are accepted, as on the JVM, but have no effect. */
import type { Properties } from '@skarab/connector';
import { isClientProperty } from './client-properties.ts';
import { CONVERTER_ROLES } from './connector-config.ts';

const OVERRIDE = /^(?:producer|consumer|admin)\.override\./;

/** Returns a sentence for each such setting. `worker` are the worker's properties. */
export function ignoredSettings(config: Properties, worker: Properties): string[] {
  return Object.entries(config).flatMap(([name, value]) => {
    const reason = reasonIgnored(name, config);
    return reason === undefined || worker[name] === value ? [] : `${name} has no effect, because ${reason}`;
  });
}

function reasonIgnored(name: string, config: Properties): string | undefined {
  const converter = CONVERTER_ROLES.map((role) => `${role}.converter`).find((one) => name.startsWith(`${one}.`));
  if (converter !== undefined)
    return converter in config ? undefined : `the connector does not set ${converter} itself`;
  if (!OVERRIDE.test(name)) return undefined;
  if (name.endsWith('.interceptor.classes')) return 'Java classes cannot be loaded';
  return isClientProperty(name.replace(OVERRIDE, '')) ? undefined : "Kafka's clients have no such property";
}
