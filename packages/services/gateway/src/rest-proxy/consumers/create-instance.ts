/**
 * Reads the settings of a new consumer instance from the request. Numbers and flags may also be strings.
 */
import { randomUUID } from 'node:crypto';
import { type Clock, KafkaError } from '@skarab/base';
import type { ConsumerOptions, Kafka } from '@skarab/client';
import { fieldsOf, integerIn, textIn } from '../body.ts';
import { FORMATS, type RecordFormats } from '../record-format.ts';
import { RestError } from '../../requests/rest-error.ts';
import type { RestProxySettings } from '../rest-proxy-settings.ts';
import { ConsumerInstance, type OpenConsumer } from './consumer-instance.ts';

export interface InstanceSurroundings {
  readonly kafka: Kafka;
  readonly formats: RecordFormats;
  readonly clock: Clock;
  readonly settings: RestProxySettings;
}

const KNOWN = [
  'id',
  'name',
  'format',
  'auto.offset.reset',
  'auto.commit.enable',
  'fetch.min.bytes',
  'consumer.request.timeout.ms',
  // Kafka's own names for consumer settings, which other HTTP bridges accept.
  'enable.auto.commit',
  'isolation.level',
];
const MAX_NAME_LENGTH = 255;
/** Limits how many bytes an instance prefetches while its client sends no requests. */
const FETCH_MAX_BYTES = 1 << 20;

/** Errors: RestError 400, 422, 42204. */
export function createInstance(
  groupId: string,
  body: unknown,
  { kafka, formats, clock, settings: defaults }: InstanceSurroundings,
): { readonly name: string; readonly create: () => ConsumerInstance } {
  const fields = fieldsOf('The request body', body, KNOWN);
  const text = (name: string): string | undefined => textIn(name, fields[name]);
  const number = (name: string, fallback: number): number => integerIn(name, fields[name]) ?? fallback;
  // `id` is the older name of this field.
  const name = text('id') || text('name') || `rest-consumer-${randomUUID()}`;
  if (name.length > MAX_NAME_LENGTH || !name.isWellFormed() || /^\.\.?$/.test(name))
    refuse('name cannot be part of a URL');
  const format = FORMATS.find((known) => known === (text('format') ?? 'binary').toLowerCase());
  if (format === undefined) throw new RestError(422, 'Invalid format type.');
  const autoCommit = text('auto.commit.enable') ?? text('enable.auto.commit');
  if (!/^(true|false)$/i.test(autoCommit ?? 'true')) refuse('auto.commit.enable must be true or false');
  const options: ConsumerOptions = {
    groupId,
    fetchMaxBytes: FETCH_MAX_BYTES,
    maxPartitionFetchBytes: FETCH_MAX_BYTES,
    autoCommit: autoCommit === undefined ? undefined : autoCommit.toLowerCase() === 'true',
    autoOffsetReset: text('auto.offset.reset')?.toLowerCase() as ConsumerOptions['autoOffsetReset'],
    isolationLevel: text('isolation.level')?.toLowerCase() as ConsumerOptions['isolationLevel'],
  };
  const settings = {
    format,
    minBytes: number('fetch.min.bytes', defaults.minBytes),
    // A longer wait would keep an instance alive after its client has vanished.
    timeoutMs: Math.min(defaults.idleMs, Math.max(0, number('consumer.request.timeout.ms', defaults.requestTimeoutMs))),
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
