/**
 * A producer and two groups, one of each protocol, on a broker that accepts only short-lived tokens. See main.ts.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@skarab/client';
import { type BrokerProcess, startBrokerProcess } from '../../../harness/kafka-jvm/jvm.ts';
import { freePorts } from '../../../harness/ports.ts';
import { skarab } from '../../../harness/raw-client/brokers.ts';
import { ChangingGroups, PARTITIONS } from './changing-groups.ts';
import { repeat } from './repeat.ts';
import { formatUsage, judgeUsage, measureUsage, type Usage } from './usage.ts';

/** Runs of less than a minute do everything more often. */
const FULL_PACE_MS = 60_000;
const TOKEN_MS = 20_000;
const MEMBER_CHANGE_MS = 7000;
const RESTART_MS = 45_000;
const SAMPLE_MS = 5000;
/** Resident memory and open files need longer to level off than the shortest runs take. */
const MAX_GROWTH = { 'heap MiB': 8, 'buffer MiB': 8, handles: 10 };
const MIB = 2 ** 20;

const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url');

export class Soak {
  readonly #say: (line: string) => void;
  readonly #dataDir: string;
  readonly #ports: readonly number[];
  readonly #durationMs: number;
  readonly #kafka: Kafka;
  readonly #findings: string[] = [];
  #broker: BrokerProcess | undefined;
  #tokens = 0;
  #restarts = 0;

  private constructor(durationMs: number, dataDir: string, ports: readonly number[], say: (line: string) => void) {
    this.#durationMs = durationMs;
    this.#say = say;
    this.#dataDir = dataDir;
    this.#ports = ports;
    const token = async (): Promise<string> => {
      this.#tokens++;
      return `${encode({ alg: 'none' })}.${encode({ sub: 'soak', exp: (Date.now() + this.#paced(TOKEN_MS)) / 1000 })}.`;
    };
    this.#kafka = new Kafka({
      bootstrapServers: `127.0.0.1:${ports[0]}`,
      sasl: { mechanism: 'OAUTHBEARER', token },
    });
  }

  /** Resolves with what was wrong. */
  static async run(durationMs: number, say: (line: string) => void): Promise<readonly string[]> {
    const dataDir = await mkdtemp(join(tmpdir(), 'skarab-soak-'));
    const soak = new Soak(durationMs, dataDir, await freePorts(2), say);
    const onWarning = ({ message }: Error): void => void soak.#findings.push(message);
    process.on('warning', onWarning);
    try {
      await soak.#start(true);
      await soak.#run();
    } finally {
      process.off('warning', onWarning);
      await soak.#broker?.kill();
      await rm(dataDir, { recursive: true, force: true, maxRetries: 3 });
    }
    return soak.#findings;
  }

  async #start(format: boolean): Promise<void> {
    const [port, controllerPort] = this.#ports;
    const listeners = `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`;
    const module = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule';
    const properties = {
      listeners,
      'advertised.listeners': listeners,
      'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPort}`,
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
      'listener.name.plaintext.oauthbearer.sasl.jaas.config': `${module} required unsecuredLoginStringClaim_sub="broker";`,
      'connections.max.reauth.ms': String(this.#paced(TOKEN_MS)),
      'num.partitions': String(PARTITIONS),
      'log.retention.bytes': String(16 * MIB),
      'log.segment.bytes': String(4 * MIB),
    };
    this.#broker = await startBrokerProcess(skarab, { dataDir: this.#dataDir, format, properties });
  }

  #paced(milliseconds: number): number {
    return milliseconds * Math.min(1, this.#durationMs / FULL_PACE_MS);
  }

  async #run(): Promise<void> {
    const endMs = Date.now() + this.#durationMs;
    const groups = new ChangingGroups(this.#kafka);
    const samples: Usage[] = [];

    await Promise.all([
      groups.write(endMs),
      repeat(this.#paced(MEMBER_CHANGE_MS), endMs, () => groups.replaceMember()),
      repeat(this.#paced(RESTART_MS), endMs, () => this.#restart()),
      repeat(this.#paced(SAMPLE_MS), endMs, () => {
        samples.push(measureUsage());
        this.#say(formatUsage(samples.at(-1)!));
      }),
    ]);

    this.#findings.push(...(await groups.end(this.#say)), ...judgeUsage('clients', samples, this.#say, MAX_GROWTH));
    this.#say(`${this.#restarts} restarts, ${this.#tokens} tokens`);
  }

  /** Alternates between clean shutdowns and kills. */
  async #restart(): Promise<void> {
    if (this.#restarts++ % 2 === 0) await this.#broker!.stop();
    else await this.#broker!.kill();
    await this.#start(false);
  }
}
