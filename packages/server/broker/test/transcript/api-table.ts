/** The API versions that the listeners of a node advertise, and those of JVM Kafka, which are recorded in testdata/. */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ApiKey, type ApiVersionsResponse, apiInfo, newApiVersionsRequest } from '@skarab/protocol';
import { RawClient } from '../../../../../tests/harness/raw-client/raw-client.ts';

const testdata = join(dirname(fileURLToPath(import.meta.url)), '../testdata');
const files = { broker: join(testdata, 'api-table.txt'), controller: join(testdata, 'controller-api-table.txt') };

type Listener = keyof typeof files;

interface ApiRange {
  readonly name: string;
  readonly min: number;
  readonly max: number;
}

/** Requests the versions that a listener advertises. */
export async function advertisedApis(port: number): Promise<ApiRange[]> {
  using client = await RawClient.connect(port);
  const request = newApiVersionsRequest({ clientSoftwareName: 'test', clientSoftwareVersion: '1' });
  const { apiKeys } = await client.call<ApiVersionsResponse>(ApiKey.API_VERSIONS, 4, request);
  return apiKeys
    .sort((a, b) => a.apiKey - b.apiKey)
    .map(({ apiKey, minVersion, maxVersion }) => ({
      name: apiInfo(apiKey)?.name ?? String(apiKey),
      min: minVersion,
      max: maxVersion,
    }));
}

/** Formats a line of the file. */
export const showRange = ({ name, min, max }: ApiRange): string => `${name} v${min}–v${max}`;

/** Returns the lines recorded from JVM Kafka. */
export const recordedApis = (listener: Listener): string[] =>
  readFileSync(files[listener], 'utf8').trimEnd().split('\n');

export const recordApis = (listener: Listener, lines: readonly string[]): void =>
  writeFileSync(files[listener], `${lines.join('\n')}\n`);
