/** The calls that the worker and a plugin thread can make to each other. */

import { type LogFields, type Logger, messageOf, stackOf } from '@skarab/base';
import type { ErrorCodec } from '@skarab/threads/calls';
import { ConnectError, isRetriable } from '../core/connect-error.ts';
import type { PluginDescription } from '../core/plugin-catalogue.ts';
import type { JobSpec, PluginHost, WorkerLink } from '../job/job-contract.ts';

export interface ThreadSide extends Omit<PluginHost, 'dispose'> {
  /** Loads a package, and describes its plugins. */
  describe(module: string, version: string): Promise<PluginDescription[]>;
  /** Loads the modules that a job needs. It must be called before any `PluginHost` method. */
  load(spec: JobSpec, plugins: readonly PluginDescription[], modules: readonly string[]): Promise<void>;
}

export interface WorkerSide extends WorkerLink {
  log(level: Exclude<keyof Logger, 'child'>, context: LogFields, fields: LogFields, message: string): void;
}

/** Passes errors between the threads. Each error is received as a `ConnectError`. */
export const pluginErrors: ErrorCodec<{ status: number; message: string; stack: string; retriable: boolean }> = {
  encode: (error) => ({
    status: error instanceof ConnectError ? error.status : 500,
    message: messageOf(error),
    stack: stackOf(error),
    retriable: isRetriable(error),
  }),
  decode: ({ status, message, stack, retriable }) =>
    Object.assign(new ConnectError(status, message, { retriable }), { stack }),
};
