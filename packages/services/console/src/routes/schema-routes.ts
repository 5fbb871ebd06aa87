/**
 * The schema registry routes. A user sees the subjects of the topics that they may describe, or all subjects with the
 * DESCRIBE permission on the cluster.
 */
import { ConcurrencyLimit } from '@skarab/base';
import type { Route } from '@skarab/http';
import type { RegisteredSchema } from '@skarab/serde';
import type { Page } from '../api/common.ts';
import type { Example } from '../api/records.ts';
import type { SchemaUse, SchemaVersion, SubjectDetails, SubjectRow } from '../api/services.ts';
import { paginate } from '../core/paging.ts';
import type { Cluster } from '../host/cluster.ts';
import { ConsoleError, unlessKafkaError } from '../host/console-error.ts';
import { segment } from '../host/rest-service.ts';
import { type Api, PAGE_QUERY, type RequestContext, typed } from './api.ts';

export function requireRegistry({ cluster }: RequestContext): NonNullable<Cluster['registry']> {
  if (cluster.registry === undefined)
    throw new ConsoleError(404, 'This cluster has no schema registry.', 'Set schema.registry.url of the console.');
  return cluster.registry;
}

async function visibility({ view }: RequestContext): Promise<(subject: string) => boolean> {
  if (await view.hasPermission('DESCRIBE')) return () => true;
  const subjects = new Set((await view.topicList()).flatMap(({ name }) => [`${name}-key`, `${name}-value`]));
  return (subject) => subjects.has(subject);
}

/** Checks that the user may see the request's subject, and resolves with it encoded as a URL path segment. */
async function requireSubject(context: RequestContext): Promise<string> {
  const subject = context.param('subject');
  if (!(await visibility(context))(subject))
    throw new ConsoleError(
      403,
      `The subject ${subject} needs the DESCRIBE permission on its topic or on the cluster.`,
      'Ask the administrators for an ACL.',
    );
  return segment(subject);
}

const get = async <Result>(context: RequestContext, path: string, query = {}): Promise<Result> =>
  (await requireRegistry(context).client.call('GET', path, { query })) as Result;

export function schemaRoutes({ route }: Api): Route[] {
  return [
    route(
      'GET /subjects',
      'Lists subjects',
      { query: PAGE_QUERY, returns: typed<Page<SubjectRow>>() },
      async (context, { query }) => {
        const isVisible = await visibility(context);
        const { total, rows } = paginate(
          (await get<string[]>(context, '/subjects')).filter(isVisible),
          (name) => name,
          query,
        );
        const limit = new ConcurrencyLimit(8);
        const rowOf = async (subject: string): Promise<SubjectRow> => {
          const { schemaType = 'AVRO', version } = await get<RegisteredSchema>(
            context,
            `/subjects/${segment(subject)}/versions/latest`,
          );
          return { subject, schemaType, latestVersion: version! };
        };
        const found = await Promise.all(rows.map((subject) => limit.run(() => unlessKafkaError(rowOf(subject)))));
        return { total, rows: found.filter((row) => row !== undefined) };
      },
    ),
    route(
      'GET /schema-ids/:id',
      'Lists the uses of a schema',
      { returns: typed<{ uses: SchemaUse[] }>() },
      async (context) => {
        const isVisible = await visibility(context);
        const uses = await get<SchemaUse[]>(context, `/schemas/ids/${segment(context.param('id'))}/versions`);
        return { uses: uses.filter(({ subject }) => isVisible(subject)) };
      },
    ),
    route(
      'GET /subjects/:subject/examples',
      'Shows examples of a schema',
      { returns: typed<{ examples: Example[] }>() },
      async (context) => {
        const latest = await get<RegisteredSchema>(
          context,
          `/subjects/${await requireSubject(context)}/versions/latest`,
        );
        const examples = await requireRegistry(context).codec.examples(latest);
        return { examples: examples.map(({ message, value }) => ({ message, text: JSON.stringify(value) })) };
      },
    ),
    route('GET /subjects/:subject', 'Describes a subject', { returns: typed<SubjectDetails>() }, async (context) => {
      const subject = await requireSubject(context);
      const [versions, config] = await Promise.all([
        get<number[]>(context, `/subjects/${subject}/versions`),
        get<{ compatibilityLevel: string }>(context, `/config/${subject}`, { defaultToGlobal: 'true' }),
      ]);
      return { subject: context.param('subject'), compatibility: config.compatibilityLevel, versions };
    }),
    route(
      'GET /subjects/:subject/versions/:version',
      'Shows a schema',
      { returns: typed<SchemaVersion>() },
      async (context) => {
        const path = `/subjects/${await requireSubject(context)}/versions/${segment(context.param('version'))}`;
        const { version, id, schemaType = 'AVRO', schema } = await get<RegisteredSchema>(context, path);
        return { version: version!, id, schemaType, schema };
      },
    ),
  ];
}
