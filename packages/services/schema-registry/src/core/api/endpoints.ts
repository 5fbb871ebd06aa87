/** All endpoints of the REST API. */
import { deleteContext } from '../deletion.ts';
import { associationEndpoints } from './association-endpoints.ts';
import { compatibilityEndpoints } from './compatibility-endpoints.ts';
import type { Endpoint } from './endpoint.ts';
import { metadataEndpoints } from './metadata-endpoints.ts';
import { schemaEndpoints } from './schema-endpoints.ts';
import { settingEndpoints } from './setting-endpoints.ts';
import { subjectEndpoints } from './subject-endpoints.ts';

const all: readonly Endpoint[] = [
  { method: 'GET', path: '/', summary: 'Returns an empty object', read: () => ({}) },
  { method: 'POST', path: '/', summary: 'Returns an empty object', read: () => ({}) },
  ...subjectEndpoints,
  ...schemaEndpoints,
  ...settingEndpoints,
  ...compatibilityEndpoints,
  ...metadataEndpoints,
  ...associationEndpoints,
];

/** The endpoints, each of which is also served below `/contexts/:context`. */
export const endpoints: readonly Endpoint[] = [
  ...all,
  {
    method: 'DELETE',
    path: '/contexts/:context',
    summary: 'Deletes an empty context',
    statuses: [204],
    write: ({ state }, call) => deleteContext(state, call.context),
  },
  ...all.map((endpoint) => ({ ...endpoint, path: `/contexts/:context${endpoint.path}` })),
];
