/** Produces and copies records. */
import { Buffer } from 'node:buffer';
import type { Route } from '@skarab/http';
import { asIs, COUNT, maybe, object } from '@skarab/http/api';
import { parseExactJson, type RegisteredSchema } from '@skarab/serde';
import * as v from 'valibot';
import type { NewField, Produced } from '../api/records.ts';
import { Refusal } from '../host/failure.ts';
import { segment } from '../host/rest-service.ts';
import { Copier, Redrive } from '../records/copies.ts';
import type { LogScanner } from '../records/log-scanner.ts';
import { type Api, typed, type Visit } from './api.ts';
import { describedFor, fetching, ONE_RECORD, oneRecord, rangesOf } from './record-routes.ts';
import { registryOf } from './schema-routes.ts';

const FIELD = object({ format: v.picklist(['null', 'text', 'schema', 'base64']), text: v.string() });
const NEW_RECORD = object({
  key: FIELD,
  value: FIELD,
  headers: v.array(object({ name: v.string(), value: v.nullable(v.string()) })),
  partition: maybe(COUNT),
});
const TARGET = object({ to: maybe(v.string()) });

async function encoded(visit: Visit, part: 'key' | 'value', { format, text }: NewField): Promise<Uint8Array | null> {
  if (format === 'null') return null;
  if (format === 'text') return Buffer.from(text);
  if (format === 'base64') {
    if (!v.is(v.pipe(v.string(), v.base64()), text)) throw new Refusal(400, `The ${part} is not Base64.`);
    return Buffer.from(text, 'base64');
  }
  const { client, codec } = registryOf(visit);
  const subject = `${visit.param('topic')}-${part}`;
  const write = await codec.writer(
    (await client.call('GET', `/subjects/${segment(subject)}/versions/latest`)) as RegisteredSchema,
  );
  try {
    return write(parseExactJson(text));
  } catch (error) {
    throw new Refusal(
      400,
      `The ${part} does not fit the schema of ${subject}: ${(((error as Error).cause ?? error) as Error).message}`,
    );
  }
}

const placeOf = ({ topic, partition, offset }: Produced): Produced => ({ topic, partition, offset });

export function produceRoutes({ route, parts, jobs }: Api): Route[] {
  /** The topics that are being sent back, each after the name of its cluster. A second run would send the same records. */
  const redriven = new Set<string>();
  const runAlone = async (visit: Visit, redrive: Redrive, scanner: LogScanner): Promise<void> => {
    const ranges = await rangesOf(visit, 'earliest', true);
    const name = `${visit.cluster.name} ${visit.param('topic')}`;
    if (redriven.has(name))
      throw new Refusal(409, 'These dead letters are already being sent back.', 'Wait until that has ended.');
    redriven.add(name);
    await redrive.run(scanner, ranges).finally(() => redriven.delete(name));
  };
  return [
    route(
      'POST /topics/:topic/records',
      'Produces a record',
      { body: NEW_RECORD, returns: typed<Produced>() },
      async (visit, { body }) => {
        const { partition, ...given } = await body();
        return visit.change({ partition }, async () => {
          await describedFor('WRITE', visit, partition);
          const [key, value] = [await encoded(visit, 'key', given.key), await encoded(visit, 'value', given.value)];
          const headers = given.headers.map(({ name, value }) => [name, value] as const);
          return placeOf(
            await visit.view.producer.send({ topic: visit.param('topic'), partition, key, value, headers }),
          );
        });
      },
    ),
    route(
      `POST ${ONE_RECORD}/resend`,
      'Sends a record again',
      { body: TARGET, returns: typed<Produced>() },
      async (visit, { body }) => {
        const { to = visit.param('topic') } = await body();
        return visit.change({ to }, async () => {
          const [record, copier] = [await oneRecord(visit), new Copier(visit.view, parts.masks, visit.param('topic'))];
          await copier.check(to);
          return placeOf(await copier.send(record, to));
        });
      },
    ),
    route('POST /topics/:topic/redrive', 'Sends dead letters back', { body: TARGET }, async (visit, { body }) => {
      const { to } = await body();
      const redrive = new Redrive(visit.view, parts.masks, visit.param('topic'), to);
      const run = (scanner: LogScanner) => visit.change({ to }, () => runAlone(visit, redrive, scanner));
      return asIs(
        jobs.respond(visit, {
          fetching: fetching(true),
          run,
          progress: (hasEnded) => ({ type: hasEnded ? 'end' : 'progress', ...redrive.counts }),
        }),
      );
    }),
  ];
}
