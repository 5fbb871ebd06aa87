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
  /** Where responses have error codes: property names separated by dots, the same for structs and arrays of structs. */
  readonly errorCodes: readonly string[];
}

/** An API whose message types are not known at compile time. */
export type AnyApi = Api<object, object>;

export type RequestOf<A extends AnyApi> = ReturnType<A['decodeRequest']>;

export type ResponseOf<A extends AnyApi> = ReturnType<A['decodeResponse']>;

/** Returns the API limited to some of its versions. With a lower maximum, the highest version is stable. */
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
