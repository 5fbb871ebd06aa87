/**
 * Reads the settings of Debezium's ReselectColumnsPostProcessor, which replaces the placeholders of unchanged TOAST
 * values by the current values.
 */
import { ConfigError, type Properties, withoutPrefix } from '@skarab/connector';
import { nameFilter } from './patterns.ts';

const RESELECTOR = 'io.debezium.processors.reselect.ReselectColumnsPostProcessor';

/**
 * Returns whether a column is always reselected. The argument is `schema.table:column`.
 *
 * @throws ConfigError for any other post processor.
 */
export function reselectRules(properties: Properties): (column: string) => boolean {
  const aliases = (properties['post.processors'] ?? '').split(',').flatMap((alias) => alias.trim() || []);
  const filters = aliases.flatMap((alias) => {
    // Debezium 3.1 has changed the prefix, and accepts both.
    const own = {
      ...withoutPrefix(properties, `${alias}.`),
      ...withoutPrefix(properties, `post.processors.${alias}.`),
    };
    if (own['type']?.trim() !== RESELECTOR)
      throw new ConfigError(
        'post.processors',
        alias,
        `Java classes cannot run here. post.processors.${alias}.type must be ${RESELECTOR}`,
      );
    if (own['reselect.unavailable.values']?.trim().toLowerCase() === 'false') return [];
    return nameFilter(own['reselect.columns.include.list'] ?? null, own['reselect.columns.exclude.list'] ?? null);
  });
  return (column) => filters.some((filter) => filter(column));
}
