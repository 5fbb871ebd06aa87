/** Signs the requests to a REST catalog with AWS Signature Version 4. */
import { defaultProvider } from '@aws-sdk/credential-provider-node';
import { Sha256 } from '@smithy/core/checksum';
import { SignatureV4 } from '@smithy/signature-v4';
import { awsCredentialsOf } from '../files/storage.ts';
import type { Context } from '../iceberg-settings.ts';
import { catalogProperties } from './catalog.ts';

type Headers = Readonly<Record<string, string>>;
export type Signer = (method: string, url: URL, headers: Headers, body: string | undefined) => Promise<Headers>;

export function createSigner(context: Context): Signer {
  const config = catalogProperties(context);
  const own = awsCredentialsOf(config, 'rest.');
  const signer = new SignatureV4({
    service: context.settings['iceberg.catalog.rest.signing-name'],
    region: config['rest.signing-region'] ?? config['client.region'] ?? process.env['AWS_REGION'] ?? 'us-east-1',
    credentials: own ?? defaultProvider(),
    sha256: Sha256,
  });

  return async (method, url, { authorization, ...others }, body) => {
    context.checkUrl('iceberg.catalog.uri', url.href, own === undefined);
    // The signature takes the header of a bearer token, so Iceberg's clients move that.
    const headers = { ...others, host: url.host, ...(authorization && { 'original-authorization': authorization }) };
    const { protocol, hostname, pathname: path } = url;
    const request = { method, protocol, hostname, path, query: Object.fromEntries(url.searchParams), headers, body };
    return (await signer.sign(request, { signingDate: new Date(context.clock.nowMs()) })).headers;
  };
}
