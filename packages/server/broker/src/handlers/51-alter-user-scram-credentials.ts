/**
 * AlterUserScramCredentials (51), version 0: sets and removes SCRAM credentials of users (KIP-554, KIP-900). The
 * controller handles it.
 *
 * Clients send salted hashes, never passwords.
 */
import type { ControllerApi } from '@skarab/metadata';
import { defaultErrorMessage, newAlterUserScramCredentialsResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const alterUserScramCredentialsHandler = (controller: ControllerApi) =>
  controllerHandler(
    controller,
    'alterUserScramCredentials',
    'ALTER',
    ({ deletions, upsertions }, errorCode, _context, text) => {
      const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
      const errorMessage = text ?? defaultErrorMessage(errorCode);
      const results = [...users].sort().map((user) => ({ user, errorCode, errorMessage }));
      return newAlterUserScramCredentialsResponse({ results });
    },
  );
