/**
 * The result of deciding on a change: the records to append, in order, and the response to send afterwards. If there
 * are no records, nothing changes.
 */
import type { RegistryRecord } from './registry-record.ts';

export interface RegistryDecision {
  readonly records: readonly RegistryRecord[];
  readonly result: unknown;
}
