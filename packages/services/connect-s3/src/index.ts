import type { Plugin } from '@skarab/connector';
import { s3Sink } from './s3-sink.ts';

export const plugins: readonly Plugin[] = [s3Sink];
