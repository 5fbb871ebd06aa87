/** The JVM's controller, accessed through its listener. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ApiKey, type CreateTopicsResponse } from '@skarab/protocol';
import { until } from '../../../../../tests/harness/eventually.ts';
import type { BrokerProcess, KafkaJvm } from '../../../../../tests/harness/kafka-jvm/jvm.ts';
import { freePort } from '../../../../../tests/harness/ports.ts';
import { RawClient } from '../../../../../tests/harness/raw-client/raw-client.ts';
import { CLUSTER_ID } from '../test-node.ts';
import type { ReferenceController } from './compared-controllers.ts';
import { describeLog, Ids, type TopicIds } from './ids.ts';
import { LOG_FILE, propertiesAt } from './our-controller.ts';

const isRegistration = (line: string): boolean => line.includes('RegisterControllerRecord');

/** A JVM controller with its own directory. */
export class JvmController implements ReferenceController {
  readonly port: number;
  readonly #jvm: KafkaJvm;
  readonly #directory: string;
  readonly #ids = new Ids();
  #process!: BrokerProcess;
  #client!: RawClient;
  #registrations = 0;

  private constructor(jvm: KafkaJvm, directory: string, port: number) {
    this.#jvm = jvm;
    this.#directory = directory;
    this.port = port;
  }

  static async start(jvm: KafkaJvm, releaseVersion: string, registersControllers: boolean): Promise<JvmController> {
    const directory = await mkdtemp(join(tmpdir(), 'skarab-twins-'));
    const theirs = new JvmController(jvm, directory, await freePort());
    await theirs.#start(['-t', CLUSTER_ID, '--standalone', '--release-version', releaseVersion], registersControllers);
    return theirs;
  }

  async restart(): Promise<void> {
    this.#client.close();
    await this.#process.stop();
    await this.#start(false, this.#registrations > 0);
  }

  async respond(apiKey: number, version: number, makeRequest: (idOf: TopicIds) => object): Promise<string> {
    const response = await this.#client.call(apiKey, version, makeRequest(this.#ids.of));
    if (apiKey === ApiKey.CREATE_TOPICS && version >= 7) this.#ids.learn(response as CreateTopicsResponse);
    return this.#ids.describe(response);
  }

  async log(): Promise<string[]> {
    await this.#process.stop();
    return this.#describeLog(this.#ids);
  }

  async stop(): Promise<void> {
    this.#client.close();
    await this.#process.kill();
    await rm(this.#directory, { recursive: true, force: true });
  }

  async #start(formatting: readonly string[] | false, registersControllers: boolean): Promise<void> {
    const dataDir = join(this.#directory, 'data');
    this.#process = await this.#jvm.startBroker({ dataDir, properties: propertiesAt(this.port), format: formatting });
    this.#client = await RawClient.connect(this.port);
    if (registersControllers) this.#registrations++;
    await until(async () => await this.#isReady());
  }

  /** Whether the controller is active and, from metadata version 3.7 on, has registered itself. */
  async #isReady(): Promise<boolean> {
    const listing = { timeoutMs: 1000, topics: null };
    const response = await this.#client.call<{ errorCode: number }>(ApiKey.LIST_PARTITION_REASSIGNMENTS, 0, listing);
    if (response.errorCode !== 0) return false;
    const registrations = (await this.#describeLog(new Ids())).filter(isRegistration).length;
    return registrations >= this.#registrations;
  }

  async #describeLog(ids: Ids): Promise<string[]> {
    return describeLog(new Uint8Array(await readFile(join(this.#directory, 'data', LOG_FILE))), ids);
  }
}
