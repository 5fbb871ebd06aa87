/** Prints the API versions of all brokers. Source: org.apache.kafka.clients.NodeApiVersions. */
import { KafkaError } from '@skarab/base';
import { checkResponse } from '@skarab/client/admin';
import { type ApiInfo, type ApiVersion, apis, apiVersionsApi, newApiVersionsRequest } from '@skarab/protocol';
import type { AdminClient } from '../client/admin-client.ts';
import type { BrokerApiVersionsContext } from './broker-api-versions-options.ts';

export async function showApiVersions({ args, stdout, connect }: BrokerApiVersionsContext): Promise<void> {
  await printApiVersions(await connect(), stdout, args.has('json'));
}

/** Prints the versions of the brokers, or of the controllers if the client connects to them. */
export async function printApiVersions(
  client: AdminClient,
  stdout: BrokerApiVersionsContext['stdout'],
  isJson: boolean,
): Promise<void> {
  const request = newApiVersionsRequest({ clientSoftwareName: 'skarab', clientSoftwareVersion: '1' });
  const { brokers } = await client.describeCluster();

  for (const { brokerId, host, port, rack, isFenced } of brokers.toSorted((a, b) => a.brokerId - b.brokerId)) {
    const name = `${host}:${port} (id: ${brokerId} rack: ${rack} isFenced: ${isFenced})`;
    try {
      const { errorCode, apiKeys } = await client.sendTo(brokerId, apiVersionsApi, request);
      checkResponse(errorCode);
      const versions = apiKeys.sort((a, b) => a.apiKey - b.apiKey);
      stdout.write(
        isJson
          ? `${JSON.stringify({ brokerId, host, port, apis: versions.map(versionJson) })}\n`
          : `${name} -> (\n\t${versionLines(versions).join(',\n\t')}\n)\n`,
      );
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      stdout.write(`${name} -> ERROR: ${error.message}\n`);
    }
  }
}

const infoOf = (key: number): ApiInfo | undefined => apis.find((api) => api.key === key);

const versionJson = ({ apiKey, minVersion, maxVersion }: ApiVersion): unknown => ({
  key: apiKey,
  name: infoOf(apiKey)?.name ?? null,
  min: minVersion,
  max: maxVersion,
});

function versionLines(versions: readonly ApiVersion[]): string[] {
  const lines = new Map(versions.map((version) => [version.apiKey, versionText(version)]));
  for (const { key, name, listeners } of apis)
    if (listeners.includes('broker') && !lines.has(key)) lines.set(key, `${name}(${key}): UNSUPPORTED`);
  return [...lines].sort(([a], [b]) => a - b).map(([, text]) => text);
}

function versionText({ apiKey, minVersion, maxVersion }: ApiVersion): string {
  const range = minVersion === maxVersion ? String(minVersion) : `${minVersion} to ${maxVersion}`;
  const api = infoOf(apiKey);
  if (api === undefined) return `UNKNOWN(${apiKey}): ${range}`;
  const { min, max } = api.validVersions;
  const usable =
    max < minVersion
      ? 'unusable: node too new'
      : maxVersion < min
        ? 'unusable: node too old'
        : `usable: ${Math.min(max, maxVersion)}`;
  return `${api.name}(${apiKey}): ${range} [${usable}]`;
}
