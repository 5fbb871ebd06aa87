/**
 * Warns when a null is replaced with its field's default, because that changes data in a way that surprises users
 * (KAFKA-8713).
 */
import type { Logger } from '@skarab/connector';
import type { OnDefault } from './core/json/json-writer.ts';

const MAX_WARNINGS = 100;
/**
 * The field for which no warning is logged. Every streamed Debezium record deliberately relies on the default of
 * `source.snapshot`.
 */
const SILENT_FIELD = 'snapshot';

/** Returns a function that warns once for each field. `advice` says how to keep the nulls. */
export function defaultWarning(
  logger: Logger,
  advice = 'To keep nulls, set replace.null.with.default=false.',
): OnDefault {
  const warned = new Set<string | undefined>();
  return (field) => {
    if (field === SILENT_FIELD || warned.has(field) || warned.size >= MAX_WARNINGS) return;
    warned.add(field);
    logger.warn({ field }, `A null was replaced with the default of its schema. ${advice}`);
  };
}
