/**
 * Creates the validator for clients' OAuth tokens from a listener's configuration.
 *
 * As in Kafka, unsigned tokens are accepted unless the listener configures the validator for signed ones.
 * Source: org.apache.kafka.common.network.SaslChannelBuilder, OAuthBearerValidatorCallbackHandler.
 */
import { type Clock, ConfigError, type Logger } from '@skarab/base';
import { type BearerCheck, checkUnsecuredToken, type OAuthConfigs, signedTokens } from '@skarab/security';

const VALIDATOR = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler';
const OF_VALIDATOR = [
  'sasl.oauthbearer.jwks.endpoint.url',
  'sasl.oauthbearer.expected.issuer',
  'sasl.oauthbearer.expected.audience',
] as const;

/** @throws ConfigError */
export function bearerTokens(configs: OAuthConfigs, clock: Clock, logger: Logger): BearerCheck {
  const handler = configs.get('sasl.server.callback.handler.class');
  if (handler === null) {
    const ignored = OF_VALIDATOR.find((name) => (configs.get(name)?.length ?? 0) > 0);
    if (ignored !== undefined) {
      const text = `${ignored} would have no effect, and tokens without a signature would be accepted. Set listener.name.LISTENER.oauthbearer.sasl.server.callback.handler.class=${VALIDATOR}`;
      throw new ConfigError('sasl.server.callback.handler.class', null, text, text);
    }
    logger.warn({}, 'OAUTHBEARER accepts tokens without a signature, so clients can authenticate with any name');
    return (token, onChecked) => onChecked(checkUnsecuredToken(token, configs.options, clock.nowMs()));
  }
  if (handler !== VALIDATOR)
    throw new ConfigError('sasl.server.callback.handler.class', handler, `only ${VALIDATOR} is supported`);
  return signedTokens(configs, clock, logger);
}
