/**
 * The descriptor of an API, with its properties and codecs. Each generated message file exports one, for example
 * `fetchApi`.
 */
import type { ApiInfo, VersionRange } from './api-info.ts';
import type { Reader } from './reader.ts';
import type { Writer } from './writer.ts';

export interface Api<Request, Response> extends ApiInfo {
  encodeRequest(writer: Writer, request: Request, version: number): void;
  decodeRequest(reader: Reader, version: number): Request;
  encodeResponse(writer: Writer, response: Response, version: number): void;
  decodeResponse(reader: Reader, version: number): Response;
  /**
   * The paths of the error code fields in a response. Each path consists of property names separated by dots. An array
   * of structs needs no special syntax: the path continues into each of its elements.
   */
  readonly errorCodes: readonly string[];
}

/** An API whose message types are not known at compile time. */
export type AnyApi = Api<object, object>;

export type RequestOf<A extends AnyApi> = ReturnType<A['decodeRequest']>;

export type ResponseOf<A extends AnyApi> = ReturnType<A['decodeResponse']>;

/**
 * Returns a copy of the API that is restricted to a range of versions. If this lowers the maximum version, the copy's
 * latest version counts as stable.
 */
export function withVersions<Request, Response>(
  api: Api<Request, Response>,
  limits: Partial<VersionRange>,
): Api<Request, Response> {
  return {
    ...api,
    validVersions: { ...api.validVersions, ...limits },
    latestVersionUnstable: api.latestVersionUnstable && limits.max === undefined,
  };
}
