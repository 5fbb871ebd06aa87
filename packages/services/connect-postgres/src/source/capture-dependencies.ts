/** The objects of a source task that exist before its `TableMonitor`. */
import type { SourceTaskContext } from '@skarab/connector';
import type { CaptureConfig } from '../core/capture.ts';
import type { RecordFactory } from '../core/record-factory.ts';
import type { sourceSettings } from '../core/settings.ts';
import type { SnapshotQueue } from '../core/snapshot-queue.ts';
import type { TableWatch } from '../core/table-watch.ts';
import type { Catalog } from './catalog.ts';

export interface CaptureDependencies {
  readonly context: SourceTaskContext<typeof sourceSettings>;
  readonly capture: CaptureConfig;
  readonly catalog: Catalog;
  readonly records: RecordFactory;
  readonly watch: TableWatch;
  readonly queue: SnapshotQueue;
  /** The maximum number of changes or rows in a batch. */
  readonly batchLength: number;
  /** Aborts when the task stops or closes. The abort closes all connections except the streaming connection. */
  readonly signal: AbortSignal;
}
