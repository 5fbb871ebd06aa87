/** Finds the connector settings that are accepted for compatibility with the JVM, but have no effect. */
import { nearest } from '@skarab/base';
import type { Properties } from '@skarab/connector';
import { isClientProperty } from './client-properties.ts';
import { aliasesIn, CONVERTER_ROLES } from './connector-config.ts';

const FILTER = /(black|white)list$|(^|\.)(exclude|include)d?([._]lists?)?$/i;
/** The other settings that keep data out of a copy. Their defaults copy more. */
const RESTRICTION = /^(transforms|publication\.name|skipped\.operations)$/;
/** The prefixes of the settings that mask a column. The rest of such a name holds arguments. */
const MASKS = ['column.mask', 'column.truncate'];
/**
 * Matches settings that are not meant for the connector plugin. They configure the connector's transforms, converters
 * or clients, or they are read by the worker.
 */
const NON_CONNECTOR_SETTING =
  /^(transforms|predicates|topic\.creation|(key|value|header)\.converter)\.|(^|\.)(producer|consumer|admin|cluster)\.|\.reselect\.columns\.(in|ex)clude\.list$/;
const OVERRIDE = /^(?:producer|consumer|admin)\.override\./;

/** Returns a warning for each setting that has no effect. `worker` holds the worker's properties. */
export function ignoredSettings(config: Properties, worker: Properties): string[] {
  return Object.entries(config).flatMap(([name, value]) => {
    const reason = reasonIgnored(name, config);
    return reason === undefined || worker[name] === value ? [] : `${name} has no effect, because ${reason}`;
  });
}

/** Returns a warning for each undeclared setting whose name is close to that of a declared one. */
export function misspelledSettings(given: Properties, declared: readonly string[]): string[] {
  return Object.keys(given).flatMap((name) => {
    if (declared.includes(name) || NON_CONNECTOR_SETTING.test(name)) return [];
    const meant = nearest(name, declared, name.length < 8 ? 1 : 2);
    return meant === undefined ? [] : `${name} has no effect. Did you mean ${meant}?`;
  });
}

/**
 * Returns an error message for each undeclared setting that looks like a filter or a mask. Ignoring such a setting
 * would copy columns, fields or topics that the user meant to exclude.
 */
export function ignoredFilters(given: Properties, declared: readonly string[]): [name: string, message: string][] {
  const filters = declared.filter((name) => FILTER.test(name));
  const restrictions = [...filters, ...declared.filter((name) => RESTRICTION.test(name))];
  const masks = declared.includes('column.exclude.list') ? MASKS : [];

  return Object.entries(given).flatMap(([name, value]) => {
    if (declared.includes(name) || value.trim() === '' || NON_CONNECTOR_SETTING.test(name)) return [];
    const prefix = name.split('.', 2).join('.');
    const mask = masks.includes(prefix) ? undefined : nearest(prefix.toLowerCase(), masks, 2);
    const meant = mask === undefined ? nearest(name, restrictions, 2) : `${mask}.*`;
    if (!FILTER.test(name) && meant === undefined) return [];
    const choice = filters.length === 0 ? 'Remove it.' : `Use one of ${filters.join(', ')}.`;
    const advice = meant === undefined ? choice : `Did you mean ${meant}?`;
    // Leave out the salt that the name of a mask may contain.
    const shown = name.replace(/\.salt\..*/s, '.salt');
    return [[name, `${shown} would have no effect, so data that it is meant to filter out would be copied. ${advice}`]];
  });
}

function reasonIgnored(name: string, config: Properties): string | undefined {
  const converter = CONVERTER_ROLES.map((role) => `${role}.converter`).find((one) => name.startsWith(`${one}.`));
  if (converter !== undefined)
    return converter in config ? undefined : `the connector does not set ${converter} itself`;
  const alias = /^transforms\.(.+)\.type$/.exec(name)?.[1];
  const listed = aliasesIn('transforms', config);
  if (alias !== undefined && !listed.some((one) => name.startsWith(`transforms.${one}.`)))
    return `transforms does not list ${alias}`;
  if (!OVERRIDE.test(name)) return undefined;
  if (name.endsWith('.interceptor.classes')) return 'Java classes cannot be loaded';
  return isClientProperty(name.replace(OVERRIDE, '')) ? undefined : "Kafka's clients have no such property";
}
