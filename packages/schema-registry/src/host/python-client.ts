/**
 * confluent-kafka 2.16 for Python caches the text in the response to a registration, and its deserializer then takes that for a serialized Protobuf schema.
 * Without the text, it caches the serialized schema that it has sent, and can read what it writes.
 */
import { Buffer } from 'node:buffer';
import type { HttpRequest, HttpResponse } from '@skarab/http';
import type { Endpoint } from '../core/api/endpoint.ts';

/** Returns the response without the text if that client has registered a Protobuf schema, and any other response unchanged. */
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
