/** A record that a producer may rely on. */
import type { SentRecord } from '../clients/idempotent-producer.ts';

export interface AcknowledgedRecord extends SentRecord {
  readonly offset: number;
  /** Time of the first attempt. */
  readonly sentMs: number;
}
