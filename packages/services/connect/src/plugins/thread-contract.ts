/** What a worker and the thread of a plugin offer each other. */
import type { LogFields, Logger } from '@skarab/base';
import type { PluginDescription } from '../core/plugin-catalogue.ts';
import type { JobSpec, PluginHost, WorkerLink } from '../job/job-contract.ts';

export interface ThreadSide extends Omit<PluginHost, 'dispose'> {
  /** Loads a package, and describes its plugins. */
  describe(module: string, version: string): Promise<PluginDescription[]>;
  /** Loads the modules that a job needs. It precedes the calls of `PluginHost`. */
  load(spec: JobSpec, plugins: readonly PluginDescription[], modules: readonly string[]): Promise<void>;
}

export interface WorkerSide extends WorkerLink {
  log(level: Exclude<keyof Logger, 'child'>, context: LogFields, fields: LogFields, message: string): void;
}
