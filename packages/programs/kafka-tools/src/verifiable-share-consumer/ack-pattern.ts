/** `--ack-pattern`, which selects the outcome of each record by its offset. */
import type { ShareOutcome } from '@skarab/client';
import { UsageError } from '@skarab/command-line';

export type AckType = ShareOutcome | 'renew';

const TYPES: readonly string[] = ['accept', 'release', 'reject', 'renew'];

/**
 * Returns the cycle of types.
 *
 * @throws UsageError
 */
export function parseAckPattern(text: string, mode: string): AckType[] {
  if (text === '') return [];
  const types = text.split(',').map((type) => type.trim().toLowerCase());
  const unknown = types.find((type) => !TYPES.includes(type));
  if (unknown !== undefined)
    throw new UsageError(`argument --ack-pattern: invalid choice: '${unknown}' (choose from {${TYPES}})`);
  if (mode.toLowerCase() === 'auto')
    throw new UsageError("--ack-pattern requires --acknowledgement-mode to be 'sync' or 'async', not 'auto'");
  if (types.every((type) => type === 'renew'))
    throw new UsageError(
      "--ack-pattern must contain at least one non-RENEW type; a pattern of only 'renew' would re-deliver every record indefinitely without ever resolving it",
    );
  return types as AckType[];
}
