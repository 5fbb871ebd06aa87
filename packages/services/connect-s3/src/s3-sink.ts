/** The S3 sink connector. Its task, the formats and the AWS SDK are loaded on first use. */
import { ConfigError, type ConnectorContext, defineSink, type Problem, type SinkConnector } from '@skarab/connector';
import { type ObjectStore, ObjectStoreError } from '@skarab/object-store';
import { Partitioner } from './core/partitioner.ts';
import { PlanStore } from './plan-store.ts';
import { findProblems, type S3Settings, s3Settings } from './s3-settings.ts';

type Context = ConnectorContext<typeof s3Settings>;
type OpenStore = (context: Context) => ObjectStore | Promise<ObjectStore>;

/** Defines the sink connector on top of the object store that `openStore` creates. */
export function objectSink(openStore: OpenStore): SinkConnector<typeof s3Settings> {
  const withStore = async <Result>(context: Context, use: (store: ObjectStore) => Promise<Result>): Promise<Result> => {
    const store = await openStore(context);
    return use(store).finally(() => store.close());
  };

  return defineSink({
    className: 'io.confluent.connect.s3.S3SinkConnector',
    taskClass: 'io.confluent.connect.s3.S3SinkTask',
    settings: s3Settings,
    async validate(context) {
      const problems = findProblems(context.settings);
      return problems.length > 0 ? problems : await withStore(context, (store) => validateAccess(context, store));
    },
    alterOffsets: (context, changes) =>
      withStore(context, async (store) => {
        for (const change of changes) await new PlanStore({ ...context, store }, change).reset(context.signal);
        return true;
      }),
    async start(context) {
      const { settings } = context;
      const [problem] = findProblems(settings);
      if (problem !== undefined) throw new ConfigError(problem.setting, null, '', problem.message);
      const partitioner = new Partitioner(settings);
      const { S3SinkTask } = await import('./s3-sink-task.ts');
      const { openFormats } = await import('./formats/formats.ts');
      const { formats, release } = await openFormats(context);
      return new S3SinkTask(context, await openStore(context), { settings, partitioner, formats }, release);
    },
  });
}

/**
 * Validates `path.format` and access to the bucket. An unavailable store does not fail validation, because the tasks
 * will retry.
 */
async function validateAccess(context: Context, store: ObjectStore): Promise<Problem[]> {
  try {
    new Partitioner(context.settings);
    await new PlanStore({ ...context, store }, { topic: '', partition: 0 }).find(context.signal);
  } catch (error) {
    if (error instanceof ConfigError) return [{ setting: error.option, message: error.message }];
    if (!(error instanceof ObjectStoreError)) throw error;
    if (!error.retriable) return [{ setting: 's3.bucket.name', message: error.message }];
  }
  return [];
}

export const s3Sink = objectSink(async ({ settings, clock }) => {
  const { S3Store } = await import('@skarab/object-store/s3');
  const { 'aws.access.key.id': accessKeyId, 'aws.secret.access.key': secretAccessKey } = settings;
  const customerKey = settings['s3.sse.customer.key'] || undefined;
  const tags = settings['s3.object.tagging'] ? settings['s3.object.tagging.key.value.pairs'] : [];

  return new S3Store({
    bucket: settings['s3.bucket.name'],
    clock,
    region: settings['s3.region'] ?? undefined,
    endpoint: settings['store.url'] ?? undefined,
    usesPathStyle: settings['s3.path.style.access.enabled'],
    credentials: accessKeyId === '' ? undefined : { accessKeyId, secretAccessKey },
    role:
      settings['s3.credentials.provider.sts.role.arn'] === ''
        ? undefined
        : {
            arn: settings['s3.credentials.provider.sts.role.arn'],
            sessionName: settings['s3.credentials.provider.sts.role.session.name'],
            externalId: settings['s3.credentials.provider.sts.role.external.id'] || undefined,
            endpoint: settings['s3.credentials.provider.sts.endpoint'] ?? undefined,
          },
    proxyUrl: proxyUrlOf(settings),
    customerKey,
    objects: {
      ACL: settings['s3.acl.canned'] ?? undefined,
      ServerSideEncryption: (customerKey === undefined && settings['s3.ssea.name']) || undefined,
      SSEKMSKeyId: settings['s3.sse.kms.key.id'] || undefined,
      Tagging: tags.map((tag) => encodeURIComponent(tag).replace('%3A', '=')).join('&') || undefined,
    },
  });
});

function proxyUrlOf(settings: S3Settings): string | undefined {
  if (settings['s3.proxy.url'] === '') return undefined;
  const url = new URL(settings['s3.proxy.url']);
  if (settings['s3.proxy.user'] !== '') {
    url.username = encodeURIComponent(settings['s3.proxy.user']);
    url.password = encodeURIComponent(settings['s3.proxy.password']);
  }
  return url.href;
}
