import assert from 'node:assert/strict';
import { test } from 'node:test';
import { resolveServiceHost } from './service-host.ts';

const canonicalNameOf = async (host: string): Promise<string> =>
  host === 'unknown' ? assert.fail('no such name') : 'Broker1.example.com';

for (const [behaviour, host, expandsNames, expected] of [
  ['adds the domain to a short name', 'BROKER1', true, 'broker1.example.com'],
  ['keeps a short name if dns_canonicalize_hostname is false', 'broker1', false, 'broker1'],
  ['keeps an alias', 'broker', true, 'broker'],
  ['keeps a name whose lookup fails', 'unknown', true, 'unknown'],
  ['removes a trailing dot', 'broker1.example.com.', true, 'broker1.example.com'],
  ['replaces an IP address with its name', '192.0.2.1', false, 'broker1.example.com'],
] as const) {
  test(behaviour, async () => assert.equal(await resolveServiceHost(host, expandsNames, canonicalNameOf), expected));
}
