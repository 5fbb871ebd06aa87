import type { SinkTaskContext } from '@skarab/connector';
import type { icebergSettings } from '../iceberg-settings.ts';

export type TaskContext = SinkTaskContext<typeof icebergSettings>;
