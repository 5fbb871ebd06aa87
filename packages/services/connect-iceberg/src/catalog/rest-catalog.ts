/** A catalog server. Source: the OpenAPI definition of Iceberg's REST catalog. */
import { PermanentError, type Properties } from '@skarab/connector';
import { joinLocation } from '../core/location.ts';
import { normalizeMetadata, type TableDefinition, type TableMetadata, type Update } from '../core/metadata.ts';
import { Storage, type Stores } from '../files/storage.ts';
import type { Context } from '../iceberg-settings.ts';
import { type Catalog, catalogProperties, type LoadedTable } from './catalog.ts';
import type { RestClient } from './rest-client.ts';

interface LoadResult {
  readonly metadata: TableMetadata;
  readonly config?: Properties | null;
  readonly 'storage-credentials'?: readonly { readonly prefix: string; readonly config: Properties }[] | null;
}

interface Page {
  readonly 'next-page-token'?: string | null;
  readonly namespaces?: readonly string[][];
  readonly identifiers?: readonly { readonly name: string }[];
}

/** The 404 of a proxy, which has no message, says nothing about a table. */
const NOT_FOUND = /^404 (?!without a JSON)/;
/** Some catalogs respond with 400 if a commit to another branch has taken the sequence number. */
const CONFLICT = /^40[49]|^400 .*sequence number/i;
const MAX_LIST_REQUESTS = 1000;

export class RestCatalog implements Catalog {
  readonly #client: RestClient;
  readonly #stores: Stores;
  #config: Properties;
  #isConfigured = false;

  constructor(context: Context, client: RestClient, stores: Stores) {
    this.#client = client;
    this.#stores = stores;
    this.#config = catalogProperties(context);
  }

  async check(): Promise<void> {
    if (this.#isConfigured) return;
    const { uri, warehouse } = this.#config;
    const url = new URL(
      joinLocation(uri!, `v1/config${warehouse ? `?warehouse=${encodeURIComponent(warehouse)}` : ''}`),
    );
    const { defaults, overrides } = (await this.#client.request<Record<string, Properties>>(url))!;
    this.#config = { ...defaults, ...this.#config, ...overrides };
    this.#isConfigured = true;
  }

  async load(name: string): Promise<LoadedTable | undefined> {
    const result = await this.#client.request<LoadResult>(await this.#tableUrl(name), undefined, NOT_FOUND);
    if (result === undefined) return undefined;
    const vended = (result['storage-credentials'] ?? []).toSorted((a, b) => b.prefix.length - a.prefix.length);
    const config = { ...this.#config, ...result.config };
    const configOf = (location: string) => ({
      ...config,
      ...vended.find(({ prefix }) => location.startsWith(prefix))?.config,
    });
    const metadata = normalizeMetadata(result.metadata);
    return { name, metadata, storage: new Storage(this.#stores, metadata.location, configOf) };
  }

  async create(name: string, definition: TableDefinition): Promise<void> {
    const namespace = name.split('.');
    const table = namespace.pop();
    // A principal may have the permission to create tables, but not namespaces.
    for (let depth = 1; depth <= namespace.length; depth++)
      await this.#client.request(
        await this.#url([]),
        { namespace: namespace.slice(0, depth), properties: {} },
        /^40[369]/,
      );
    await this.#client.request(
      await this.#url(namespace, 'tables'),
      { name: table, ...definition, 'stage-create': false },
      /^409/,
    );
  }

  async commit(base: LoadedTable, given: readonly Update[]): Promise<LoadedTable | undefined> {
    const requirements = [
      { type: 'assert-table-uuid', uuid: base.metadata['table-uuid'] },
      ...given.flatMap((update) => requirementsOf(update, base.metadata)),
    ];
    // Older catalogs accept only one snapshot in an update.
    const updates = given.flatMap<Update>((update) =>
      update.action === 'remove-snapshots'
        ? update['snapshot-ids'].map((id) => ({ ...update, 'snapshot-ids': [id] }))
        : update,
    );
    const result = await this.#client.request<LoadResult>(
      await this.#tableUrl(base.name),
      { requirements, updates },
      CONFLICT,
    );
    return result && { ...base, metadata: normalizeMetadata(result.metadata) };
  }

  async *list(root: readonly string[]): AsyncGenerator<string> {
    const namespaces = [root];
    const budget = { requests: MAX_LIST_REQUESTS };
    for (const namespace of namespaces) {
      const children = await this.#url([]);
      if (namespace.length > 0) {
        children.search = `parent=${this.#encode(namespace)}`;
        for await (const { identifiers = [] } of this.#pages(await this.#url(namespace, 'tables'), /^40[34]/, budget))
          yield* identifiers.map(({ name }) => [...namespace, name].join('.'));
      }
      // A catalog without nested namespaces rejects or ignores the parent.
      for await (const page of this.#pages(children, namespace.length > 0 ? /^40[0346]/ : undefined, budget))
        for (const child of page.namespaces ?? []) if (child.length > namespace.length) namespaces.push(child);
    }
  }

  close(): void {
    this.#client.close();
    this.#stores.close();
  }

  async *#pages(url: URL, expected: RegExp | undefined, budget: { requests: number }): AsyncGenerator<Page> {
    while (budget.requests-- > 0) {
      const page = (await this.#client.request<Page>(url, undefined, expected)) ?? {};
      yield page;
      if (!page['next-page-token']) return;
      url.searchParams.set('pageToken', page['next-page-token']);
    }
    throw new PermanentError(
      `The catalog has more than ${MAX_LIST_REQUESTS} pages of tables. Name a namespace in iceberg.tables.`,
    );
  }

  #tableUrl(name: string): Promise<URL> {
    const parts = name.split('.');
    return this.#url(parts.slice(0, -1), 'tables', encodeURIComponent(parts.at(-1)!));
  }

  async #url(namespace: readonly string[], ...rest: string[]): Promise<URL> {
    await this.check();
    const { uri, prefix = '' } = this.#config;
    return new URL(
      joinLocation(uri!, ...['v1', prefix, 'namespaces', this.#encode(namespace), ...rest].filter(Boolean)),
    );
  }

  #encode(namespace: readonly string[]): string {
    return namespace.map(encodeURIComponent).join(this.#config['namespace-separator'] ?? '%1F');
  }
}

function requirementsOf(update: Update, base: TableMetadata): object[] {
  const unchanged = (ref: string) => ({
    type: 'assert-ref-snapshot-id',
    ref,
    'snapshot-id': base.refs[ref]?.['snapshot-id'] ?? null,
  });
  if (update.action === 'set-snapshot-ref') return [unchanged(update['ref-name'])];
  if (update.action === 'remove-snapshots') return Object.keys(base.refs).map(unchanged);
  if (update.action !== 'add-schema') return [];
  return [
    { type: 'assert-current-schema-id', 'current-schema-id': base['current-schema-id'] },
    { type: 'assert-last-assigned-field-id', 'last-assigned-field-id': base['last-column-id'] },
  ];
}
