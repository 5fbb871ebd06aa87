/** The routes that produce and resend records. */
import { Buffer } from 'node:buffer';
import type { Route } from '@skarab/http';
import { COUNT, maybe, object } from '@skarab/http/api';
import { parseExactJson, type RegisteredSchema, RegistryError } from '@skarab/serde';
import * as v from 'valibot';
import type { NewField, Produced } from '../api/records.ts';
import { ConsoleError } from '../host/console-error.ts';
import { segment } from '../host/rest-service.ts';
import { copyOf, describeTarget } from '../records/copies.ts';
import { describeAuthorized } from '../records/ranges.ts';
import { type Api, type RequestContext, typed } from './api.ts';
import { fetchRecord, markOf, ONE_RECORD } from './record-routes.ts';
import { requireRegistry } from './schema-routes.ts';

const FIELD = object({
  format: v.picklist(['null', 'text', 'schema', 'base64']),
  text: v.string(),
  message: maybe(v.string()),
});
const NEW_RECORD = object({
  key: FIELD,
  value: FIELD,
  headers: v.array(object({ name: v.string(), value: v.nullable(v.string()) })),
  partition: maybe(COUNT),
});
const TARGET = object({ to: maybe(v.string()), uncommitted: maybe(v.boolean()) });

async function encodeField(
  context: RequestContext,
  part: 'key' | 'value',
  { format, text, message }: NewField,
): Promise<Uint8Array | null> {
  if (format === 'null') return null;
  if (format === 'text') return Buffer.from(text);
  if (format === 'base64') {
    if (!v.is(v.pipe(v.string(), v.base64()), text)) throw new ConsoleError(400, `The ${part} is not Base64.`);
    return Buffer.from(text, 'base64');
  }

  const { client, codec } = requireRegistry(context);
  const subject = `${context.param('topic')}-${part}`;
  const latest = (await client.call('GET', `/subjects/${segment(subject)}/versions/latest`)) as RegisteredSchema;

  try {
    const write = await codec.writer(latest, message);
    return write(parseExactJson(text));
  } catch (error) {
    if (error instanceof RegistryError) throw error;
    throw new ConsoleError(
      400,
      `The ${part} does not fit the schema of ${subject}: ${(((error as Error).cause ?? error) as Error).message}`,
    );
  }
}

const placeOf = ({ topic, partition, offset }: Produced): Produced => ({ topic, partition, offset });

/** Produces a record as a change. The audit line with the outcome also says where the record is. */
function changeAndNote(context: RequestContext, details: object, send: () => Promise<Produced>): Promise<Produced> {
  let produced: Produced | undefined;
  return context.change(
    () => ({ ...details, produced }),
    async () => {
      produced = await send();
      return produced;
    },
  );
}

export function produceRoutes({ route }: Api): Route[] {
  return [
    route(
      'POST /topics/:topic/records',
      'Produces a record',
      { body: NEW_RECORD, returns: typed<Produced>() },
      async (context, { body }) => {
        const { partition, ...given } = await body();
        return changeAndNote(context, { partition }, async () => {
          await describeAuthorized('WRITE', context.view, context.param('topic'), partition);
          const key = await encodeField(context, 'key', given.key);
          const value = await encodeField(context, 'value', given.value);
          const headers = given.headers.map(({ name, value }) => [name, value] as const);
          return placeOf(
            await context.view.producer.send({ topic: context.param('topic'), partition, key, value, headers }),
          );
        });
      },
    ),
    route(
      `POST ${ONE_RECORD}/resend`,
      'Sends a record again',
      { body: TARGET, returns: typed<Produced>() },
      async (context, { body }) => {
        const { to = context.param('topic'), uncommitted } = await body();
        return changeAndNote(context, { to, uncommitted }, async () => {
          const record = await fetchRecord(context);
          if (!uncommitted && (await markOf(context, record)) !== undefined)
            throw new ConsoleError(
              409,
              'This record is not committed, but its copy would be.',
              'Open the record again, and read the warning.',
            );
          await describeTarget(context.view, context.cluster.masks, record.topic, to);
          const partition = to === record.topic ? record.partition : undefined;
          return placeOf(await context.view.producer.send(copyOf(record, to, partition, record.headers)));
        });
      },
    ),
  ];
}
