/** A fake server for tests of commands. It records every call and starts nothing. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BrokerConfig } from '@skarab/config';
import type { FormatDirectories } from '@skarab/kafka-tools';
import type { FormatRequest } from '@skarab/metadata';
import type { RunningNode, StartNode, StartNodeOptions } from '../src/node/running-node.ts';

export class FakeServer {
  readonly started: BrokerConfig[] = [];
  readonly options: StartNodeOptions[] = [];
  readonly formatted: FormatRequest[] = [];
  stopped = 0;
  /** Calls of `createTopic` and `produce`, as text. */
  readonly calls: string[] = [];
  /** Makes the next starts fail. */
  startError: Error | undefined;
  /** The `ended` of the nodes that start. */
  ended: Promise<void> = new Promise(() => {});

  readonly loadStartNode = (): Promise<StartNode> =>
    Promise.resolve((config, _logger, options = {}) => {
      if (this.startError !== undefined) return Promise.reject(this.startError);
      this.started.push(config);
      this.options.push(options);
      const stop = (): Promise<void> => {
        this.stopped++;
        return Promise.resolve();
      };
      const node: RunningNode = {
        bootstrapServers: '127.0.0.1:9092',
        clusterId: 'c',
        stop,
        reloadCertificates: () => void this.calls.push('reload'),
        ended: this.ended,
        createTopic: async (name, partitions) => void this.calls.push(`create ${name}:${partitions}`),
        produce: async (topic, message) => void this.calls.push(`produce ${topic} ${JSON.stringify(message)}`),
      };
      return Promise.resolve(node);
    });

  readonly loadFormatter = (): Promise<FormatDirectories> =>
    Promise.resolve((request, print) => {
      this.formatted.push(request);
      for (const directory of request.directories) {
        mkdirSync(directory, { recursive: true });
        writeFileSync(join(directory, 'meta.properties'), `version=1\ncluster.id=${request.clusterId}\n`);
        print(`Formatting ${directory}`);
      }
      return Promise.resolve();
    });
}
