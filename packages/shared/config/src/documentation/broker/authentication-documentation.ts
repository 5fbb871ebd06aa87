import type { BrokerConfigValues } from '../../generated/broker-configs.ts';
import type { Documentation } from '../documentation.ts';

/** SASL and delegation tokens. */
export const authenticationDocumentation = {
  'delegation.token.expiry.check.interval.ms':
    'Milliseconds between checks for expired delegation tokens, which the controller removes.',
  'delegation.token.expiry.time.ms': 'Milliseconds after which a delegation token expires unless it is renewed.',
  'delegation.token.max.lifetime.ms':
    'Milliseconds after its creation beyond which a delegation token cannot be renewed.',
  'delegation.token.secret.key':
    'Secret that signs delegation tokens, identical on all nodes; if not set, delegation tokens are disabled.',
  'principal.builder.class':
    'Class that derives the principal of an authenticated client, to which ACLs and quotas apply.',
  'sasl.client.callback.handler.class':
    'Class that supplies the credentials with which the node authenticates to other nodes.',
  'sasl.enabled.mechanisms': 'SASL mechanisms with which clients can authenticate.',
  'sasl.jaas.config': 'SASL login module and its options, such as user name and password, in JAAS format.',
  'sasl.kerberos.kinit.cmd': 'Path of the program that renews Kerberos tickets.',
  'sasl.kerberos.min.time.before.relogin': 'Minimum milliseconds between two Kerberos logins.',
  'sasl.kerberos.principal.to.local.rules': 'Rules that map the Kerberos principal of a client to a user name.',
  'sasl.kerberos.service.name': 'Kerberos service name of the brokers.',
  'sasl.kerberos.ticket.renew.jitter':
    'Fraction, from 0 to 1, by which the renewal time of a Kerberos ticket varies at random.',
  'sasl.kerberos.ticket.renew.window.factor':
    'Fraction of its lifetime, from 0 to 1, after which a Kerberos ticket is renewed.',
  'sasl.login.callback.handler.class': 'Class that supplies the credentials for the login of the node.',
  'sasl.login.class': 'Class that logs the node in and refreshes the login.',
  'sasl.login.connect.timeout.ms':
    'Milliseconds after which an attempt to connect to the OAuth identity provider fails.',
  'sasl.login.read.timeout.ms':
    'Milliseconds without a response after which a request to the OAuth identity provider fails.',
  'sasl.login.refresh.buffer.seconds': 'Minimum seconds before its expiry at which an OAuth token is replaced.',
  'sasl.login.refresh.min.period.seconds': 'Minimum seconds for which an OAuth token is used before it is replaced.',
  'sasl.login.refresh.window.factor':
    'Fraction of its lifetime, from 0.5 to 1, after which an OAuth token is replaced.',
  'sasl.login.refresh.window.jitter':
    'Fraction of its lifetime, from 0 to 0.25, by which the replacement time of an OAuth token varies at random.',
  'sasl.login.retry.backoff.max.ms':
    'Maximum milliseconds before a failed request to the OAuth identity provider is retried.',
  'sasl.login.retry.backoff.ms':
    'Milliseconds before a failed request to the OAuth identity provider is first retried; later delays are longer.',
  'sasl.mechanism.controller.protocol': 'SASL mechanism with which nodes authenticate to controllers.',
  'sasl.mechanism.inter.broker.protocol': 'SASL mechanism with which brokers authenticate to each other.',
  'sasl.oauthbearer.allow.unverified.audience':
    'Whether tokens for any audience are accepted if sasl.oauthbearer.expected.audience is not set.',
  'sasl.oauthbearer.allow.unverified.issuer':
    'Whether tokens of any issuer are accepted if sasl.oauthbearer.expected.issuer is not set.',
  'sasl.oauthbearer.assertion.algorithm': 'Algorithm that signs the JWT assertions sent to the identity provider.',
  'sasl.oauthbearer.assertion.claim.aud': 'Audience (aud) of JWT assertions.',
  'sasl.oauthbearer.assertion.claim.exp.seconds': 'Seconds after its creation at which a JWT assertion expires (exp).',
  'sasl.oauthbearer.assertion.claim.iss': 'Issuer (iss) of JWT assertions.',
  'sasl.oauthbearer.assertion.claim.jti.include': 'Whether each JWT assertion has a unique ID (jti).',
  'sasl.oauthbearer.assertion.claim.nbf.seconds':
    'Seconds before its creation from which a JWT assertion is valid (nbf), to tolerate clock differences.',
  'sasl.oauthbearer.assertion.claim.sub': 'Subject (sub) of JWT assertions.',
  'sasl.oauthbearer.assertion.file':
    'Path of a file with a ready-made JWT assertion, which is used instead of creating one.',
  'sasl.oauthbearer.assertion.private.key.file': 'Path of the PEM file with the private key that signs JWT assertions.',
  'sasl.oauthbearer.assertion.private.key.passphrase': 'Passphrase of the private key that signs JWT assertions.',
  'sasl.oauthbearer.assertion.template.file': 'Path of a file with the initial headers and claims of JWT assertions.',
  'sasl.oauthbearer.client.credentials.client.id':
    'Client ID with which the node requests tokens from the identity provider.',
  'sasl.oauthbearer.client.credentials.client.secret':
    'Secret that authenticates the client ID of the node to the identity provider.',
  'sasl.oauthbearer.clock.skew.seconds':
    'Seconds by which the clocks of broker and identity provider may differ when tokens are validated.',
  'sasl.oauthbearer.expected.audience': 'Accepted audiences (aud); a token must be issued for one of them.',
  'sasl.oauthbearer.expected.issuer': 'Accepted issuer (iss) of tokens.',
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': 'Milliseconds between downloads of the keys that verify tokens.',
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms':
    'Maximum milliseconds before a failed download of the token keys is retried.',
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms':
    'Milliseconds before a failed download of the token keys is first retried; later delays are longer.',
  'sasl.oauthbearer.jwks.endpoint.url': 'URL of the keys that verify tokens.',
  'sasl.oauthbearer.jwt.retriever.class': 'Class that obtains the tokens with which the node authenticates.',
  'sasl.oauthbearer.jwt.validator.class': 'Class that validates the tokens of clients.',
  'sasl.oauthbearer.scope': 'Scope of the tokens that the node requests from the identity provider.',
  'sasl.oauthbearer.scope.claim.name': 'Name of the token claim that holds the scope.',
  'sasl.oauthbearer.sub.claim.name': 'Name of the token claim that holds the user name.',
  'sasl.oauthbearer.token.endpoint.url': 'URL at which the node requests tokens from the identity provider.',
  'sasl.server.callback.handler.class': 'Class that verifies the credentials of clients.',
  'sasl.server.max.receive.size':
    'Maximum bytes of a message during authentication; a client that sends a larger one is rejected.',
} satisfies Partial<Documentation<BrokerConfigValues>>;
