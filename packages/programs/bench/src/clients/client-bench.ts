/**
 * `npm run bench -- --clients`: compares Node.js client libraries on one broker, running them alternately.
 *
 * Each run has its own process and topic. A client that has lost or duplicated records gets no result in that row.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { messageOf } from '@skarab/base';
import { Kafka } from '@skarab/client';
import type { Progress } from '@skarab/command-line';
import type { BenchOptions } from '../options.ts';
import { skarabSystem, systemOf } from '../systems/catalogue.ts';
import { JvmInstallation } from '../systems/jvm-installation.ts';
import { runCommand } from '../systems/program.ts';
import { clientDriverProgram } from '../systems/repository.ts';
import { Server } from '../systems/server.ts';
import { bundleClient } from './client-bundle.ts';
import { type CaseOptions, type CaseResult, type ClientCase, valuesOf } from './client-cases.ts';
import { type ClientName, clientNames } from './client-driver.ts';
import { type ClientRun, renderClients } from './client-table.ts';
import { installConfluent } from './confluent-installation.ts';

/** The fraction of the records that a quick run uses. */
const QUICK_PART = 0.1;

export class ClientBench {
  readonly #options: BenchOptions;
  readonly #progress: Progress;
  readonly #server: Server;
  readonly #kafka: Kafka;
  readonly #runs: ClientRun[] = [];

  private constructor(options: BenchOptions, progress: Progress, server: Server) {
    this.#options = options;
    this.#progress = progress;
    this.#server = server;
    this.#kafka = new Kafka({ bootstrapServers: server.bootstrap });
  }

  /** Runs the cases and returns the report. The caller must remove `workDirectory`. */
  static async run(
    cases: readonly ClientCase[],
    options: BenchOptions,
    progress: Progress,
    workDirectory: string,
  ): Promise<string[]> {
    await bundleClient();
    const clients: ClientName[] = [...clientNames];
    await installConfluent().catch((error: Error) => {
      progress.print(`without confluent, which cannot be installed: ${error.message}`);
      clients.splice(clients.indexOf('confluent'), 1);
    });

    const [name] = options.systems;
    const system = name === 'skarab' ? skarabSystem : systemOf(name!, await JvmInstallation.open());
    await using server = await Server.create(system, workDirectory, 1, { 'group.initial.rebalance.delay.ms': '0' });
    await server.start();
    const bench = new ClientBench(options, progress, server);
    for (const one of cases) await bench.#runCase(one, clients);
    return renderClients(cases, clients, bench.#runs);
  }

  async #runCase(one: ClientCase, clients: readonly ClientName[]): Promise<void> {
    const { rounds, seconds } = this.#options.runSize;
    const records = Math.ceil(one.records * (this.#options.isQuick ? QUICK_PART : 1));
    const shared = one.reads && (await this.#createTopic(`${one.name}-input`));
    if (shared !== undefined) await this.#fill(shared, one, records);
    for (let round = 0; round < rounds; round++)
      for (const [i] of clients.entries()) {
        const client = clients[(i + round) % clients.length]!;
        const topic = shared ?? (await this.#createTopic(`${one.name}-${client}-${round}`));
        const { address } = this.#server.nodes[0]!;
        await this.#runClient(client, one, { address, topic, seconds, records });
        if (shared === undefined) await this.#server.deleteTopic(topic);
      }
    if (shared !== undefined) await this.#server.deleteTopic(shared);
    this.#save();
  }

  async #runClient(client: ClientName, one: ClientCase, options: CaseOptions): Promise<void> {
    const args = [clientDriverProgram, client, one.name, JSON.stringify(options)];
    let run: ClientRun;
    try {
      const output = await runCommand({ program: process.execPath, args });
      const { error, ...result } = JSON.parse(output.trimEnd().split('\n').at(-1)!) as CaseResult & { error?: string };
      if (error !== undefined) throw new Error(error);
      await this.#checkCount(options.topic, result['sent']);
      run = { case: one.name, client, result };
    } catch (error) {
      run = { case: one.name, client, result: {}, error: messageOf(error) };
    }
    this.#runs.push(run);
    this.#progress.print(`${one.name} ${client}: ${run.error ?? JSON.stringify(run.result)}`);
  }

  async #createTopic(name: string): Promise<string> {
    await this.#server.createTopic(name, 1);
    return name;
  }

  /**
   * Checks that the topic has exactly the records that were sent.
   *
   * @throws Error if the count differs.
   */
  async #checkCount(topic: string, sent: number | undefined): Promise<void> {
    if (sent === undefined) return;
    await using consumer = this.#kafka.consumer();
    const [end] = await consumer.offsetsAt('latest', [{ topic, partition: 0 }]);
    if (end?.offset !== sent) throw new Error(`sent ${sent} records, but the topic has ${end?.offset}`);
  }

  async #fill(topic: string, { reads }: ClientCase, records: number): Promise<void> {
    await using producer = this.#kafka.producer({ compression: reads!.compression });
    const values = valuesOf(reads!.bytes);
    for (let i = 0; i < records; i++)
      if (!producer.write({ topic, value: values[i % values.length]! })) await producer.drained();
  }

  #save(): void {
    const file = resolve(this.#options.jsonFile);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `${JSON.stringify(this.#runs, null, 2)}\n`);
  }
}
