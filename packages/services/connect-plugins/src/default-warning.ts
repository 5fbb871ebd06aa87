/** The warning that a null has become a default, which changes data in a way that surprises users (KAFKA-8713). */
import type { Logger } from '@skarab/connector';
import type { OnDefault } from './core/json/json-writer.ts';

const MAX_WARNINGS = 100;
/** Each streamed record of Debezium leaves this field of `source` to its default on purpose. */
const MEANT_AS_DEFAULT = 'snapshot';

/** Returns a function that warns once for each field. `advice` says how to keep the nulls. */
export function defaultWarning(
  logger: Logger,
  advice = 'To keep nulls, set replace.null.with.default=false.',
): OnDefault {
  const warned = new Set<string | undefined>();
  return (field) => {
    if (field === MEANT_AS_DEFAULT || warned.has(field) || warned.size >= MAX_WARNINGS) return;
    warned.add(field);
    logger.warn({ field }, `A null was replaced with the default of its schema. ${advice}`);
  };
}
