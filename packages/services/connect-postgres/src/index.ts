import type { Plugin } from '@skarab/connector';
import { confluentSink, debeziumSink } from './sink/postgres-sink.ts';

export const plugins: readonly Plugin[] = [debeziumSink, confluentSink];
