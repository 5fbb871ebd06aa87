/** Gets the temporary credentials of a role from AWS's Security Token Service (STS). */
import type { S3ClientConfig } from '@aws-sdk/client-s3';

export interface AssumedRole {
  readonly arn: string;
  readonly sessionName: string;
  readonly externalId?: string | undefined;
  /** The URL of the STS. Default: that of AWS. */
  readonly endpoint?: string | undefined;
}

const TIMEOUT_MS = 30_000;

/** Returns a credential provider. The SDK calls it again five minutes before the credentials expire. */
export function roleCredentials(
  role: AssumedRole,
  config: Pick<S3ClientConfig, 'region' | 'credentials' | 'requestHandler'>,
) {
  return async () => {
    const { AssumeRoleCommand, STSClient } = await import('@aws-sdk/nested-clients/sts');
    // The client is not destroyed, because it shares the store's agents.
    const client = new STSClient({
      ...config,
      maxAttempts: 1,
      ...(role.endpoint !== undefined && { endpoint: role.endpoint }),
    });
    const command = new AssumeRoleCommand({
      RoleArn: role.arn,
      RoleSessionName: role.sessionName,
      ExternalId: role.externalId,
    });

    const { Credentials } = await client
      .send(command, { abortSignal: AbortSignal.timeout(TIMEOUT_MS) })
      .catch((error) => {
        const isRejected = error.$metadata?.httpStatusCode < 500 && !/Throttl/.test(error.name);
        throw isRejected ? Object.assign(new Error(error.message), { name: 'RoleRejected' }) : error;
      });
    const { AccessKeyId, SecretAccessKey, SessionToken, Expiration } = Credentials!;
    return {
      accessKeyId: AccessKeyId!,
      secretAccessKey: SecretAccessKey!,
      sessionToken: SessionToken!,
      expiration: Expiration!,
    };
  };
}
