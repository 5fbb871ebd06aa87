/** This controller, called directly. */
import { systemRandom } from '@skarab/base';
import { ApiKey, apiCodecs, type CreateTopicsResponse, Reader, Writer } from '@skarab/protocol';
import { MemoryStorage } from '@skarab/storage';
import { isControllerRegistrationSupported } from '../../src/core/feature/metadata-version.ts';
import type { MetadataImage } from '../../src/core/image/metadata-image.ts';
import { type AnyControllerCall, type ControllerMethodName, controllerMethods } from '../../src/host/controller-api.ts';
import { catalogueSchema } from '../catalogue-schema.ts';
import { access, DIRECTORY_ID, format, startNode, type TestNode } from '../test-node.ts';
import { describeLog, Ids, type TopicIds } from './ids.ts';

/** The method that serves an API. */
function methodOf(apiKey: number): ControllerMethodName {
  const names = Object.keys(controllerMethods) as ControllerMethodName[];
  return names.find((name) => controllerMethods[name].api.key === apiKey)!;
}

/** Properties of both controllers: no periodic tasks and no expiring sessions. */
const PROPERTIES: Readonly<Record<string, string>> = {
  'process.roles': 'controller',
  'broker.session.timeout.ms': '3600000',
  'metadata.max.idle.interval.ms': '0',
  'auto.leader.rebalance.enable': 'false',
  'controller.quorum.append.linger.ms': '0',
  'num.partitions': '2',
  'default.replication.factor': '1',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};

/** Path of the log segment in the log directory of both controllers. */
export const LOG_FILE = '__cluster_metadata-0/00000000000000000000.log';

/** Returns the properties of a controller on `port`. */
export function propertiesAt(port: number): Record<string, string> {
  const listeners = `CONTROLLER://127.0.0.1:${port}`;
  const servers = `127.0.0.1:${port}`;
  return {
    ...PROPERTIES,
    listeners,
    'advertised.listeners': listeners,
    'controller.quorum.bootstrap.servers': servers,
  };
}

/** A metadata node in memory. */
export class OurController {
  readonly ids = new Ids();
  readonly #port: number;
  readonly #storage = new MemoryStorage();
  #running!: TestNode;

  private constructor(port: number) {
    this.#port = port;
  }

  static async start(port: number, releaseVersion: string): Promise<OurController> {
    const ours = new OurController(port);
    const self = { id: 1, host: '127.0.0.1', port, directoryId: DIRECTORY_ID };
    await format(ours.#storage, '/data', { initialControllers: [self], releaseVersion });
    await ours.#start();
    return ours;
  }

  get image(): MetadataImage {
    return this.#running.node.image;
  }

  get logEndOffset(): number {
    return this.#running.node.logEndOffset;
  }

  async restart(): Promise<void> {
    await this.stop();
    await this.#start();
  }

  async stop(): Promise<void> {
    await this.#running.node.close();
  }

  /** Calls the API; request and response are encoded and decoded as on a connection. The response may be an error. */
  async call(
    apiKey: number,
    version: number,
    makeRequest: (idOf: TopicIds) => object,
  ): Promise<{ readonly request: object; readonly response: object }> {
    const request = reread(apiKey, 'request', makeRequest(this.ids.of), version);
    const name = methodOf(apiKey);
    const call = this.#running.node.controller[name] as AnyControllerCall;
    const isAuthorized = name === 'createPartitions' ? () => true : access;
    const response = await call({ requestVersion: version }, request, isAuthorized).then(
      (result) => reread(apiKey, 'response', result, version),
      (error: Error) => error,
    );
    const isCreation = apiKey === ApiKey.CREATE_TOPICS && version >= 7 && !(response instanceof Error);
    if (isCreation) this.ids.learn(response as CreateTopicsResponse);
    return { request, response };
  }

  /** Returns the content of the log. */
  log(): string[] {
    return describeLog(this.#storage.readFile(`/data/${LOG_FILE}`) ?? new Uint8Array(0), this.ids);
  }

  async #start(): Promise<void> {
    const port = this.#port;
    const staticConfig = new Map(
      Object.entries({ ...propertiesAt(port), 'node.id': '1', 'controller.listener.names': 'CONTROLLER' }),
    );

    this.#running = await startNode({
      storage: this.#storage,
      random: systemRandom,
      staticConfig,
      configSchema: catalogueSchema(staticConfig),
      topicDefaults: { numPartitions: 2, replicationFactor: 1 },
      endpoints: [{ name: 'CONTROLLER', host: '127.0.0.1', port, securityProtocol: 0 }],
      times: { brokerSessionTimeoutMs: 3_600_000 },
    });

    const before = this.logEndOffset;
    while (this.image.features.metadataVersion === null) await new Promise(setImmediate);
    // Older metadata versions have no controller registrations.
    if (!isControllerRegistrationSupported(this.image.features.metadataVersion)) return;
    while (this.image.provenance.lastContainedOffset + 1 < Math.max(before, this.logEndOffset))
      await new Promise(setImmediate);
  }
}

/** Encodes and decodes a message. */
function reread(apiKey: number, kind: 'request' | 'response', message: object, version: number): object {
  const codec = apiCodecs.get(apiKey)![kind];
  const writer = new Writer();
  codec.encode(writer, message, version);
  return codec.decode(new Reader(writer.toBytes()), version);
}
