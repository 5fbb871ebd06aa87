/** The routes that produce records, resend them, and redrive a DLQ. */
import { Buffer } from 'node:buffer';
import type { Route } from '@skarab/http';
import { asIs, COUNT, maybe, object } from '@skarab/http/api';
import { parseExactJson, type RegisteredSchema } from '@skarab/serde';
import * as v from 'valibot';
import type { NewField, Produced, RedriveTarget } from '../api/records.ts';
import { ConsoleError } from '../host/console-error.ts';
import { segment } from '../host/rest-service.ts';
import { RecordCopier, Redrive } from '../records/copies.ts';
import type { LogScanner } from '../records/log-scanner.ts';
import { type Api, type RequestContext, typed } from './api.ts';
import type { Job } from './jobs.ts';
import { describeAuthorized, fetchOptions, fetchRecord, listRanges, ONE_RECORD } from './record-routes.ts';
import { requireRegistry } from './schema-routes.ts';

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

async function encodeField(
  context: RequestContext,
  part: 'key' | 'value',
  { format, text }: NewField,
): Promise<Uint8Array | null> {
  if (format === 'null') return null;
  if (format === 'text') return Buffer.from(text);
  if (format === 'base64') {
    if (!v.is(v.pipe(v.string(), v.base64()), text)) throw new ConsoleError(400, `The ${part} is not Base64.`);
    return Buffer.from(text, 'base64');
  }

  const { client, codec } = requireRegistry(context);
  const subject = `${context.param('topic')}-${part}`;
  const write = await codec.writer(
    (await client.call('GET', `/subjects/${segment(subject)}/versions/latest`)) as RegisteredSchema,
  );

  try {
    return write(parseExactJson(text));
  } catch (error) {
    throw new ConsoleError(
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
      async (context, { body }) => {
        const { partition, ...given } = await body();
        return context.change({ partition }, async () => {
          await describeAuthorized('WRITE', context, partition);
          const [key, value] = [
            await encodeField(context, 'key', given.key),
            await encodeField(context, 'value', given.value),
          ];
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
        const { to = context.param('topic') } = await body();
        return context.change({ to }, async () => {
          const [record, copier] = [
            await fetchRecord(context),
            new RecordCopier(context.view, context.cluster.masks, context.param('topic')),
          ];
          await copier.check(to);
          return placeOf(await copier.send(record, to));
        });
      },
    ),
  ];
}

export function redriveRoutes({ route, jobs }: Api): Route[] {
  /**
   * The DLQs that are being redriven, as `CLUSTER TOPIC`. A concurrent second run would send the same records twice.
   */
  const redriven = new Set<string>();

  const runAlone = async (
    context: RequestContext,
    redrive: Redrive,
    scanner: LogScanner,
    confirmed: readonly RedriveTarget[],
  ): Promise<void> => {
    const ranges = await listRanges(context, 'earliest', true);
    const name = `${context.cluster.name} ${context.param('topic')}`;
    if (redriven.has(name))
      throw new ConsoleError(409, 'These dead letters are already being sent back.', 'Wait until that has ended.');
    redriven.add(name);
    await redrive.run(scanner, ranges, confirmed).finally(() => redriven.delete(name));
  };

  const respond = (context: RequestContext, redrive: Redrive, run: Job['run']) => {
    const progress = (hasEnded: boolean) => ({
      type: hasEnded ? 'end' : 'progress',
      ...redrive.counts,
      targets: redrive.targets,
    });
    return asIs(jobs.respond(context, { fetchOptions: fetchOptions(true), run, progress }));
  };

  return [
    route('GET /topics/:topic/redrive', 'Previews where dead letters would go', {}, async (context) => {
      const redrive = new Redrive(context.view, context.cluster.masks, context.param('topic'), undefined);
      const ranges = await listRanges(context, 'earliest', true);
      return respond(context, redrive, (scanner) => redrive.preview(scanner, ranges));
    }),
    route('POST /topics/:topic/redrive', 'Sends dead letters back', { body: REDRIVE }, async (context, { body }) => {
      const { to, targets } = await body();
      const redrive = new Redrive(context.view, context.cluster.masks, context.param('topic'), to);
      // `details` is a function, so it is evaluated for each audit entry. The first entry shows what the user has
      // confirmed. The second entry also shows what was sent.
      const details = () => ({ to, confirmed: targets, sent: redrive.targets });
      return respond(context, redrive, (scanner) =>
        context.change(details, () => runAlone(context, redrive, scanner, targets ?? [])),
      );
    }),
  ];
}
