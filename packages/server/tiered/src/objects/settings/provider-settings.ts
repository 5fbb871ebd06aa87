/** The settings of each kind of store. Source: io.aiven.kafka.tieredstorage.storage. */
import { checkedText, flag, integer, optionalChoice, type Setting, secret } from '@skarab/config/settings';

const PART_SIZE = 8 << 20;
const GCS_UNIT = 256 << 10;

const name = (setting: string): Setting<string | undefined> =>
  checkedText(setting, 'a string that is not empty', (value) => value !== '');
const endpoint = (setting: string): Setting<string | undefined> =>
  checkedText(
    setting,
    'a URL that begins with http:// or https://',
    (value) => /^https?:\/\//.test(value) && URL.canParse(value),
  );
const optionalFlag = (setting: string): Setting<boolean | undefined> => ({
  ...flag(setting, false),
  fallback: undefined,
});

/** S3. Without keys, the SDK of AWS looks for credentials in its usual places. */
export const s3Settings = {
  /** The bucket, which must exist. */
  bucket: name('storage.s3.bucket.name'),
  /** The region of the bucket. Default: `AWS_REGION`, or else us-east-1. A redirect to another region is followed. */
  region: name('storage.s3.region'),
  /** The address of a server other than AWS. */
  endpoint: endpoint('storage.s3.endpoint.url'),
  /**
   * Whether URLs name the bucket in their path instead of their host name. Default: true if `url` has an `endpoint`, or
   * else false.
   */
  usesPathStyle: optionalFlag('storage.s3.path.style.access.enabled'),
  /** The size in bytes of the parts of an upload. */
  partSize: integer('storage.s3.multipart.upload.part.size', PART_SIZE, 5 << 20),
  /** The storage class of new objects. Classes whose objects must be restored before a read are not supported. */
  storageClass: optionalChoice('storage.s3.storage.class', [
    'STANDARD',
    'REDUCED_REDUNDANCY',
    'STANDARD_IA',
    'ONEZONE_IA',
    'INTELLIGENT_TIERING',
    'OUTPOSTS',
    'GLACIER_IR',
    'SNOW',
    'EXPRESS_ONEZONE',
  ]),
  /** Replaces `request.timeout.ms`. */
  attemptTimeoutMs: integer('storage.s3.api.call.attempt.timeout', undefined, 1),
  /** Overrides `request.timeout.ms`, unless `storage.s3.api.call.attempt.timeout` is set. */
  callTimeoutMs: integer('storage.s3.api.call.timeout', undefined, 1),
  /** The ID of an access key. */
  accessKeyId: secret(name('storage.aws.access.key.id')),
  /** The secret of that key. */
  secretAccessKey: secret(name('storage.aws.secret.access.key')),
  /** The token of a temporary key. */
  sessionToken: secret(name('storage.aws.session.token')),
  /**
   * A property file with `aws.access.key.id`, `aws.secret.access.key` and possibly `aws.session.token`. It is read
   * again every ten seconds.
   */
  credentialsFile: name('storage.aws.credentials.file'),
  /**
   * The class name of a credentials provider in the default AWS provider chain. Whichever provider is named, the whole
   * chain is used.
   */
  providerClass: checkedText(
    'storage.aws.credentials.provider.class',
    'a class of the SDK of AWS that finds credentials in the environment, a profile, a web identity, the container or the instance',
    (value) =>
      /^software\.amazon\.awssdk\.auth\.credentials\.(Default|EnvironmentVariable|Profile|WebIdentityTokenFile|Container|InstanceProfile)CredentialsProvider$/.test(
        value,
      ),
  ),
  /** Whether the certificate of the server is verified. Turn this off only in tests. */
  verifiesCertificate: flag('storage.aws.certificate.check.enabled', true),
};

/** Google Cloud Storage. Without other credentials, the Application Default Credentials are used. */
export const gcsSettings = {
  /** The bucket, which must exist. */
  bucket: name('storage.gcs.bucket.name'),
  /** The address of a server other than Google's. */
  endpoint: endpoint('storage.gcs.endpoint.url'),
  /** The size in bytes of the parts of an upload. */
  partSize: {
    ...integer('storage.gcs.resumable.upload.chunk.size', PART_SIZE),
    values: `a multiple of ${GCS_UNIT}`,
    exactValues: `a multiple of ${GCS_UNIT} below 2 GiB`,
    accepts: (value: unknown): boolean =>
      typeof value === 'number' && value > 0 && value < 2 ** 31 && value % GCS_UNIT === 0,
  },
  /** The content of a file with credentials. */
  credentialsJson: secret(name('storage.gcs.credentials.json')),
  /** A file with credentials, or with JSON that has only an `access_token`. It is read again every ten seconds. */
  credentialsPath: name('storage.gcs.credentials.path'),
  /**
   * Whether to use the Application Default Credentials. If this is false and no other credentials are set, requests are
   * anonymous, which is what emulators expect.
   */
  usesDefaultCredentials: flag('storage.gcs.credentials.default', true),
};

/**
 * Azure Blob Storage. Without a key, a token or a connection string, `DefaultAzureCredential` looks for credentials in
 * its usual places.
 */
export const azureSettings = {
  /** The container, which must exist. */
  container: name('storage.azure.container.name'),
  /** The storage account. */
  account: name('storage.azure.account.name'),
  /** A key of the account. */
  accountKey: secret(name('storage.azure.account.key')),
  /** A shared access signature. */
  sasToken: secret(name('storage.azure.sas.token')),
  /** A connection string. It is used instead of the account, key, token and endpoint settings. */
  connectionString: secret(name('storage.azure.connection.string')),
  /** The address of the account. Default: `https://ACCOUNT.blob.core.windows.net`. */
  endpoint: endpoint('storage.azure.endpoint.url'),
  /** The size in bytes of the blocks of an upload. */
  partSize: integer('storage.azure.upload.block.size', PART_SIZE, 102_400),
};

/** Directory. All nodes of a cluster must see the same files in it. */
export const directorySettings = {
  /** The directory, which must exist. */
  root: name('storage.root'),
};
