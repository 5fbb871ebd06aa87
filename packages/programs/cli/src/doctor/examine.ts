/**
 * Examines the connection to a cluster step by step. Each step depends on the step before it, so the first failure is
 * usually the cause of the problem.
 */
import { ConfigError, KAFKA_VERSION, systemClock, TransportError } from '@skarab/base';
import { type Address, ClientConnection } from '@skarab/connections';
import type { ClientSecurity } from '@skarab/connections/client-security';
import { isKnownMetadataVersion, metadataVersionName } from '@skarab/metadata';
import { type ApiVersionsResponse, apiVersionsApi, metadataApi, newApiVersionsRequest } from '@skarab/protocol';
import { checkCertificate } from './certificate-check.ts';
import { checkCluster } from './cluster-checks.ts';
import { type Finding, failed, ok } from './finding.ts';
import { checkPort, speaksTls } from './port-checks.ts';

const MAX_RESPONSE_BYTES = 256 << 20;
const SOFTWARE = { clientSoftwareName: 'skarab', clientSoftwareVersion: KAFKA_VERSION };

/** Yields each finding as soon as it is known. */
export async function* examine(address: Address, client: ClientSecurity, timeoutMs: number): AsyncGenerator<Finding> {
  const { findings, isReachable } = await checkPort(address, timeoutMs);
  yield* findings;
  if (!isReachable) return;

  if (client.tls !== undefined) {
    const tls = await checkCertificate(address, client.tls, timeoutMs);
    yield* tls;
    if (tls.some(({ status }) => status === 'failed')) return;
  } else if (await speaksTls(address, timeoutMs)) {
    const advice = 'Set security.protocol to SSL or SASL_SSL in the file that --command-config names.';
    yield failed('TLS', 'the port expects TLS, but this client does not use it', advice);
    return;
  }

  const connection = await connected(address, client, timeoutMs);
  if (!(connection instanceof ClientConnection)) {
    yield connection;
    return;
  }

  let isServed = false;
  try {
    const versions = await connection.send(apiVersionsApi, newApiVersionsRequest(SOFTWARE));
    yield describeVersions(versions);
    isServed = true;
    if (client.sasl !== undefined) yield ok('Credentials', `accepted with ${client.sasl.mechanism}`);
    if (!versions.apiKeys.some(({ apiKey }) => apiKey === metadataApi.key)) {
      const advice = "Only nodes and --bootstrap-controller use it. Give the port of a broker's listener instead.";
      yield failed('Cluster', 'this is a controller listener, which serves no clients', advice);
      return;
    }
    yield* await checkCluster(connection, address, client.tls, timeoutMs, (to) => connected(to, client, timeoutMs));
  } catch (error) {
    if (!(error instanceof TransportError)) throw error;
    // A SASL listener answers one ApiVersions request, and closes the connection at the next unauthenticated request.
    if (!isServed && client.sasl === undefined) yield missingCredentials(client, error.message);
    else yield failed('Cluster', error.message, 'The log of the broker may tell why it has stopped responding.');
  } finally {
    connection.close();
  }
}

function missingCredentials({ tls }: ClientSecurity, reason: string): Finding {
  const protocol = tls === undefined ? 'SASL_PLAINTEXT' : 'SASL_SSL';
  const advice = `Set security.protocol=${protocol}, sasl.mechanism and sasl.jaas.config in the file that --command-config names.`;
  return failed(
    'Credentials',
    `the port speaks Kafka's protocol, but seems to expect SASL authentication (${reason})`,
    advice,
  );
}

async function connected(
  address: Address,
  { dialer, sasl, tls }: ClientSecurity,
  timeoutMs: number,
): Promise<ClientConnection | Finding> {
  try {
    return await ClientConnection.open(address, {
      dialer,
      clientId: 'skarab-doctor',
      maxInFlight: 5,
      maxResponseBytes: MAX_RESPONSE_BYTES,
      setupTimeoutMs: timeoutMs,
      requestTimeoutMs: timeoutMs,
      clock: systemClock,
      ...(sasl !== undefined && { sasl }),
    });
  } catch (error) {
    if (!(error instanceof TransportError || error instanceof ConfigError)) throw error;
    // Without SASL, this code means that TLS has rejected a certificate.
    if (error.code === 'AUTHENTICATION' && sasl !== undefined)
      return failed('Credentials', error.message, authenticationAdvice(error.message));
    const advice =
      tls === undefined
        ? 'Check that this is the port of a Kafka broker, and whether its listener requires SASL authentication.'
        : 'If the listener requires a client certificate, check that ssl.keystore.location has one that is valid and that the broker trusts. The log of the broker has the reason.';
    return failed('Protocol', error.message, advice);
  }
}

function authenticationAdvice(reason: string): string {
  if (reason.includes('enabled mechanisms are []'))
    return 'This listener does not use SASL: set security.protocol to PLAINTEXT or SSL, or use another port.';
  return 'Check sasl.mechanism, and user name and password in sasl.jaas.config.';
}

function describeVersions({ finalizedFeatures, apiKeys }: ApiVersionsResponse): Finding {
  const metadata = finalizedFeatures.find(({ name }) => name === 'metadata.version');
  const level = metadata === undefined ? '' : `, metadata.version ${nameOfLevel(metadata.maxVersionLevel)}`;
  return ok('Protocol', `Kafka, with ${apiKeys.length} APIs${level}`);
}

/** A newer Kafka can have a level whose name is unknown here. */
const nameOfLevel = (level: number): string =>
  isKnownMetadataVersion(level) ? metadataVersionName(level) : `level ${level}`;
