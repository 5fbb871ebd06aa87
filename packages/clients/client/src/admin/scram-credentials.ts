/**
 * The SCRAM credentials of users.
 */
import type { KafkaError, Random } from '@skarab/base';
import { alterUserScramCredentialsApi, describeUserScramCredentialsApi } from '@skarab/protocol';
import { SCRAM_SHA_256, SCRAM_SHA_512, saltPassword } from '@skarab/security';
import type { AdminCluster } from './admin-cluster.ts';
import type { Outcomes } from './outcomes.ts';
import { errorIn } from './response-errors.ts';

/** The SCRAM mechanisms that Kafka supports. */
export type ScramMechanismName = 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

/** The public part of a SCRAM credential. Brokers never return the salt or the keys. */
export interface ScramCredential {
  /** The SASL mechanism with which the user can authenticate. */
  readonly mechanism: ScramMechanismName;
  /** The iteration count with which the password was hashed. */
  readonly iterations: number;
}

/** A result of `Admin.describeScramCredentials`. */
export interface ScramUser {
  /** The user name, without `User:`. */
  readonly user: string;
  /** One entry for each mechanism for which the user has a password. */
  readonly credentials: readonly ScramCredential[];
}

/** Sets or deletes the credential of one user for one mechanism. */
export interface ScramChange {
  /** The user name, without `User:`. */
  readonly user: string;
  /** The SASL mechanism that the password is for. A user has a separate password for each. */
  readonly mechanism: ScramMechanismName;
  /** The new password, or null to delete the credential. The client sends only a salted hash of the password. */
  readonly password: string | null;
  /** The iteration count of the hash. Default: 4096, the lowest that Kafka accepts. */
  readonly iterations?: number | undefined;
  /**
   * The salt of the hash. Default: 16 random bytes. A new salt makes authentications in progress fail, even if the
   * password stays the same.
   */
  readonly salt?: Uint8Array | undefined;
}

/** The mechanisms, indexed by their number in the protocol. Source: org.apache.kafka.clients.admin.ScramMechanism. */
const MECHANISMS = [undefined, SCRAM_SHA_256, SCRAM_SHA_512];
const DEFAULT_ITERATIONS = 4096;
const SALT_BYTES = 16;

const idOf = (mechanism: ScramMechanismName): number => MECHANISMS.findIndex((known) => known?.name === mechanism);

/** Describes the credentials of the given users. Without `users`, describes every user who has credentials. */
export async function describeScramCredentials(
  access: AdminCluster,
  users?: readonly string[],
): Promise<Outcomes<ScramUser>> {
  // Null also means all users, but JVM Kafka 4.3 then never responds to a request that it rejects.
  const request = { users: (users ?? []).map((name) => ({ name })) };
  const { results } = await access.call(describeUserScramCredentialsApi, request);
  return new Map(
    results.map((result) => {
      const credentials = result.credentialInfos.map(({ mechanism, iterations }) => ({
        mechanism: MECHANISMS[mechanism]!.name,
        iterations,
      }));
      return [result.user, errorIn(result) ?? { user: result.user, credentials }];
    }),
  );
}

/** Sets and deletes credentials, and returns the outcome of each user. */
export async function alterScramCredentials(
  access: AdminCluster,
  changes: readonly ScramChange[],
): Promise<Outcomes<true>> {
  const { random }: { readonly random: Random } = access.cluster.settings;
  const upsertions = changes.flatMap((change) => {
    const { user: name, mechanism, password, iterations = DEFAULT_ITERATIONS } = change;
    if (password === null) return [];
    const salt = change.salt ?? random.bytes(SALT_BYTES);
    return saltPassword(MECHANISMS[idOf(mechanism)]!, password, salt, iterations).then((saltedPassword) => {
      return { name, mechanism: idOf(mechanism), iterations, salt, saltedPassword };
    });
  });

  const deletions = changes
    .filter(({ password }) => password === null)
    .map(({ user: name, mechanism }) => ({ name, mechanism: idOf(mechanism) }));
  const request = { deletions, upsertions: await Promise.all(upsertions) };
  const { results } = await access.send(alterUserScramCredentialsApi, request);
  return new Map<string, true | KafkaError>(results.map((result) => [result.user, errorIn(result) ?? true]));
}
