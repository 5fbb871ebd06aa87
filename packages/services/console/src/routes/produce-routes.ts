/** The routes that produce records, resend them, and redrive a DLQ. */
import { Buffer } from 'node:buffer';
import type { Route } from '@skarab/http';
import { asIs, COUNT, maybe, object } from '@skarab/http/api';
import { parseExactJson, type RegisteredSchema } from '@skarab/serde';
import * as v from 'valibot';
import type { NewField, Produced, RedriveTarget } from '../api/records.ts';
import { Refusal } from '../host/failure.ts';
import { segment } from '../host/rest-service.ts';
import { Copier, Redrive } from '../records/copies.ts';
import type { LogScanner } from '../records/log-scanner.ts';
import { type Api, typed, type Visit } from './api.ts';
import type { Job } from './jobs.ts';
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
const REDRIVE = object({
  to: maybe(v.string()),
  targets: maybe(v.pipe(v.array(object({ topic: v.string(), count: COUNT })), v.maxLength(100))),
});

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

export function produceRoutes({ route }: Api): Route[] {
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
          const [record, copier] = [
            await oneRecord(visit),
            new Copier(visit.view, visit.cluster.masks, visit.param('topic')),
          ];
          await copier.check(to);
          return placeOf(await copier.send(record, to));
        });
      },
    ),
  ];
}

export function redriveRoutes({ route, jobs }: Api): Route[] {
  /** The DLQs that are being redriven, as `CLUSTER TOPIC`. A concurrent second run would send the same records twice. */
  const redriven = new Set<string>();
  const runAlone = async (
    visit: Visit,
    redrive: Redrive,
    scanner: LogScanner,
    confirmed: readonly RedriveTarget[],
  ): Promise<void> => {
    const ranges = await rangesOf(visit, 'earliest', true);
    const name = `${visit.cluster.name} ${visit.param('topic')}`;
    if (redriven.has(name))
      throw new Refusal(409, 'These dead letters are already being sent back.', 'Wait until that has ended.');
    redriven.add(name);
    await redrive.run(scanner, ranges, confirmed).finally(() => redriven.delete(name));
  };
  const respond = (visit: Visit, redrive: Redrive, run: Job['run']) => {
    const progress = (hasEnded: boolean) => ({
      type: hasEnded ? 'end' : 'progress',
      ...redrive.counts,
      targets: redrive.targets,
    });
    return asIs(jobs.respond(visit, { fetching: fetching(true), run, progress }));
  };
  return [
    route('GET /topics/:topic/redrive', 'Previews where dead letters would go', {}, async (visit) => {
      const redrive = new Redrive(visit.view, visit.cluster.masks, visit.param('topic'), undefined);
      const ranges = await rangesOf(visit, 'earliest', true);
      return respond(visit, redrive, (scanner) => redrive.preview(scanner, ranges));
    }),
    route('POST /topics/:topic/redrive', 'Sends dead letters back', { body: REDRIVE }, async (visit, { body }) => {
      const { to, targets } = await body();
      const redrive = new Redrive(visit.view, visit.cluster.masks, visit.param('topic'), to);
      // `details` is a function, so that the first audit entry shows what the user has confirmed, and the second also what was sent.
      const details = () => ({ to, confirmed: targets, sent: redrive.targets });
      return respond(visit, redrive, (scanner) =>
        visit.change(details, () => runAlone(visit, redrive, scanner, targets ?? [])),
      );
    }),
  ];
}
