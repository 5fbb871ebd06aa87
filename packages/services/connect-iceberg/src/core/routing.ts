/** Decides which tables get a record. */
import { fieldOf, isFields } from '@skarab/connect-plugins/data';
import { DataError, type JavaPattern, type SinkRecord } from '@skarab/connector';

export const TOPIC = `\${topic}`;

export interface RoutingOptions {
  /** The names of the tables, which may contain `${topic}`. It is empty if the route field holds the name. */
  readonly tables: readonly string[];
  readonly routeField: string | null;
  patternOf(table: string): JavaPattern | null;
}

/** Each part of a name becomes a directory, so it must not lead out of the warehouse or into another table. */
export const isTableName = (name: string): boolean =>
  /^[\p{L}\p{N}_$-]{1,255}(\.[\p{L}\p{N}_$-]{1,255}){1,8}$/u.test(name) && !/\..+\.(meta)?data(\.|$)/.test(name);

export const NAME_RULE = 'must be NAMESPACE.TABLE, and consist of letters, digits, _, - and $';

/** The dots of a topic separate namespaces only if the topic is the whole name. */
export const withTopic = (table: string, topic: string): string =>
  table === TOPIC ? topic : table.replaceAll(TOPIC, () => topic.replaceAll('.', '_'));

/** Whether any record could be routed to a table. */
export function canRouteTo({ tables }: RoutingOptions, name: string): boolean {
  const fits = (table: string): boolean => {
    const parts = table.split(TOPIC);
    return parts.length === 1 ? table === name : name.startsWith(parts[0]!) && name.endsWith(parts.at(-1)!);
  };
  return isTableName(name) && (tables.length === 0 || tables.some(fits));
}

export function valueAt(value: unknown, path: readonly string[]): unknown {
  let part = value;
  for (const name of path)
    part = part instanceof Map ? (part.get(name) ?? null) : isFields(part) ? fieldOf(part, name) : null;
  return part;
}

/** Returns the function that lists a record's tables. That throws a DataError for an invalid name. */
export function createRouter({
  tables,
  routeField,
  patternOf,
}: RoutingOptions): (record: SinkRecord) => readonly string[] {
  const path = routeField?.split('.');
  const patterns = tables.map(patternOf);
  let last: { topic: string; route: unknown; names: string[] } | undefined;

  const choose = (topic: string, route: unknown): string[] => {
    if (path === undefined) return tables.map((table) => withTopic(table, topic));
    if (route === null) return [];
    if (typeof route === 'object')
      throw new DataError(`The route field ${routeField} must be a string, a number or a boolean`);
    if (tables.length === 0) return [String(route).toLowerCase()];
    return tables.filter((_, index) => patterns[index]?.test(String(route))).map((table) => withTopic(table, topic));
  };

  return ({ topic, value }) => {
    const route = path && valueAt(value, path);
    if (last?.topic !== topic || last.route !== route) {
      const names = choose(topic, route);
      if (!names.every(isTableName)) throw new DataError(`The name of the record's table ${NAME_RULE}`);
      last = { topic, route, names };
    }
    return last.names;
  };
}
