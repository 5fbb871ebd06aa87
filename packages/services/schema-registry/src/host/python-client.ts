/**
 * Works around a bug in confluent-kafka 2.16 for Python. That client caches the schema text from the response to a
 * registration, and its deserializer then mistakes the text for a serialized Protobuf schema. If the response has no
 * text, the client caches the serialized schema that it sent, which works.
 */
import { Buffer } from 'node:buffer';
import type { HttpRequest, HttpResponse } from '@skarab/http';
import type { Endpoint } from '../core/api/endpoint.ts';

/**
 * Removes the schema text from the response if the Python client has registered a Protobuf schema. Returns any other
 * response unchanged.
 */
export function forPythonClient(
  { method, path }: Endpoint,
  { headers }: HttpRequest,
  response: HttpResponse,
): HttpResponse {
  const { status, body } = response;
  const isRegistration =
    status === 200 && method === 'POST' && /^(\/contexts\/:context)?\/subjects\/:subject\/versions$/.test(path);
  if (!isRegistration || !String(headers['confluent-client-version']).startsWith('python/')) return response;
  const { id, version, guid, schemaType } = JSON.parse(Buffer.from(body as string | Uint8Array).toString());
  return schemaType === 'PROTOBUF' ? { ...response, body: JSON.stringify({ id, version, guid }) } : response;
}
