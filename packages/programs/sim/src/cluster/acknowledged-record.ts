/** A record that the cluster has acknowledged, so that its producer may rely on it. */
import type { SentRecord } from '../clients/idempotent-producer.ts';

export interface AcknowledgedRecord extends SentRecord {
  readonly offset: number;
  /** The time of the first attempt to send the record. */
  readonly sentMs: number;
}
