/** `/v1/metadata`: identifies the registry. */
import type { Endpoint } from './endpoint.ts';

/**
 * The release of Confluent's registry whose API this registry implements. Some tools use it to choose their requests.
 */
const API_VERSION = '8.3.1';

export const metadataEndpoints: readonly Endpoint[] = [
  {
    method: 'GET',
    path: '/v1/metadata/id',
    summary: 'Returns the IDs of the clusters',
    read: ({ clusters: { kafka, registry } }) => ({
      scope: { path: [], clusters: { 'kafka-cluster': kafka, 'schema-registry-cluster': registry } },
    }),
  },
  {
    method: 'GET',
    path: '/v1/metadata/version',
    summary: 'Returns the version of the API',
    read: () => ({ version: API_VERSION, commitId: 'skarab' }),
  },
];
