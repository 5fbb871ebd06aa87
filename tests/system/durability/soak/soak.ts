/**
 * A producer and two groups, one of each protocol, on a broker that accepts only short-lived tokens. See main.ts.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type Consumer, Kafka, text } from '@skarab/client';
import { simulateDelay } from '../../../harness/delays.ts';
import { until } from '../../../harness/eventually.ts';
import { type BrokerProcess, startBrokerProcess } from '../../../harness/kafka-jvm/jvm.ts';
import { freePorts } from '../../../harness/ports.ts';
import { skarab } from '../../../harness/raw-client/brokers.ts';
import { ReceivedRecords } from './received-records.ts';

const TOPIC = 'soak';
const PARTITIONS = 6;
const MEMBERS = 3;
const PROTOCOLS = ['consumer', 'classic'] as const;
/** Runs of less than a minute do everything more often. */
const FULL_PACE_MS = 60_000;
const TOKEN_MS = 20_000;
const RECORDS_PER_TURN = 20;
const TURN_MS = 100;
const MEMBER_CHANGE_MS = 7000;
const RESTART_MS = 45_000;
const LOOK_MS = 10_000;
const DRAIN_TIMEOUT_MS = 120_000;
/** Measurements before this part of the time are ignored, because caches fill and code is compiled. */
const WARMUP = 0.25;
/** The most that the used heap may grow, and the number of open handles, such as sockets and timers. */
const MAX_GROWTH_MIB = 8;
const MAX_MORE_HANDLES = 10;
const MIB = 2 ** 20;

interface Look {
  readonly heapMiB: number;
  readonly handles: number;
}

interface Member {
  readonly consumer: Consumer<Buffer, string>;
  readonly ended: Promise<void>;
}

const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url');

export class Soak {
  readonly #say: (line: string) => void;
  readonly #dataDir: string;
  readonly #ports: readonly number[];
  readonly #durationMs: number;
  readonly #kafka: Kafka;
  readonly #groups = PROTOCOLS.map((protocol) => ({
    protocol,
    members: [] as Member[],
    received: new ReceivedRecords(),
  }));
  readonly #ends: number[] = Array.from({ length: PARTITIONS }, () => 0);
  readonly #findings: string[] = [];
  readonly #looks: Look[] = [];
  #broker: BrokerProcess | undefined;
  #tokens = 0;
  #restarts = 0;
  #changes = 0;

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
    for (const { protocol } of this.#groups) for (let i = 0; i < MEMBERS; i++) this.#join(protocol);

    const every = async (fullIntervalMs: number, work: () => Promise<void>): Promise<void> => {
      const intervalMs = this.#paced(fullIntervalMs);
      for (let next = Date.now() + intervalMs; next < endMs; next += intervalMs) {
        await simulateDelay(Math.max(0, next - Date.now()));
        await work();
      }
    };

    await Promise.all([
      this.#write(endMs),
      every(MEMBER_CHANGE_MS, () => this.#replaceMember()),
      every(RESTART_MS, () => this.#restart()),
      every(LOOK_MS, async () => this.#look()),
    ]);

    const isComplete = (): boolean => this.#groups.every(({ received }) => received.isComplete(this.#ends));
    // The groups that are incomplete after the timeout are reported below.
    await until(isComplete, { timeoutMs: DRAIN_TIMEOUT_MS }).catch(() => {});
    for (const { protocol, members, received } of this.#groups) {
      await Promise.all(members.map((member) => this.#leave(member)));
      this.#findings.push(...received.gaps.map((gap) => `group ${protocol}: ${gap}`));
      if (!received.isComplete(this.#ends)) this.#findings.push(`group ${protocol} has not processed all records`);
      this.#say(`group ${protocol}: ${received.repeated} records repeated`);
    }

    const total = this.#ends.reduce((sum, end) => sum + end, 0);
    this.#say(
      `${total} records, ${this.#restarts} restarts, ${this.#changes} changes of members, ${this.#tokens} tokens`,
    );
    this.#judgeLooks();
  }

  async #write(endMs: number): Promise<void> {
    await using producer = this.#kafka.producer();
    for (let i = 0; Date.now() < endMs; await simulateDelay(TURN_MS))
      for (let left = RECORDS_PER_TURN; left > 0; left--, i++) {
        const partition = i % PARTITIONS;
        const number = this.#ends[partition]!;
        producer.write({ topic: TOPIC, partition, value: String(number) });
        this.#ends[partition] = number + 1;
      }
    await producer.flush();
  }

  #join(protocol: (typeof PROTOCOLS)[number]): void {
    const { members, received } = this.#groups.find((group) => group.protocol === protocol)!;
    const consumer = this.#kafka.consumer({
      groupId: protocol,
      groupProtocol: protocol,
      topics: TOPIC,
      value: text,
      autoOffsetReset: 'earliest',
      autoCommitIntervalMs: 1000,
    });
    const consume = async (): Promise<void> => {
      for await (const { partition, value } of consumer) received.take(partition, Number(value));
    };
    const ended = consume().catch((error: unknown) => void this.#findings.push(`group ${protocol}: ${String(error)}`));
    members.push({ consumer, ended });
  }

  async #leave({ consumer, ended }: Member): Promise<void> {
    await consumer.close();
    await ended;
  }

  async #replaceMember(): Promise<void> {
    const { protocol, members } = this.#groups[this.#changes++ % this.#groups.length]!;
    this.#join(protocol);
    await this.#leave(members.shift()!);
  }

  /** Alternates between clean shutdowns and kills. */
  async #restart(): Promise<void> {
    if (this.#restarts++ % 2 === 0) await this.#broker!.stop();
    else await this.#broker!.kill();
    await this.#start(false);
  }

  #look(): void {
    setFlagsFromString('--expose-gc');
    runInNewContext('gc')();
    const { heapUsed, rss, external } = process.memoryUsage();
    const handles = process.getActiveResourcesInfo().length;
    const look = { heapMiB: (heapUsed + external) / MIB, handles };
    this.#looks.push(look);
    this.#say(`heap ${look.heapMiB.toFixed(1)} MiB, resident ${Math.round(rss / MIB)} MiB, ${handles} handles`);
  }

  /** Compares the medians of the first and the last third after the warm-up. */
  #judgeLooks(): void {
    const looks = this.#looks.slice(Math.ceil(this.#looks.length * WARMUP));
    const third = Math.ceil(looks.length / 3);
    const growthOf = (resultValue: (look: Look) => number): number => {
      const median = (part: readonly Look[]): number => part.map(resultValue).sort((a, b) => a - b)[part.length >> 1]!;
      return median(looks.slice(-third)) - median(looks.slice(0, third));
    };
    const [heapMiB, handles] = [growthOf((look) => look.heapMiB), growthOf((look) => look.handles)];
    if (heapMiB > MAX_GROWTH_MIB) this.#findings.push(`the heap has grown by ${heapMiB.toFixed(1)} MiB`);
    if (handles > MAX_MORE_HANDLES) this.#findings.push(`there are ${handles} more handles`);
  }
}
