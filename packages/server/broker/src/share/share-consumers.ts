/**
 * Holds the share sessions and share partitions that the ShareFetch and ShareAcknowledge handlers use.
 *
 * When a session ends, the records that its member has acquired are released.
 */
import { ErrorCode } from '@skarab/protocol';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { Purgatory } from '../replica/purgatory.ts';
import type { SharePartitionManager } from './share-partition-manager.ts';
import type { ShareSession } from './share-session.ts';
import { ShareSessionCache } from './share-session-cache.ts';
import type { TopicIdPartition } from './topic-id-partition.ts';

interface ShareConsumersOptions {
  readonly partitions: SharePartitionManager;
  readonly metadata: MetadataCache;
  readonly purgatory: Purgatory;
  /** `group.share.max.share.sessions` */
  readonly maxSessions: number;
  /** `fetch.max.bytes` */
  readonly maxBytes: () => number;
  /** Whether share groups are enabled in the cluster (`share.version`). */
  readonly isEnabled: () => boolean;
}

const MAX_MEMBER_ID_LENGTH = 36;

export class ShareConsumers {
  readonly partitions: SharePartitionManager;
  readonly sessions: ShareSessionCache;
  readonly metadata: MetadataCache;
  readonly purgatory: Purgatory;
  readonly #options: ShareConsumersOptions;

  constructor(options: ShareConsumersOptions) {
    this.#options = options;
    this.partitions = options.partitions;
    this.metadata = options.metadata;
    this.purgatory = options.purgatory;
    this.sessions = new ShareSessionCache(options.maxSessions, {
      onMemberGone: (session) => this.#release(session),
      onGroupEmpty: (groupId) => this.partitions.onGroupEmpty(groupId),
    });
  }

  /** Whether share groups are enabled in the cluster. */
  get isEnabled(): boolean {
    return this.#options.isEnabled();
  }

  get maxBytes(): number {
    return this.#options.maxBytes();
  }

  /**
   * Validates the group ID and member ID of a request, and authorizes the group. Returns NONE, or the error code for
   * the whole request.
   */
  checkMember(groupId: string | null, memberId: string | null, mayRead: (groupId: string) => boolean): ErrorCode {
    if (!this.isEnabled) return ErrorCode.UNSUPPORTED_VERSION;
    if (groupId === null) return ErrorCode.INVALID_REQUEST;
    if (!mayRead(groupId)) return ErrorCode.GROUP_AUTHORIZATION_FAILED;
    const isMemberId = memberId !== null && memberId !== '' && memberId.length <= MAX_MEMBER_ID_LENGTH;
    return isMemberId ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST;
  }

  /** Returns the partition, with its topic name if the topic ID is known. */
  topicIdPartition(topicId: string, partition: number): TopicIdPartition {
    return { topicId, topic: this.metadata.topicById(topicId)?.name ?? null, partition };
  }

  exists({ topicId, partition }: TopicIdPartition): boolean {
    return this.metadata.topicById(topicId)?.partitions[partition] !== undefined;
  }

  /** Ends a session at the request of its member, and releases the member's records. */
  endSession(session: ShareSession): void {
    if (this.sessions.remove(session)) this.#release(session);
  }

  #release({ groupId, memberId, partitions }: ShareSession): void {
    for (const at of partitions) void this.partitions.release(groupId, memberId, at);
  }

  /** Called when share groups are enabled or disabled in the cluster. */
  onFeatureChanged(isEnabled: boolean): void {
    if (isEnabled) return;
    this.sessions.clear();
    this.partitions.removeAll();
  }
}
