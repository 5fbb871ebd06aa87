/**
 * The schema registry routes. A user sees the subjects of the topics that they may describe, or all subjects with the
 * DESCRIBE permission on the cluster. Registering a schema needs ALTER on the cluster.
 */

import { ConcurrencyLimit } from '@skarab/base';
import type { Route } from '@skarab/http';
import { COUNT, maybe, object } from '@skarab/http/api';
import type { RegisteredSchema, RegistryError } from '@skarab/serde';
import * as v from 'valibot';
import type { Page } from '../api/common.ts';
import type { Example } from '../api/records.ts';
import type {
  CompatibilityResult,
  NewSchema,
  SchemaUse,
  SchemaVersion,
  SubjectDetails,
  SubjectRow,
} from '../api/services.ts';
import { SUBJECT_ORDERS } from '../core/list-orders.ts';
import type { Cluster } from '../host/cluster.ts';
import { ConsoleError, unlessKafkaError } from '../host/console-error.ts';
import { segment } from '../host/rest-service.ts';
import { type Api, type RequestContext, typed } from './api.ts';
import { listQuery, loadPage } from './lists.ts';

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

async function rowsOf(context: RequestContext, subjects: readonly string[]): Promise<SubjectRow[]> {
  const limit = new ConcurrencyLimit(8);
  const rowOf = async (subject: string): Promise<SubjectRow> => {
    const { schemaType = 'AVRO', version } = await get<RegisteredSchema>(
      context,
      `/subjects/${segment(subject)}/versions/latest`,
    );
    return { subject, schemaType, latestVersion: version! };
  };
  const found = await Promise.all(
    subjects.map((subject) => limit.run(() => unlessKafkaError(rowOf(subject)), context.request.signal)),
  );
  return found.filter((row) => row !== undefined);
}

const versionOf = ({ version, id, schemaType = 'AVRO', schema, references }: RegisteredSchema): SchemaVersion => ({
  version: version!,
  id,
  schemaType,
  schema,
  references,
});

export function schemaRoutes({ route }: Api): Route[] {
  return [
    route(
      'GET /subjects',
      'Lists subjects',
      { query: listQuery(SUBJECT_ORDERS), returns: typed<Page<SubjectRow>>() },
      async (context, { query }) => {
        const isVisible = await visibility(context);
        const names = (await get<string[]>(context, '/subjects')).filter(isVisible);
        return loadPage({ names, orders: SUBJECT_ORDERS, load: (some) => rowsOf(context, some) }, query);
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
        return versionOf(await get<RegisteredSchema>(context, path));
      },
    ),
  ];
}

const SCHEMA = {
  schemaType: v.picklist(['AVRO', 'PROTOBUF', 'JSON']),
  schema: v.string(),
  references: maybe(v.array(object({ name: v.string(), subject: v.string(), version: COUNT }))),
};

/** Resolves with the number of the latest version, or with 0 if the subject does not exist. */
const latestVersionOf = (context: RequestContext): Promise<number> =>
  get<number[]>(context, `/subjects/${segment(context.param('subject'))}/versions`).then(
    (versions) => versions.at(-1) ?? 0,
    (error: RegistryError) => (error.code === 'SUBJECT_NOT_FOUND' ? 0 : Promise.reject(error)),
  );

/** Checks against as many versions as the subject's compatibility level demands, and not only against the latest. */
async function checkCompatibility(context: RequestContext, body: NewSchema): Promise<CompatibilityResult> {
  const path = `/compatibility/subjects/${segment(context.param('subject'))}/versions`;
  const result = await requireRegistry(context).client.call('POST', path, { query: { verbose: true }, body });
  const { is_compatible: isCompatible, messages = [] } = result as { is_compatible: boolean; messages?: string[] };
  return { isCompatible, messages: isCompatible ? [] : messages };
}

export function registrationRoutes({ route }: Api): Route[] {
  return [
    route(
      'POST /subjects/:subject/compatibility',
      'Checks a schema',
      { body: object(SCHEMA), returns: typed<CompatibilityResult>() },
      async (context, { body }) => {
        await context.view.requirePermission('ALTER');
        return checkCompatibility(context, await body());
      },
    ),
    route(
      'POST /subjects/:subject/versions',
      'Registers a schema',
      { body: object({ ...SCHEMA, after: maybe(COUNT) }), returns: typed<SchemaVersion>() },
      async (context, { body }) => {
        const { after, ...schema } = await body();
        let registered: SchemaVersion | undefined;
        const details = () => ({
          schemaType: schema.schemaType,
          after,
          id: registered?.id,
          version: registered?.version,
        });
        return context.change(details, async () => {
          await context.view.requirePermission('ALTER');
          const { client } = requireRegistry(context);
          const path = `/subjects/${segment(context.param('subject'))}`;
          const latest = await latestVersionOf(context);
          if (after !== undefined && after !== latest)
            throw new ConsoleError(
              409,
              `The subject now has version ${latest}.`,
              'Open its page, and compare with that version.',
            );
          const { isCompatible, messages } = await checkCompatibility(context, schema);
          if (!isCompatible) throw new ConsoleError(409, 'The schema is not compatible.', messages.join(' '));
          await client.call('POST', `${path}/versions`, { body: schema });
          registered = versionOf((await client.call('POST', path, { body: schema })) as RegisteredSchema);
          return registered;
        });
      },
    ),
  ];
}
