/** The endpoints below `/associations`, which map topics to subjects. */

import { deleteAssociations } from '../association-change.ts';
import type { StoredAssociation } from '../association-table.ts';
import { RestError } from '../rest-error.ts';
import type { ApiCall } from './api-call.ts';
import { ASSOCIATIONS, selectedAssociations } from './association-request.ts';
import { associate } from './association-updates.ts';
import { type Endpoint, withBody } from './endpoint.ts';
import { FILTER, PAGE, parameters } from './parameters.ts';
import { checkOperation } from './subject-access.ts';

const ANY_NAMESPACE = '-';

export const associationEndpoints: readonly Endpoint[] = [
  withBody({
    method: 'POST',
    path: '/associations',
    summary: 'Creates the associations of a resource',
    query: parameters('context', 'dryRun'),
    body: ASSOCIATIONS,
    write: (dependencies, call) => associate(dependencies, call, true),
  }),
  withBody({
    method: 'PUT',
    path: '/associations/resources/:resourceId',
    summary: 'Creates or changes the associations of a resource',
    query: parameters('context', 'dryRun'),
    body: ASSOCIATIONS,
    write: (dependencies, call) => associate(dependencies, call, false),
  }),
  {
    method: 'GET',
    path: '/associations/subjects/:subject',
    summary: 'Lists the associations of a subject',
    query: parameters(...FILTER, ...PAGE),
    read: ({ state }, call) => {
      checkOperation(call.access, 'Read', call.subject);
      return listed(call, state.associations.with('subject', call.subject));
    },
  },
  {
    method: 'GET',
    path: '/associations/resources/:resourceId',
    summary: 'Lists the associations of a resource',
    query: parameters(...FILTER, ...PAGE),
    read: ({ state }, call) => listed(call, state.associations.with('resourceId', call.pathPart('resourceId'))),
  },
  {
    method: 'GET',
    path: '/associations/resources/:namespace/:name',
    summary: 'Lists the associations of the resources with a name',
    query: parameters(...FILTER, ...PAGE),
    read: ({ state }, call) => {
      const namespace = call.pathPart('namespace');
      const named = state.associations.with('resourceName', call.pathPart('name'));
      const found = named.filter((one) => namespace === ANY_NAMESPACE || one.resourceNamespace === namespace);
      return listed(call, found);
    },
  },
  {
    method: 'DELETE',
    path: '/associations/resources/:resourceId',
    summary: 'Deletes the associations of a resource',
    query: parameters('cascadeLifecycle', 'dryRun', ...FILTER),
    statuses: [204],
    write: ({ state }, call) => {
      const id = call.pathPart('resourceId');
      const found = selectedAssociations(call, state.associations.with('resourceId', id));
      if (found.length === 0) throw new RestError(40410, `Association for '${id}' not found.`);
      const isCascading = call.query.cascadeLifecycle;
      for (const { subject, lifecycle } of found) {
        checkOperation(call.access, 'Write', subject);
        if (isCascading && lifecycle === 'STRONG') checkOperation(call.access, 'Delete', subject);
      }
      const records = deleteAssociations(state, found, isCascading);
      return { records: call.query.dryRun ? [] : records, result: undefined };
    },
  },
];

function listed(call: ApiCall, all: readonly StoredAssociation[]): readonly StoredAssociation[] {
  return call.page(selectedAssociations(call, all).filter(({ subject }) => call.access('Read', subject)));
}
