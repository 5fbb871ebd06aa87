/**
 * The form of everything that version 3 returns: a kind, metadata with the resource's own URL and name, its fields, and links to related resources.
 */

/** The segments of a path below the cluster, such as `['topics', 'orders', 'partitions', 0]`. */
export type ResourcePath = readonly (string | number)[];

export type Resource = Readonly<Record<string, unknown>>;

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

  related(...path: ResourcePath): Resource {
    return { related: this.#urlOf(path) };
  }

  one(kind: string, path: ResourcePath, fields: Resource): Resource {
    const names = [`crn:///kafka=${this.clusterId}`];
    for (let i = 0; i < path.length; i += 2) {
      const type = SINGULARS[path[i]!] ?? path[i]!;
      names.push(path[i + 1] === undefined ? String(type) : `${type}=${path[i + 1]}`);
    }
    const metadata = { self: this.#urlOf(path), resource_name: names.join('/') };
    return { kind, metadata, cluster_id: this.clusterId, ...fields };
  }

  /** `query` is the query of the URL, including the question mark. */
  list(kind: string, path: ResourcePath, data: readonly Resource[], query = ''): Resource {
    return { kind, metadata: { self: `${this.#urlOf(path)}${query}`, next: null }, data };
  }

  #urlOf(path: ResourcePath): string {
    return [this.#clusterUrl, ...path.map((part) => encodeURIComponent(part))].join('/');
  }
}
