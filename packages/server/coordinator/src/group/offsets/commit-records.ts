/**
 * The records of one OffsetCommit or TxnOffsetCommit.
 */
import type { Uuid } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import type { CommitOrigin, Group } from '../group.ts';
import { type OffsetCommitRecord, offsetCommitRecord } from '../records/group-record.ts';
import type { OffsetAndMetadata } from './offset-and-metadata.ts';

export class CommitRecords {
  readonly #group: Group;
  readonly #origin: CommitOrigin;
  readonly #maxMetadataLength: number;
  readonly records: OffsetCommitRecord[] = [];
  /** The first error that rejects the whole commit, or NONE. */
  rejection: ErrorCode = ErrorCode.NONE;

  constructor(group: Group, origin: CommitOrigin, maxMetadataLength: number) {
    this.#group = group;
    this.#origin = origin;
    this.#maxMetadataLength = maxMetadataLength;
  }

  /** Adds the record of one partition; returns the partition's error code. */
  add(topic: string, topicId: Uuid, partition: number, offset: OffsetAndMetadata): ErrorCode {
    if (offset.metadata.length > this.#maxMetadataLength) return ErrorCode.OFFSET_METADATA_TOO_LARGE;
    if (this.rejection === ErrorCode.NONE)
      this.rejection = this.#group.validatePartitionCommit(this.#origin, topicId, partition, topic);
    this.records.push(offsetCommitRecord(this.#group.groupId, topic, partition, offset));
    return ErrorCode.NONE;
  }
}
