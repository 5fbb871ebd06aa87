/** The endpoints below `/compatibility`, which check a schema without registering it. */

import type { Steps } from '@skarab/base';
import { type Findings, findIncompatibilities, versionsToCheck } from '../compatibility.ts';
import { inheriting, withContract } from '../data-contract.ts';
import type { SubjectVersion } from '../registry-state.ts';
import { RestError, versionNotFound } from '../rest-error.ts';
import { findVersion, parseVersion, type RegistryParts } from '../schema-lookup.ts';
import type { ApiCall } from './api-call.ts';
import { SCHEMA, type SchemaBody } from './bodies.ts';
import { type Endpoint, withBody } from './endpoint.ts';
import { parameters } from './parameters.ts';
import { schemaIn } from './selection.ts';

export const compatibilityEndpoints: readonly Endpoint[] = [
  // Serve the path with and without a trailing slash, because Confluent's Java client adds one.
  ...['', '/'].map((end) =>
    withBody({
      method: 'POST',
      path: `/compatibility/subjects/:subject/versions${end}`,
      summary: 'Checks a schema as a registration would',
      query: parameters('verbose'),
      body: SCHEMA,
      read: (parts, call) => check(parts, call),
    }),
  ),
  withBody({
    method: 'POST',
    path: '/compatibility/subjects/:subject/versions/:version',
    summary: 'Checks a schema against one version',
    query: parameters('verbose'),
    body: SCHEMA,
    read: (parts, call) => {
      const { subject, version } = call;
      const { state } = parts;
      const number = parseVersion(version);
      if (state.versionsOf(subject).some(({ isDeleted }) => !isDeleted))
        return check(parts, call, [findVersion(state, subject, version)]);
      // If the subject has no version yet, there is nothing to be incompatible with.
      if (number === 'latest') return check(parts, call, []);
      throw versionNotFound(version);
    },
  }),
];

/** Checks the request's schema against `versions`, by default those of the subject. With the parameter `verbose`, an invalid schema is reported as incompatible instead of as an error. */
function* check(parts: RegistryParts, call: ApiCall<SchemaBody>, versions?: readonly SubjectVersion[]): Steps<object> {
  const isVerbose = call.query.verbose;
  try {
    const { messages, warnings } = yield* reasons(parts, call, versions);
    // Confluent's Java client treats any message as a rejection, so warnings have a separate field.
    const details = warnings.length === 0 ? { messages } : { messages, warnings };
    return { is_compatible: messages.length === 0, ...(isVerbose && details) };
  } catch (error) {
    if (!isVerbose || !(error instanceof RestError) || error.errorCode !== 42201) throw error;
    return { is_compatible: false, messages: [error.message] };
  }
}

function reasons(
  { state, parser }: RegistryParts,
  call: ApiCall<SchemaBody>,
  versions?: readonly SubjectVersion[],
): Steps<Findings> {
  const { subject } = call;
  const config = state.config(subject);
  const content = withContract(config, inheriting(state.latestSchema(subject), schemaIn(state, call)));
  const others = versionsToCheck(config, versions ?? state.versionsOf(subject), content);
  return findIncompatibilities(parser, config, subject, content, others);
}
