/** The route that finds the topics, subjects and connectors that belong to a topic, a group or a subject. */
import { ConcurrencyLimit, KafkaError } from '@skarab/base';
import type { Route } from '@skarab/http';
import * as v from 'valibot';
import type { Links } from '../api/services.ts';
import { ConsoleError } from '../host/console-error.ts';
import { type Api, type RequestContext, typed } from './api.ts';
import { fetchConfigs, groupOf, topicsOf } from './connector-routes.ts';

const NAME = v.optional(v.string());

/** A service that fails gives null, because an empty list would say that there is nothing. */
const orUnknown = (names: Promise<string[]>): Promise<string[] | null> =>
  names.catch((error: unknown) => {
    if (error instanceof ConsoleError || error instanceof KafkaError) return null;
    throw error;
  });

async function connectorsOf(context: RequestContext, topic?: string, group?: string): Promise<string[]> {
  if (context.cluster.connect === undefined || !(await context.view.hasPermission('DESCRIBE'))) return [];
  const limit = new ConcurrencyLimit(8);
  const found = await Promise.all(
    Object.entries(await fetchConfigs(context)).map(async ([name, config]) => {
      if (topic === undefined) return groupOf(name, config) === group ? [name] : [];
      return (await limit.run(() => topicsOf(context, name, config))).includes(topic) ? [name] : [];
    }),
  );
  return found.flat().sort();
}

async function subjectsOf({ cluster }: RequestContext, topic: string): Promise<string[]> {
  const all = (await cluster.registry?.client.subjects()) ?? [];
  return [`${topic}-key`, `${topic}-value`].filter((subject) => all.includes(subject));
}

export function linkRoutes({ route }: Api): Route[] {
  const query = { topic: NAME, group: NAME, subject: NAME };
  return [
    route('GET /links', 'Lists related resources', { query, returns: typed<Links>() }, async (context, { query }) => {
      const { topic, group, subject } = query;
      if (group !== undefined) return { connectors: await orUnknown(connectorsOf(context, undefined, group)) };
      const wanted = topic ?? /^(.+)-(key|value)$/.exec(subject ?? '')?.[1];
      if (!(await context.view.topicList()).some(({ name }) => name === wanted)) return {};
      const [subjects, connectors] = await Promise.all([
        topic === undefined ? undefined : orUnknown(subjectsOf(context, topic)),
        orUnknown(connectorsOf(context, wanted)),
      ]);
      return { topics: topic === undefined ? [wanted!] : undefined, subjects, connectors };
    }),
  ];
}
