/** The objects that the components of one source task share. */
import type { CaptureDependencies } from './capture-dependencies.ts';
import type { TableMonitor } from './table-monitor.ts';

export interface TaskDependencies extends CaptureDependencies {
  readonly monitor: TableMonitor;
}
