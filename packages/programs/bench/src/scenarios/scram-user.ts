/** Creates the SCRAM user that the load generators use to authenticate. */
import { randomBytes } from 'node:crypto';
import type { ClientConnection } from '@skarab/connections';
import {
  alterUserScramCredentialsApi,
  ErrorCode,
  errorName,
  newAlterUserScramCredentialsRequest,
  newScramCredentialUpsertion,
} from '@skarab/protocol';
import { MIN_SCRAM_ITERATIONS, SCRAM_SHA_256, saltPassword } from '@skarab/security';

export const USER = 'bench';
export const PASSWORD = 'secret';

/** The ID of the mechanism SCRAM-SHA-256 in the Kafka protocol. */
const SCRAM_SHA_256_ID = 1;

/** Creates the SCRAM-SHA-256 credential of the benchmark's user. */
export async function createUser(client: ClientConnection): Promise<void> {
  const salt = randomBytes(16);
  const upsertion = newScramCredentialUpsertion({
    name: USER,
    mechanism: SCRAM_SHA_256_ID,
    iterations: MIN_SCRAM_ITERATIONS,
    salt,
    saltedPassword: await saltPassword(SCRAM_SHA_256, PASSWORD, salt, MIN_SCRAM_ITERATIONS),
  });
  const request = newAlterUserScramCredentialsRequest({ upsertions: [upsertion] });
  const { results } = await client.send(alterUserScramCredentialsApi, request);
  const { errorCode } = results[0]!;
  if (errorCode !== ErrorCode.NONE) throw new Error(`cannot create the user: ${errorName(errorCode)}`);
}
