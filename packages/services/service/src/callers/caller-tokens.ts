/**
 * Creates the delegation tokens with which the service acts in its callers' names (KIP-373). The service needs the
 * permission CreateTokens on those users.
 *
 * A token lives for an hour at most, so the tokens of a service that has crashed expire by themselves.
 */
import { type Clock, KafkaError, type Logger, type Random } from '@skarab/base';
import type { Admin, Kafka } from '@skarab/client';
import { HttpError } from '@skarab/http';
import { type SaslClient, scramClient, scramMechanism } from '@skarab/security';

export type TokenMechanism = 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

export interface CallerTokensOptions {
  readonly mechanism: TokenMechanism;
  /** The cluster, with the service's own credentials. */
  readonly kafka: Kafka;
  /** Returns the service's own admin client. */
  readonly admin: () => Admin;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export interface CallerToken {
  /** The SASL client that authenticates with the token. */
  readonly client: SaslClient;
  readonly hmac: Uint8Array;
  readonly lifetimeMs: number;
}

const LIFETIME_MS = 3_600_000;
/** How long brokers may take to learn about a new token. */
const PROPAGATION_MS = 5000;
const EXPIRE_TIMEOUT_MS = 5000;

export class CallerTokens {
  readonly #options: CallerTokensOptions;
  /** The service's own principal name, which it can only learn from a broker. */
  #ownPrincipal: Promise<string> | undefined;

  constructor(options: CallerTokensOptions) {
    this.#options = options;
  }

  get mechanism(): TokenMechanism {
    return this.#options.mechanism;
  }

  /**
   * Creates a token for `owner`, and resolves once all brokers accept it.
   *
   * @throws HttpError 403 if this service may not act for `owner`.
   * @throws HttpError 503 if the token cannot be created for another reason.
   */
  async create(owner: string): Promise<CallerToken> {
    const { mechanism, admin, random, logger } = this.#options;

    try {
      // The service must be a renewer, because only a token's owner and renewers may expire it.
      const renewers = [await this.#findOwnPrincipal()];
      const token = await admin().createDelegationToken({ owner, renewers, maxLifetimeMs: LIFETIME_MS });
      const { tokenId, hmac, issueTimestamp, expiryTimestamp } = token;

      const client = scramClient({
        mechanism: scramMechanism(mechanism)!,
        user: tokenId,
        password: hmac.toString('base64'),
        isToken: true,
        random,
      });
      await this.#untilKnown(client).catch(async (error: unknown) => {
        await this.expire(token);
        throw error;
      });
      return { client, hmac, lifetimeMs: expiryTimestamp - issueTimestamp };
    } catch (error) {
      logger.warn({ owner, error: String(error) }, 'cannot authenticate to Kafka in the name of a caller');
      if (codeOf(error) === 'DELEGATION_TOKEN_AUTHORIZATION_FAILED')
        throw new HttpError(403, `this service may not act for ${owner}: it needs the permission CreateTokens`);
      throw new HttpError(503, `this service cannot authenticate to Kafka in the name of ${owner}`);
    }
  }

  /** Expires a token now. A failure is only logged, so this never rejects. */
  async expire({ hmac }: Pick<CallerToken, 'hmac'>): Promise<void> {
    try {
      await this.#options.admin().expireDelegationToken(hmac, { timeoutMs: EXPIRE_TIMEOUT_MS });
    } catch (error) {
      this.#options.logger.warn({ error: String(error) }, 'a delegation token stays valid until it expires');
    }
  }

  /** Finds the service's principal by creating a throwaway token, because the response names the requester. */
  #findOwnPrincipal(): Promise<string> {
    const ownPrincipal =
      this.#ownPrincipal ?? this.#options.admin().createDelegationToken({ maxLifetimeMs: 1 }).then(requesterOf);
    this.#ownPrincipal = ownPrincipal;
    ownPrincipal.catch(() => {
      this.#ownPrincipal = undefined;
    });
    return ownPrincipal;
  }

  /**
   * Resolves when the token has been accepted by each broker that responds.
   *
   * @throws ClientError
   */
  async #untilKnown(client: SaslClient): Promise<void> {
    const { kafka, admin, clock } = this.#options;
    const endMs = clock.monotonicMs() + PROPAGATION_MS;
    const { nodes } = await admin().describeCluster();
    await using probe = kafka.withSasl(client).admin();

    const check = async (nodeId: number): Promise<void> => {
      let rejection: unknown;
      for (;;) {
        const timeoutMs = Math.max(1, endMs - clock.monotonicMs());
        try {
          await probe.describeFeatures({ nodeId, timeoutMs });
          return;
        } catch (error) {
          // Remember the rejection. The client backs off before it reconnects, so its last attempt may end in a
          // timeout, which would hide the real error.
          if (codeOf(error) === 'AUTHENTICATION') rejection = error;
          // Ignore a broker that does not respond, because callers cannot reach it either.
          else if (rejection === undefined) return;
          if (clock.monotonicMs() >= endMs) throw rejection;
        }
      }
    };

    await Promise.all(nodes.map(({ nodeId }) => check(nodeId)));
  }
}

const requesterOf = ({ requester }: { readonly requester: string }): string => requester;

function codeOf(error: unknown): string | undefined {
  return error instanceof KafkaError ? error.code : undefined;
}
