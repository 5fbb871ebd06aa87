/** Finds the connector settings that are accepted for compatibility with the JVM, but have no effect. */
import { nearest } from '@skarab/base';
import type { Properties } from '@skarab/connector';
import { isClientProperty } from './client-properties.ts';
import { CONVERTER_ROLES } from './connector-config.ts';

const FILTER = /(black|white)list$|(^|\.)(exclude|include)d?([._]lists?)?$/i;
/**
 * Matches settings that are not meant for the connector plugin. They configure the connector's transforms, converters
 * or clients, or they are read by the worker.
 */
const NON_CONNECTOR_SETTING =
  /^(transforms|predicates|topic\.creation|(key|value|header)\.converter)\.|(^|\.)(producer|consumer|admin|cluster)\./;
const OVERRIDE = /^(?:producer|consumer|admin)\.override\./;

/** Returns a warning for each setting that has no effect. `worker` holds the worker's properties. */
export function ignoredSettings(config: Properties, worker: Properties): string[] {
  return Object.entries(config).flatMap(([name, value]) => {
    const reason = reasonIgnored(name, config);
    return reason === undefined || worker[name] === value ? [] : `${name} has no effect, because ${reason}`;
  });
}

/**
 * Returns an error message for each undeclared setting that looks like an include or exclude filter. Ignoring such a
 * setting would copy columns, fields or topics that the user meant to exclude.
 */
export function ignoredFilters(given: Properties, declared: readonly string[]): [name: string, message: string][] {
  const filters = declared.filter((name) => FILTER.test(name));
  return Object.entries(given).flatMap(([name, value]) => {
    if (declared.includes(name) || value.trim() === '' || NON_CONNECTOR_SETTING.test(name)) return [];
    if (!FILTER.test(name) && nearest(name, filters, 2) === undefined) return [];
    const advice = filters.length === 0 ? 'Remove it' : `Use one of ${filters.join(', ')}`;
    return [[name, `${name} would have no effect, so data that it is meant to filter out would be copied. ${advice}.`]];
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
