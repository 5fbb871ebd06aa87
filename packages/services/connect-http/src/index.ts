import type { Plugin } from '@skarab/connector';
import { httpSink } from './http-sink.ts';

export { httpSink };

/** The sink for HTTP endpoints. */
export const plugins: readonly Plugin[] = [httpSink];
