/**
 * A schema registry in memory for tests, with the calls that serializers use. It accepts every schema that it can
 * parse.
 */
import { createHash } from 'node:crypto';
import { hexUuid } from '@skarab/base';
import { collectReferences, ProtobufSchema, parseSchema, SchemaError } from '@skarab/schemas';
import type { Fetch } from '../registry/registry-http.ts';
import type { RegisteredSchema, SchemaDefinition } from '../registry/schema-registry.ts';

/** The HTTP status and the JSON body with which the stub responds. */
export interface StubResponse {
  readonly status: number;
  readonly body: unknown;
}

type Version = RegisteredSchema & { readonly subject: string; readonly version: number };

const NO_SUBJECT = { status: 404, body: { error_code: 40401, message: 'Subject not found.' } };
const NO_SCHEMA = { status: 404, body: { error_code: 40403, message: 'Schema not found' } };

/**
 * An in-memory schema registry for tests. It serves the calls that serializers make, and accepts every schema that it
 * can parse.
 */
export class RegistryStub {
  /** The requests so far, such as `GET /schemas/ids/1`. */
  readonly calls: string[] = [];
  readonly #schemas: RegisteredSchema[] = [];
  readonly #subjects = new Map<string, Version[]>();

  /** Pass this as the option `fetch` of a registry client. */
  readonly fetch: Fetch = async (url, { method = 'GET', body }) => {
    const { status, body: result } = this.handle(method, url, typeof body === 'string' ? JSON.parse(body) : undefined);
    return Response.json(result, { status });
  };

  /** Serves one request. `body` is the parsed JSON. */
  handle(method: string, url: string, body?: unknown): StubResponse {
    const { pathname, searchParams } = new URL(url, 'http://stub');
    this.calls.push(`${method} ${pathname}`);
    const [collection, subject = '', kind, wantedVersion] = pathname.slice(1).split('/').map(decodeURIComponent);
    const isSerialized = searchParams.get('format') === 'serialized';

    const found = (schema: RegisteredSchema | undefined, otherwise: StubResponse): StubResponse =>
      schema === undefined ? otherwise : { status: 200, body: isSerialized ? this.#serialized(schema) : schema };
    if (collection === 'schemas') {
      const wanted = kind ?? '';
      const ids = this.#schemas.filter(({ guid }) => guid === wanted).map(({ id }) => ({ context: '.', id }));
      if (wantedVersion === 'ids') return { status: 200, body: ids };
      return found(
        this.#schemas.find(({ id, guid }) => String(id) === wanted || guid === wanted),
        NO_SCHEMA,
      );
    }
    if (collection !== 'subjects') return NO_SUBJECT;

    const versions = this.#subjects.get(subject) ?? [];
    if (method === 'GET' && kind === 'versions' && !wantedVersion && versions.length > 0)
      return { status: 200, body: versions.map(({ version }) => version) };
    if (method === 'GET')
      return found(wantedVersion === 'latest' ? versions.at(-1) : versions[Number(wantedVersion) - 1], NO_SUBJECT);

    try {
      const schema = this.#identify(body as SchemaDefinition);
      const known = versions.find(({ id }) => id === schema.id);
      if (kind !== 'versions') return found(known, NO_SCHEMA);
      const version = known?.version ?? versions.length + 1;
      if (known === undefined) this.#subjects.set(subject, [...versions, { ...schema, subject, version }]);
      // Leave out the schema's text, which confluent-kafka for Python would mistake for a serialized schema.
      return { status: 200, body: { id: schema.id, guid: schema.guid, version } };
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error;
      return { status: 422, body: { error_code: 42201, message: error.message } };
    }
  }

  /** Equal schemas have the same ID in all subjects. */
  #identify({ schema: text, schemaType = 'AVRO', references = [] }: SchemaDefinition): RegisteredSchema {
    const schema = parseSchema(schemaType, text, this.#namedSchemas(references)).canonicalText();
    const hash = createHash('md5')
      .update(JSON.stringify([schemaType, schema, references]))
      .digest();
    const guid = hexUuid(hash);
    const known = this.#schemas.find((registered) => registered.guid === guid);
    if (known !== undefined) return known;
    const registered = { id: this.#schemas.length + 1, guid, schemaType, schema, references };
    this.#schemas.push(registered);
    return registered;
  }

  #namedSchemas(references: SchemaDefinition['references']) {
    const search = collectReferences(references);
    let step = search.next();
    while (!step.done) {
      const { subject, version } = step.value;
      const used = this.#subjects.get(subject)?.[version - 1];
      if (used === undefined) throw new SchemaError(`No schema reference found for ${subject}, version ${version}`);
      step = search.next(used);
    }
    return step.value;
  }

  /** Returns a Protobuf schema in the serialized form that most clients request. */
  #serialized(registered: RegisteredSchema): RegisteredSchema {
    if (registered.schemaType !== 'PROTOBUF') return registered;
    const references = this.#namedSchemas(registered.references);
    return { ...registered, schema: new ProtobufSchema(registered.schema, references).serializedText() };
  }
}
