/**
 * Runs a node in this process, by default with memory storage. It is configured like the brokers that other tests start
 * as processes.
 */
import { randomUuid, silentLogger, systemClock, systemRandom } from '@skarab/base';
import { KafkaNode, type KafkaNodeOptions } from '@skarab/broker';
import { BrokerConfig } from '@skarab/config';
import { formatDirectories } from '@skarab/metadata';
import { MemoryStorage } from '@skarab/storage';
import type { MetricsRegistry } from '@skarab/telemetry';
import { freePort } from './ports.ts';

const NODE_ID = 1;
const CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';

export interface InMemoryNode {
  readonly port: number;
  readonly controllerPort: number;
  readonly dataDir: string;
  readonly metrics: MetricsRegistry;
  stop(): Promise<void>;
}

/**
 * Formats the storage if necessary, and starts a node on free ports. `dataDir` contains the log directories of
 * `properties`. A node with another `node.id` than 1 joins an existing quorum.
 */
export async function startInMemoryNode(
  dataDir: string,
  properties: Readonly<Record<string, string>>,
  { storage = new MemoryStorage(), ...options }: Partial<Omit<KafkaNodeOptions, 'config'>> = {},
): Promise<InMemoryNode> {
  const [port, controllerPort] = [await freePort(), await freePort()];
  const listeners = `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`;

  const config = BrokerConfig.fromProperties(
    new Map(
      Object.entries({
        'process.roles': 'broker,controller',
        'node.id': String(NODE_ID),
        listeners,
        'advertised.listeners': listeners,
        'controller.listener.names': 'CONTROLLER',
        'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPort}`,
        'offsets.topic.replication.factor': '1',
        'offsets.topic.num.partitions': '4',
        'share.coordinator.state.topic.replication.factor': '1',
        'share.coordinator.state.topic.min.isr': '1',
        'share.coordinator.state.topic.num.partitions': '4',
        'transaction.state.log.replication.factor': '1',
        'transaction.state.log.num.partitions': '4',
        'group.initial.rebalance.delay.ms': '0',
        ...properties,
      }),
    ),
  );

  const environment = { storage, clock: systemClock, random: systemRandom };
  const controller = {
    id: NODE_ID,
    directoryId: randomUuid(systemRandom.bytes),
    host: '127.0.0.1',
    port: config.listeners.advertisedController[0]?.port ?? controllerPort,
  };
  const request = {
    directories: config.logDirs,
    metadataLogDir: config.metadataLogDir,
    nodeId: config.nodeId,
    clusterId: CLUSTER_ID,
    controllerListenerName: 'CONTROLLER',
    hasDynamicQuorum: true,
    ...(config.nodeId === NODE_ID && config.processRoles.has('controller') && { initialControllers: [controller] }),
    ignoreFormatted: true,
    featureLevels: new Map<string, number>(),
    unstableFeatureVersionsEnabled: false,
  };
  await formatDirectories(environment, request, () => {});

  const node = await KafkaNode.start({ config, storage, logger: silentLogger, ...options });
  return { port, controllerPort, dataDir, metrics: node.metrics, stop: () => node.stop() };
}
