/**
 * Reads the settings of a new consumer instance from the request. Numbers and flags may also be strings.
 */

import { randomUUID } from 'node:crypto';
import { type Clock, KafkaError } from '@skarab/base';
import type { ConsumerOptions, Kafka } from '@skarab/client';
import { maybe, noted, object, type Shape, titled } from '@skarab/http/api';
import { RestError } from '../../requests/rest-error.ts';
import { INT32, SCALAR, TEXT } from '../lenient-fields.ts';
import { FORMATS, type RecordFormats } from '../record-format.ts';
import type { RestProxySettings } from '../rest-proxy-settings.ts';
import { ConsumerInstance, type OpenConsumer } from './consumer-instance.ts';

export interface InstanceDependencies {
  readonly kafka: Kafka;
  readonly formats: RecordFormats;
  readonly clock: Clock;
  readonly settings: RestProxySettings;
}

export const NEW_INSTANCE = titled(
  'NewConsumerV2',
  object({
    name: maybe(TEXT),
    id: maybe(noted('An older form of name', TEXT)),
    format: maybe(noted(`One of ${FORMATS.join(', ')}. Default: binary`, TEXT)),
    'auto.offset.reset': maybe(TEXT),
    'auto.commit.enable': maybe(SCALAR),
    'fetch.min.bytes': maybe(INT32),
    'consumer.request.timeout.ms': maybe(INT32),
    // Kafka's own names for consumer settings, which other HTTP bridges accept.
    'enable.auto.commit': maybe(SCALAR),
    'isolation.level': maybe(noted('read_committed or read_uncommitted', TEXT)),
  }),
);

const MAX_NAME_LENGTH = 255;
/** Limits how many bytes an instance prefetches while its client sends no requests. */
const FETCH_MAX_BYTES = 1 << 20;

/**
 * Validates the request, and returns the instance's name and a function that creates it.
 *
 * @throws RestError 422, 42204.
 */
export function createInstance(
  groupId: string,
  fields: Shape<typeof NEW_INSTANCE>,
  { kafka, formats, clock, settings: defaults }: InstanceDependencies,
): { readonly name: string; readonly create: () => ConsumerInstance } {
  const name = fields.id || fields.name || `rest-consumer-${randomUUID()}`;
  if (name.length > MAX_NAME_LENGTH || !name.isWellFormed() || /^\.\.?$/.test(name))
    refuse('name cannot be part of a URL');
  const format = FORMATS.find((known) => known === (fields.format ?? 'binary').toLowerCase());
  if (format === undefined) throw new RestError(422, 'Invalid format type.');

  const autoCommit = fields['auto.commit.enable'] ?? fields['enable.auto.commit'];
  if (!/^(true|false)$/i.test(autoCommit ?? 'true')) refuse('auto.commit.enable must be true or false');
  const options: ConsumerOptions = {
    groupId,
    fetchMaxBytes: FETCH_MAX_BYTES,
    maxPartitionFetchBytes: FETCH_MAX_BYTES,
    autoCommit: autoCommit === undefined ? undefined : autoCommit.toLowerCase() === 'true',
    autoOffsetReset: fields['auto.offset.reset']?.toLowerCase() as ConsumerOptions['autoOffsetReset'],
    isolationLevel: fields['isolation.level']?.toLowerCase() as ConsumerOptions['isolationLevel'],
  };

  const settings = {
    format,
    minBytes: fields['fetch.min.bytes'] ?? defaults.minBytes,
    // Cap the wait at the idle timeout. A longer wait would keep an instance alive after its client has vanished.
    timeoutMs: Math.min(
      defaults.idleMs,
      Math.max(0, fields['consumer.request.timeout.ms'] ?? defaults.requestTimeoutMs),
    ),
  };

  const create = (): ConsumerInstance => {
    try {
      const open: OpenConsumer = ({ hasPattern }) =>
        kafka.consumer(hasPattern ? { ...options, groupProtocol: 'consumer' } : options);
      return new ConsumerInstance(open, settings, formats, clock);
    } catch (error) {
      if (error instanceof KafkaError) refuse(error.message);
      throw error;
    }
  };

  return { name, create };
}

function refuse(reason: string): never {
  throw new RestError(42204, `Invalid consumer configuration: ${reason}`);
}
