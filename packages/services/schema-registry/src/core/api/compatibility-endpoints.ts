/** The endpoints below `/compatibility`, which check a schema without registering it. */

import type { Steps } from '@skarab/base';
import { type CompatibilityResult, findIncompatibilities, versionsToCheck } from '../compatibility.ts';
import { inheritContract, withContract } from '../data-contract.ts';
import type { SubjectVersion } from '../registry-state.ts';
import { RestError, versionNotFound } from '../rest-error.ts';
import { findVersion, parseVersion, type RegistryDependencies } from '../schema-lookup.ts';
import type { ApiCall } from './api-call.ts';
import { SCHEMA, type SchemaBody } from './bodies.ts';
import { type Endpoint, withBody } from './endpoint.ts';
import { parameters } from './parameters.ts';
import { parseRequestSchema } from './selection.ts';

export const compatibilityEndpoints: readonly Endpoint[] = [
  // Serve the path with and without a trailing slash, because Confluent's Java client adds one.
  ...['', '/'].map((end) =>
    withBody({
      method: 'POST',
      path: `/compatibility/subjects/:subject/versions${end}`,
      summary: 'Checks a schema as a registration would',
      query: parameters('verbose'),
      body: SCHEMA,
      read: (dependencies, call) => check(dependencies, call),
    }),
  ),
  withBody({
    method: 'POST',
    path: '/compatibility/subjects/:subject/versions/:version',
    summary: 'Checks a schema against one version',
    query: parameters('verbose'),
    body: SCHEMA,
    read: (dependencies, call) => {
      const { subject, version } = call;
      const { state } = dependencies;
      const number = parseVersion(version);
      if (state.versionsOf(subject).some(({ isDeleted }) => !isDeleted))
        return check(dependencies, call, [findVersion(state, subject, version)]);
      // If the subject has no version yet, there is nothing to be incompatible with.
      if (number === 'latest') return check(dependencies, call, []);
      throw versionNotFound(version);
    },
  }),
];

/**
 * Checks the request's schema against `versions`, which default to the subject's versions. With the parameter
 * `verbose`, an invalid schema is reported as incompatible instead of as an error.
 */
function* check(
  dependencies: RegistryDependencies,
  call: ApiCall<SchemaBody>,
  versions?: readonly SubjectVersion[],
): Steps<object> {
  const isVerbose = call.query.verbose;
  try {
    const { messages, warnings } = yield* collectReasons(dependencies, call, versions);
    // Confluent's Java client treats any message as a rejection, so warnings have a separate field.
    const details = warnings.length === 0 ? { messages } : { messages, warnings };
    return { is_compatible: messages.length === 0, ...(isVerbose && details) };
  } catch (error) {
    if (!isVerbose || !(error instanceof RestError) || error.errorCode !== 42201) throw error;
    return { is_compatible: false, messages: [error.message] };
  }
}

function collectReasons(
  { state, parser }: RegistryDependencies,
  call: ApiCall<SchemaBody>,
  versions?: readonly SubjectVersion[],
): Steps<CompatibilityResult> {
  const { subject } = call;
  const config = state.config(subject);
  const content = withContract(config, inheritContract(state.latestSchema(subject), parseRequestSchema(state, call)));
  const others = versionsToCheck(config, versions ?? state.versionsOf(subject), content);
  return findIncompatibilities(parser, config, subject, content, others);
}
