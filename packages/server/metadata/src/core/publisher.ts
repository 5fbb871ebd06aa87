/**
 * The interface of publishers, which receive metadata changes.
 *
 * Source: org.apache.kafka.image.publisher.MetadataPublisher.
 */
import type { LeaderAndEpoch } from '@skarab/raft';
import type { MetadataDelta } from './delta/metadata-delta.ts';
import type { MetadataImage } from './image/metadata-image.ts';

/** Says whether an update comes from the log or from a snapshot, and how large it is. */
export interface LoaderManifest {
  /**
   * `snapshot` if the update contains all metadata. That is the case for a publisher's first update, and after a
   * snapshot was loaded.
   */
  readonly kind: 'log' | 'snapshot';
  /** Size of the log records in the update; 0 for snapshots. */
  readonly sizeInBytes: number;
}

/**
 * Receives each committed metadata update once, in order. Publishers are called synchronously, in the order in which
 * they were installed. They must not throw.
 */
export interface MetadataPublisher {
  readonly name: string;
  /** Called when the metadata has changed. `delta.image` is the previous image, and `image` is the new one. */
  onMetadataUpdate?(delta: MetadataDelta, image: MetadataImage, manifest: LoaderManifest): void;
  onControllerChange?(leader: LeaderAndEpoch): void;
}
