import type { UnreadPartition } from './records.ts';

/**
 * The body of `POST C/topics/TOPIC/redrive`, which sends the records of a DLQ back, except those that were sent back
 * before. `GET` on that path is the preview, and takes `to` and `records`, with commas, in its query. Both responses
 * are NDJSON. Each line has a `RedriveProgress` or a `failure`.
 */
export interface RedriveRequest {
  /** The topic for all records. Default: the topic that each record's headers name. */
  readonly to?: string | undefined;
  /** How many records each topic may get at most. It is required without `to`. */
  readonly targets?: readonly RedriveTarget[] | undefined;
  /** Selects single records, as `PARTITION-OFFSET`. */
  readonly records?: readonly string[] | undefined;
  /** Selects records by the `groups` of the preview. */
  readonly groups?: readonly (Omit<LetterGroup, 'count'> & { readonly isSelected: boolean })[] | undefined;
  /** The `until` of the preview. It leaves out the records that have arrived since. */
  readonly until?: string | undefined;
}

export interface RedriveProgress {
  readonly type: 'progress' | 'end';
  /** The number of records whose transactions have been committed. */
  readonly sent: number;
  readonly scanned: number;
  readonly total: number;
  /** The number of selected records that an earlier redrive has sent. */
  readonly sentBefore: number;
  /** The records that a preview would send, or that a run has sent, by their target. */
  readonly targets: readonly RedriveTarget[];
  /** The same records by their target and the reason of their failure, largest group first. */
  readonly groups: readonly LetterGroup[];
  /** How many of these records name no partition of their target, so that their key chooses one. */
  readonly withoutPartition: number;
  /** The first of the `rejectedCount` records that cannot be sent. A later redrive tries them again. */
  readonly rejected: readonly RejectedLetter[];
  readonly rejectedCount: number;
  readonly until: string;
  readonly unread: readonly UnreadPartition[];
  /** The number of offsets of the DLQ that an open transaction hides. */
  readonly withheld: number;
}

export interface RedriveTarget {
  readonly topic: string;
  readonly count: number;
}

export interface LetterGroup extends RedriveTarget {
  /** Empty if the headers give no reason. Null stands for all reasons that have no group of their own. */
  readonly reason: string | null;
}

export interface RejectedLetter {
  readonly partition: number;
  readonly offset: number;
  readonly reason: string;
}
