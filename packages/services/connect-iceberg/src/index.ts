import type { Plugin } from '@skarab/connector';
import { icebergSink } from './iceberg-sink.ts';
import { debeziumTransform } from './transforms/debezium-transform.ts';
import { kafkaMetadataTransform } from './transforms/kafka-metadata-transform.ts';

export const plugins: readonly Plugin[] = [icebergSink(), debeziumTransform, kafkaMetadataTransform];
