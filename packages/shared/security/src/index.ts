export * as aclNames from './acl-names.ts';
export { AuditedAuthorizer } from './audited-authorizer.ts';
export {
  type AccessDecision,
  type AclOperation,
  type Action,
  type Audit,
  type Authorizer,
  allowAllAuthorizer,
  CLUSTER_NAME,
  type RequestDetails,
  type ResourceType,
} from './authorizer.ts';
export { canonicalAddress, clientHostOf } from './client-host.ts';
export { encodeDer } from './core/der/writer.ts';
export { isKnownModule, type LoginModule, moduleFor, parseJaasConfig } from './core/jaas.ts';
export { type BearerCheck, bearerExchange } from './core/oauth/bearer-exchange.ts';
export { checkUnsecuredToken } from './core/oauth/unsecured-token.ts';
export { type PasswordCheck, plainExchange } from './core/plain.ts';
export { type AuthenticationResult, SaslAuthenticator } from './core/sasl-authenticator.ts';
export {
  MIN_SCRAM_ITERATIONS,
  SCRAM_SHA_256,
  SCRAM_SHA_512,
  type ScramCredential,
  type ScramMechanism,
  scramMechanism,
  scramServerKeys,
} from './core/scram/scram-mechanism.ts';
export { type ScramAccount, scramExchange } from './core/scram/scram-server.ts';
export { systemProperties } from './core/system-properties.ts';
export { JAAS_FILE_PROPERTY, readJaasFile } from './host/jaas-file.ts';
export { KerberosLogin } from './host/kerberos/kerberos-login.ts';
export { ticketCacheClient, usesTicketCache } from './host/kerberos/ticket-cache-login.ts';
export { bearerClient } from './host/oauth/bearer-client.ts';
export { bearerLogin } from './host/oauth/bearer-login.ts';
export { allowedByKafkaOpts, OAuthConfigs } from './host/oauth/oauth-configs.ts';
export { isUnverified } from './host/oauth/signed-token-check.ts';
export { signedTokens } from './host/oauth/signed-tokens.ts';
export { OpaAuthorizer, type OpaMetrics } from './host/opa/opa-authorizer.ts';
export { policyEndpoint } from './host/opa/policy-endpoint.ts';
export { plainClient } from './host/plain-client.ts';
export { ReloadedFile } from './host/reloaded-file.ts';
export { saltPassword } from './host/salt-password.ts';
export { scramClient } from './host/scram-client.ts';
export { ANONYMOUS, formatPrincipal, isAnonymous, type Principal, parsePrincipal, USER_TYPE } from './principal.ts';
export { decodePrincipal, encodePrincipal } from './principal-data.ts';
export type { SaslClient, SaslClientExchange } from './sasl-client.ts';
export type { SaslExchange, SaslMechanism, SaslResult } from './sasl-mechanism.ts';
export { type CertificatePrincipal, certificatePrincipal } from './tls/client-principal.ts';
export { certificatesIn } from './tls/pem.ts';
export { type FileReader, loadKeyStore, loadTrustStore, type SslConfigs } from './tls/ssl-stores.ts';
export { StoreFiles, stateOfFile } from './tls/store-files.ts';
export { replacementFault } from './tls/store-replacement.ts';
export {
  type ClientAuth,
  clientTlsContext,
  loadClientTls,
  nodeTlsOptions,
  type ServerTls,
  type ServerTlsOptions,
  serverTlsOptions,
} from './tls/tls-options.ts';
export { writeCertificate } from './tls/write-certificate.ts';
export { writePkcs12 } from './tls/write-pkcs12.ts';
