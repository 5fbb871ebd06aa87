/** Validates the offsets that a user sets through Connect's offsets API. Source: MirrorUtils. */
import { DataError, type SourceOffsetChange, stringifyJson } from '@skarab/connector';

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;

/**
 * Checks that each source partition has the keys `fields` and a valid offset. If `isZero` is set, the offset must be 0,
 * as it always is for the checkpoint and heartbeat connectors.
 *
 * @throws DataError
 */
export function checkOffsets(changes: readonly SourceOffsetChange[], fields: readonly string[], isZero: boolean): true {
  for (const { sourcePartition, sourceOffset } of changes) {
    // Allow deleting any offset without validation, so that one with a malformed key can be removed.
    if (sourceOffset === null) continue;
    for (const field of fields) {
      const value = sourcePartition?.[field];
      if (field === 'partition' ? isCount(value) : typeof value === 'string') continue;
      const type = field === 'partition' ? 'a non-negative integer' : 'a string';
      throw new DataError(`Source partition ${stringifyJson(sourcePartition)} needs ${type} for the '${field}' key`);
    }
    const { offset } = sourceOffset;
    if (isZero ? offset !== 0 : !isCount(offset) && offset !== -1) {
      const allowed = isZero ? '0' : 'the offset of the last record that counts as replicated';
      throw new DataError(`Source offset ${stringifyJson(sourceOffset)} needs ${allowed} for the 'offset' key`);
    }
  }
  return true;
}
