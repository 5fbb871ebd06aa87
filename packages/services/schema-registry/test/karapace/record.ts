/**
 * Records the responses of an empty registry: `node record.ts http://127.0.0.1:8081 > responses.json`. Start Karapace
 * 5.0.3 with `KARAPACE_KARAPACE_REGISTRY=true KARAPACE_BOOTSTRAP_URI=HOST:PORT python -m karapace`.
 */
import { requests } from './requests.ts';

const [url = 'http://127.0.0.1:8081'] = process.argv.slice(2);
const responses: string[] = [];
for (const [request, body] of requests) {
  const [method = '', path = ''] = request.split(' ');
  const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' };
  const response = await fetch(`${url}${path}`, {
    method,
    headers,
    ...(body !== undefined && { body: JSON.stringify(body) }),
  });
  responses.push(`  [${response.status}, ${JSON.stringify(await response.json())}]`);
}
process.stdout.write(`[\n${responses.join(',\n')}\n]\n`);
