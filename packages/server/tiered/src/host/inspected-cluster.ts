/**
 * The interface through which `skarab verify-storage` and `skarab rebuild-tiered` read the state of a running cluster,
 * to compare it with the object store.
 */
import { KafkaError, type Uuid } from '@skarab/base';
import { decodeSegmentEvent } from '../core/metadata-records.ts';
import { MetadataState } from '../core/metadata-state.ts';
import { SegmentState } from '../core/remote-segment.ts';

export interface InspectedTopic {
  readonly name: string;
  readonly topicId: Uuid;
}

export interface LogOffsets {
  readonly startOffset: number;
  readonly localStartOffset: number;
  readonly endOffset: number;
}

export interface InspectedCluster {
  /**
   * Passes the value of each new record of the metadata topic to `apply`, continuing where the previous call ended.
   * Resolves with 'shortened' if records were deleted from the topic before they were read.
   */
  readMetadata(apply: (value: Uint8Array) => void): Promise<'whole' | 'shortened'>;
  topics(): Promise<readonly InspectedTopic[]>;
  isTiered(topic: string): Promise<boolean>;
  /** Returns the offsets of each partition of a topic; 'unknown' if any partition does not respond. */
  offsets(topic: string): Promise<readonly LogOffsets[] | 'unknown'>;
}

/** Everything that the metadata topic has recorded, including segments that have been deleted. */
export class MetadataHistory {
  readonly state = new MetadataState();
  readonly topicIds = new Set<Uuid>();
  /** The IDs of the segments whose deletion has begun or finished. */
  readonly deleted = new Set<Uuid>();
  extent: 'unknown' | 'whole' | 'shortened' = 'unknown';
  readonly #cluster: InspectedCluster;

  constructor(cluster: InspectedCluster) {
    this.#cluster = cluster;
  }

  /** Reads the records that were appended since the last call. */
  async update(): Promise<void> {
    this.extent = await this.#cluster.readMetadata((value) => {
      try {
        const event = decodeSegmentEvent(value);
        if (event === undefined) return;
        this.state.applyEvent(event);
        this.topicIds.add(event.topicId);
        if (event.state >= SegmentState.DELETE_STARTED) this.deleted.add(event.id);
      } catch (error) {
        // Skip a record that cannot be decoded. Brokers skip it too.
        if (!(error instanceof KafkaError)) throw error;
      }
    });
  }
}
