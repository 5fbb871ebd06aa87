/** Kafka's single message transforms (SMTs) and predicates. Source: org.apache.kafka.connect.transforms. */
import type { Plugin } from '@skarab/connector';
import { castTransforms } from './cast.ts';
import { replaceField, setSchemaMetadata, valueToKey } from './fields.ts';
import { dropHeaders, headerFrom, insertHeader } from './headers.ts';
import { insertField } from './insert-field.ts';
import { maskField } from './mask-field.ts';
import { extractField, flatten, hoistField } from './nesting.ts';
import { predicates } from './predicates.ts';
import { filter, regexRouter, timestampRouter } from './routers.ts';
import { timestampConverter } from './timestamp-converter.ts';

export const transforms: readonly Plugin[] = [
  castTransforms,
  dropHeaders,
  extractField,
  filter,
  flatten,
  headerFrom,
  hoistField,
  insertField,
  insertHeader,
  maskField,
  regexRouter,
  replaceField,
  setSchemaMetadata,
  timestampConverter,
  timestampRouter,
  valueToKey,
  predicates,
].flat();
