/** Compares requests and responses with the gateway's own description of its API, so that the description is true. */
import assert from 'node:assert/strict';
import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js';

/** A request that was made, and its response. */
export interface Made {
  readonly method: string;
  readonly url: string;
  readonly contentType?: string | undefined;
  readonly request: string;
  readonly status: number;
  readonly response: string;
}

interface Content {
  readonly content?: Readonly<Record<string, { readonly schema: object }>>;
}

interface Operation {
  readonly requestBody?: Content;
  readonly responses: Readonly<Record<string, Content>>;
}

interface Description {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: object;
}

const descriptions = new Map<string, Promise<DescribedApi>>();

/** @throws AssertionError if the description says something else. */
export async function compareWithDescription(made: Made): Promise<void> {
  const { origin } = new URL(made.url);
  const description = descriptions.get(origin) ?? DescribedApi.read(origin);
  descriptions.set(origin, description);
  (await description).compare(made);
}

class DescribedApi {
  readonly #description: Description;
  readonly #ajv: Ajv2020;
  readonly #validators = new Map<object, ValidateFunction>();

  static async read(origin: string): Promise<DescribedApi> {
    return new DescribedApi((await (await fetch(`${origin}/openapi.json`)).json()) as Description);
  }

  constructor(description: Description) {
    // Forbid additional properties only in this test, so that an undescribed field is an error.
    this.#description = JSON.parse(JSON.stringify(description), (_name, value) =>
      value?.properties === undefined ? value : { additionalProperties: false, ...value },
    );
    this.#ajv = new Ajv2020({ strict: false, allErrors: true });
    this.#ajv.addSchema({ $id: 'api:', components: this.#description.components });
  }

  compare({ method, url, contentType, request, status, response }: Made): void {
    const call = `${method} ${new URL(url).pathname}`;
    const operation = this.#find(method, new URL(url).pathname);
    // Requests for unknown paths are tests of errors.
    if (operation === undefined) {
      assert.ok(status >= 400, `${call} is not described`);
      return;
    }
    const { requestBody, responses } = operation;
    this.#check(`the response of ${call} with ${status}`, (responses[status] ?? responses['default'])!, response);
    if (status >= 300) return;
    assert.ok(status in responses, `${call} responds with ${status}, which is not described`);
    if (requestBody === undefined) assert.equal(request, '', `${call} has a request body that is not described`);
    else if (request !== '') this.#check(`the request of ${call}`, requestBody, request, contentType);
  }

  #find(method: string, path: string): Operation | undefined {
    const found = Object.entries(this.#description.paths).find(([template, operations]) => {
      const pattern = template.replaceAll(/\{\w+\}/g, '[^/]+');
      return method.toLowerCase() in operations && new RegExp(`^(/kafka)?${pattern}/?$`).test(path);
    });
    return found?.[1][method.toLowerCase()];
  }

  #check(what: string, { content = {} }: Content, text: string, contentType?: string): void {
    const all = Object.entries(content);
    if (all.length === 0) assert.equal(text, '', what);
    const [type, { schema }] = all.find(([name]) => name === contentType) ?? all[0] ?? ['', { schema: {} }];
    if (!type.endsWith('json')) return;
    const validate =
      this.#validators.get(schema) ??
      this.#ajv.compile(
        JSON.parse(JSON.stringify(schema), (name, value) => (name === '$ref' ? `api:${value}` : value)),
      );
    this.#validators.set(schema, validate);
    // Streams have one value on each line.
    const values = isJson(text) ? [text] : text.split('\n').filter((line) => line !== '');
    for (const value of values)
      assert.ok(validate(JSON.parse(value)), `${what}: ${this.#ajv.errorsText(validate.errors)}\n${value}`);
  }
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
