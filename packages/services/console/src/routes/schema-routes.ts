/** The schema registry routes. A user sees the subjects of the topics that they may describe, or all subjects with the DESCRIBE permission on the cluster. */
import { ConcurrencyLimit } from '@skarab/base';
import type { Route } from '@skarab/http';
import type { RegisteredSchema } from '@skarab/serde';
import type { Page } from '../api/common.ts';
import type { SchemaVersion, SubjectDetails, SubjectRow } from '../api/services.ts';
import { pageOf } from '../core/paging.ts';
import type { Cluster } from '../host/cluster.ts';
import { optional, Refusal } from '../host/failure.ts';
import { segment } from '../host/rest-service.ts';
import { type Api, PAGE_QUERY, typed, type Visit } from './api.ts';

export function registryOf({ cluster }: Visit): NonNullable<Cluster['registry']> {
  if (cluster.registry === undefined)
    throw new Refusal(404, 'This cluster has no schema registry.', 'Set schema.registry.url of the console.');
  return cluster.registry;
}

async function visibility({ view }: Visit): Promise<(subject: string) => boolean> {
  if (await view.hasRight('DESCRIBE')) return () => true;
  const subjects = new Set((await view.topicList()).flatMap(({ name }) => [`${name}-key`, `${name}-value`]));
  return (subject) => subjects.has(subject);
}

/** Checks that the user may see the request's subject, and resolves with it encoded as a URL path segment. */
async function subjectOf(visit: Visit): Promise<string> {
  const subject = visit.param('subject');
  if (!(await visibility(visit))(subject))
    throw new Refusal(
      403,
      `The subject ${subject} needs the right DESCRIBE on its topic or on the cluster.`,
      'Ask the administrators for an ACL.',
    );
  return segment(subject);
}

const get = async <Result>(visit: Visit, path: string, query = {}): Promise<Result> =>
  (await registryOf(visit).client.call('GET', path, { query })) as Result;

export function schemaRoutes({ route }: Api): Route[] {
  return [
    route(
      'GET /subjects',
      'Lists subjects',
      { query: PAGE_QUERY, returns: typed<Page<SubjectRow>>() },
      async (visit, { query }) => {
        const isVisible = await visibility(visit);
        const { total, rows } = pageOf(
          (await get<string[]>(visit, '/subjects')).filter(isVisible),
          (name) => name,
          query,
        );
        const limit = new ConcurrencyLimit(8);
        const rowOf = async (subject: string): Promise<SubjectRow> => {
          const { schemaType = 'AVRO', version } = await get<RegisteredSchema>(
            visit,
            `/subjects/${segment(subject)}/versions/latest`,
          );
          return { subject, schemaType, latestVersion: version! };
        };
        const found = await Promise.all(rows.map((subject) => limit.run(() => optional(rowOf(subject)))));
        return { total, rows: found.filter((row) => row !== undefined) };
      },
    ),
    route('GET /subjects/:subject', 'Describes a subject', { returns: typed<SubjectDetails>() }, async (visit) => {
      const subject = await subjectOf(visit);
      const [versions, config] = await Promise.all([
        get<number[]>(visit, `/subjects/${subject}/versions`),
        get<{ compatibilityLevel: string }>(visit, `/config/${subject}`, { defaultToGlobal: 'true' }),
      ]);
      return { subject: visit.param('subject'), compatibility: config.compatibilityLevel, versions };
    }),
    route(
      'GET /subjects/:subject/versions/:version',
      'Shows a schema',
      { returns: typed<SchemaVersion>() },
      async (visit) => {
        const path = `/subjects/${await subjectOf(visit)}/versions/${segment(visit.param('version'))}`;
        const { version, id, schemaType = 'AVRO', schema } = await get<RegisteredSchema>(visit, path);
        return { version: version!, id, schemaType, schema };
      },
    ),
  ];
}
