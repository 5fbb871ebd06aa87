/** Implements `StartNode` with @skarab/broker, on this machine's disks. */

import { unescape as unescapePath } from 'node:querystring';
import { StateError, systemClock } from '@skarab/base';
import { checkOwnership } from '@skarab/base/private-directory';
import { KafkaNode } from '@skarab/broker';
import { configProviders } from '@skarab/command-line/config-providers';
import { allowedProviders, type BrokerConfig } from '@skarab/config';
import { systemProperties } from '@skarab/security';
import type { MessageWriter } from '@skarab/testing/message-writer';
import { coreShare } from './core-share.ts';
import type { StartNode } from './running-node.ts';
import { traceSettings } from './trace-settings.ts';

export const startNode: StartNode = async (config, logger, options = {}) => {
  const { observability, clientMetricsUrl, signal, topicsOnDemand = false } = options;
  for (const path of directoriesOf(config)) checkOwnership(path);

  const node = await KafkaNode.start({
    config,
    logger,
    configProviders: allowedProviders(configProviders(process.env), systemProperties(process.env), config.originals),
    systemProperties: systemProperties(process.env),
    cores: coreShare(process.env),
    tiersInThreads: true,
    topicsOnDemand,
    traces: traceSettings(process.env, logger),
    ...(observability !== undefined && { observability }),
    ...(clientMetricsUrl !== undefined && { clientMetricsUrl }),
    ...(signal !== undefined && { signal }),
  });
  const writer = lazyWriter(node, config.nodeId);

  return {
    bootstrapServers: node.bootstrapServers,
    clusterId: node.clusterId,
    ended: node.ended,
    stop: () => node.stop(),
    reloadCertificates: () => node.reloadCertificates(),
    createTopic: (name, partitions, configs) => node.createTopic(name, partitions, configs),
    produce: async (topic, message) => {
      await (await writer()).produce(topic, [message], {});
    },
  };
};

/** Returns the directories in which the node keeps records, including the directories of tiered storage. */
function directoriesOf({ logDirs, metadataLogDir, originals }: BrokerConfig): string[] {
  const ofTiering = [...originals].flatMap(([name, value]) => {
    if (!/^rsm\.config\.(url|storage\.root|fetch\.chunk\.cache\.path)$/.test(name)) return [];
    const url = URL.parse(value);
    if (url === null) return value.trim();
    return url.protocol === 'file:' ? unescapePath(url.pathname) : [];
  });
  return [...logDirs, metadataLogDir, ...ofTiering];
}

/** Returns a function that resolves with the message writer. That function loads the writer at its first call. */
function lazyWriter({ metadata, broker }: KafkaNode, nodeId: number): () => Promise<MessageWriter> {
  let writer: Promise<MessageWriter> | undefined;
  const load = async (): Promise<MessageWriter> => {
    const { MessageWriter } = await import('@skarab/testing/message-writer');
    if (broker === undefined) throw new StateError('a controller stores no messages');
    return new MessageWriter({
      image: () => metadata.image,
      servers: () => new Map([[nodeId, broker]]),
      nowMs: systemClock.nowMs,
    });
  };
  return () => (writer ??= load());
}
