import type { Plugin } from '@skarab/connector';
import { jsonConverter } from './converters/json-converter.ts';
import {
  byteArrayConverter,
  fixedSizeConverters,
  simpleHeaderConverter,
  stringConverter,
} from './converters/simple-converters.ts';
import { fileSink } from './file/file-sink.ts';
import { fileSource } from './file/file-source.ts';
import { registryConverters } from './registry/registry-converters.ts';
import { transforms } from './transforms/index.ts';

export { byteArrayConverter, fileSink, fileSource, jsonConverter, simpleHeaderConverter, stringConverter };

/** Kafka's standard plugins. */
export const plugins: readonly Plugin[] = [
  fileSource,
  fileSink,
  jsonConverter,
  stringConverter,
  byteArrayConverter,
  ...fixedSizeConverters,
  simpleHeaderConverter,
  ...registryConverters,
  ...transforms,
];
