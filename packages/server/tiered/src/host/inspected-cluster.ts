/** A running cluster as the commands that compare it with its store see it. */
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
   * Passes the values of the metadata topic's records to `apply`, from where its last call has ended up to the current end.
   * Resolves with 'shortened' if a record of the topic has been deleted unread.
   */
  readMetadata(apply: (value: Uint8Array) => void): Promise<'whole' | 'shortened'>;
  topics(): Promise<readonly InspectedTopic[]>;
  isTiered(topic: string): Promise<boolean>;
  /** Returns the offsets of each partition; 'unknown' if one of them does not respond. */
  offsets(topic: string): Promise<readonly LogOffsets[] | 'unknown'>;
}

/** All that the metadata topic has ever said, also about segments that are gone. */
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

  /** Reads the records that are new. */
  async update(): Promise<void> {
    this.extent = await this.#cluster.readMetadata((value) => {
      try {
        const event = decodeSegmentEvent(value);
        if (event === undefined) return;
        this.state.applyEvent(event);
        this.topicIds.add(event.topicId);
        if (event.state >= SegmentState.DELETE_STARTED) this.deleted.add(event.id);
      } catch (error) {
        // Brokers skip such a record too.
        if (!(error instanceof KafkaError)) throw error;
      }
    });
  }
}
