/**
 * The envelope of every v3 response: a kind, metadata with the resource's URL and name, its fields, and links to
 * related resources.
 */
import { type Schema, type Shape, titled } from '@skarab/http/api';
import * as v from 'valibot';

/** The segments of a path below the cluster, such as `['topics', 'orders', 'partitions', 0]`. */
export type ResourcePath = readonly (string | number)[];

export const LINK = titled('Relationship', v.object({ related: v.string() }));
const METADATA = titled('ResourceMetadata', v.object({ self: v.string(), resource_name: v.optional(v.string()) }));
const LIST_METADATA = titled('ListMetadata', v.object({ self: v.string(), next: v.nullable(v.string()) }));

type Resource<Fields> = Fields & { readonly kind: string; readonly metadata: Shape<typeof METADATA> };

interface ResourceList<Fields> {
  readonly kind: string;
  readonly metadata: Shape<typeof LIST_METADATA>;
  readonly data: readonly Resource<Fields>[];
}

/**
 * A kind of resource. `one` is the declaration for routes that return a single resource, and `list` for routes that
 * return a list.
 */
export interface ResourceKind<Fields> {
  readonly name: string;
  readonly one: { readonly returns: Schema<Resource<Fields>> };
  readonly list: { readonly returns: Schema<ResourceList<Fields>> };
}

/** Defines a kind of resource. `fields` are its fields besides `kind`, `metadata` and `cluster_id`. */
export function resourceKind<Entries extends v.ObjectEntries>(name: string, fields: Entries) {
  const one: Schema = titled(
    name,
    v.object({ kind: v.literal(name), metadata: METADATA, cluster_id: v.string(), ...fields }),
  );
  const list: Schema = v.object({ kind: v.literal(`${name}List`), metadata: LIST_METADATA, data: v.array(one) });
  type Kind = ResourceKind<Shape<v.ObjectSchema<Entries, undefined>>>;
  return { name, one: { returns: one }, list: { returns: list } } as Kind;
}

/** Maps the segments of a URL to the singular forms that `resource_name` uses. */
const SINGULARS: Readonly<Record<string, string>> = {
  topics: 'topic',
  partitions: 'partition',
  replicas: 'replica',
  brokers: 'broker',
  configs: 'config',
  'broker-configs': 'broker-config',
  'consumer-groups': 'consumer-group',
  consumers: 'consumer',
  assignments: 'assignment',
  lags: 'lag',
  offset: 'offset_type=earliest_and_latest',
};

export class Resources {
  readonly clusterId: string;
  readonly #clusterUrl: string;

  /** `root` is the URL of the API, up to `/v3`. */
  constructor(root: string, clusterId: string) {
    this.clusterId = clusterId;
    this.#clusterUrl = `${root}/clusters/${encodeURIComponent(clusterId)}`;
  }

  related(...path: ResourcePath): Shape<typeof LINK> {
    return { related: this.#urlOf(path) };
  }

  one<Fields>(kind: ResourceKind<Fields>, path: ResourcePath, fields: NoInfer<Fields>): Resource<Fields> {
    const names = [`crn:///kafka=${this.clusterId}`];
    for (let i = 0; i < path.length; i += 2) {
      const type = SINGULARS[path[i]!] ?? path[i]!;
      names.push(path[i + 1] === undefined ? String(type) : `${type}=${path[i + 1]}`);
    }
    const metadata = { self: this.#urlOf(path), resource_name: names.join('/') };
    return { kind: kind.name, metadata, cluster_id: this.clusterId, ...fields };
  }

  /** Builds a list response. `query` is appended to its `self` URL, and includes the question mark. */
  list<Fields>(kind: ResourceKind<Fields>, path: ResourcePath, data: readonly Resource<Fields>[], query = '') {
    return { kind: `${kind.name}List`, metadata: { self: `${this.#urlOf(path)}${query}`, next: null }, data };
  }

  #urlOf(path: ResourcePath): string {
    return [this.#clusterUrl, ...path.map((part) => encodeURIComponent(part))].join('/');
  }
}
