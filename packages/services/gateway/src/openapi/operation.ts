import type { Schema } from './schema.ts';

/** The schema of each content type. */
export type Content = Readonly<Record<string, Schema>>;

/** What a description says about a call besides its path and summary. */
export interface Operation {
  /** The query parameters, which are all optional. */
  readonly query?: Readonly<Record<string, Schema>>;
  /** Headers of the request, which are all optional. */
  readonly headers?: Readonly<Record<string, Schema>>;
  readonly request?: Content;
  /** The content of each response, by status. A response without a body has `NOTHING`. */
  readonly responses: Readonly<Record<number, Content>>;
}

/** Operations by method and path, such as `GET /topics/{topic}`. */
export type Operations = Readonly<Record<string, Operation>>;

/** The schemas that `ref` refers to, by name. */
export type Components = Readonly<Record<string, Schema>>;

export const NOTHING: Content = {};

export function jsonOf(schema: Schema): Content {
  return { 'application/json': schema };
}

export function returns(schema: Schema, status = 200): Pick<Operation, 'responses'> {
  return { responses: { [status]: jsonOf(schema) } };
}

export const RETURNS_NOTHING: Pick<Operation, 'responses'> = { responses: { 204: NOTHING } };
