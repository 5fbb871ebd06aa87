/** The connectors for PostgreSQL, and Debezium's transforms. */
import type { Plugin } from '@skarab/connector';
import { confluentSink, debeziumSink } from './sink/postgres-sink.ts';
import { postgresSource } from './source/postgres-source.ts';
import { eventRouter } from './transforms/event-router.ts';
import { extractNewRecordState } from './transforms/extract-new-record-state.ts';
import { byLogicalTableRouter, toLogicalTopicRouter } from './transforms/logical-table-router.ts';

/** The connectors and transforms that this package adds to a Connect worker. */
export const plugins: readonly Plugin[] = [
  postgresSource,
  debeziumSink,
  confluentSink,
  extractNewRecordState,
  eventRouter,
  byLogicalTableRouter,
  toLogicalTopicRouter,
];
