/** A record that the cluster has acknowledged, so that its producer may rely on it. */
import type { SentRecord } from '../clients/idempotent-producer.ts';

export interface AcknowledgedRecord extends SentRecord {
  readonly offset: number;
  /** Time of the first attempt. */
  readonly sentMs: number;
}
