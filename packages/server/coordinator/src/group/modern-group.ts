/**
 * The base class of consumer, share and streams groups. It holds the members, and tracks when the group's topics must
 * be checked for changes.
 *
 * Source: org.apache.kafka.coordinator.group.modern.ModernGroup.
 */
import { ErrorCode, type ListedGroup, newListedGroup } from '@skarab/protocol';
import type { Timeline } from '../runtime/timeline.ts';
import { TimelineMap } from '../runtime/timeline-map.ts';

/** A group with members of type `M`. */
export abstract class ModernGroup<M> {
  abstract readonly type: 'consumer' | 'share' | 'streams';
  /** The name of the group's state, according to the committed records. */
  abstract readonly stateName: string;
  abstract readonly groupEpoch: number;
  readonly groupId: string;
  readonly members: TimelineMap<string, M>;
  /** The group epoch at the last check of the topics, or null if a new check was requested. It is not persisted. */
  #metadataEpoch: number | null = null;

  constructor(groupId: string, timeline: Timeline) {
    this.groupId = groupId;
    this.members = new TimelineMap(timeline);
  }

  /** Returns the topics that the group watches for metadata changes. */
  abstract watchedTopics(): Iterable<string>;

  get isEmpty(): boolean {
    return this.members.size === 0;
  }

  /**
   * Call this after the group's topics have been checked for changes. `groupEpoch` is the group's epoch after the
   * check.
   */
  onMetadataRefreshed(groupEpoch: number): void {
    this.#metadataEpoch = groupEpoch;
  }

  requestMetadataRefresh(): void {
    this.#metadataEpoch = null;
  }

  /**
   * True if the group's topics must be checked for changes. There are two reasons for a check:
   * - A check was requested.
   * - The last check produced a group epoch, and that epoch has since been reverted.
   */
  get needsMetadataRefresh(): boolean {
    return this.#metadataEpoch === null || this.groupEpoch < this.#metadataEpoch;
  }

  asListedGroup(): ListedGroup {
    const { groupId, type, stateName } = this;
    return newListedGroup({ groupId, protocolType: type, groupState: stateName, groupType: type });
  }

  validateDeleteGroup(): ErrorCode {
    return this.isEmpty ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
  }
}
