/**
 * One run against a fresh cluster: sends rounds of requests while an application runs, and checks after each round that
 * everything still works.
 *
 * A finding that affects the application or the cluster ends the run; other findings are only recorded.
 */
import { seededRandom } from '@skarab/base';
import { apiCodecs, apis } from '@skarab/protocol';
import { kindsOfThreads } from '../../harness/cluster/threads.ts';
import type { Distribution } from '../../harness/kafka-jvm/jvm.ts';
import { isExcluded } from './exclusions.ts';
import type { FuzzRequest } from './fuzz-request.ts';
import { LOAD_TOPIC, Load } from './load.ts';
import { OrdinaryClient } from './ordinary-client.ts';
import { RequestMaker } from './request-maker.ts';
import { RequestSender, type Tally } from './request-sender.ts';
import { Target } from './target.ts';
import { INTERNAL_TOPICS, TOPICS } from './values.ts';

export interface CampaignOptions {
  readonly distribution: Distribution;
  readonly nodes: number;
  /** As in `ClusterPlan`. */
  readonly hasThreads?: boolean;
  /** Time limit for each step of the application. */
  readonly maxWaitMs: number;
  readonly maxResidentMiB: number;
  /** Number of requests in flight. */
  readonly width: number;
  /** Whether a finding that ends the run gets all requests, or else only those of its round. Default: true. */
  readonly keepsRequests?: boolean;
  /** The run continues after its time until it has had so many responses and acknowledged records. */
  readonly atLeast?: { readonly responses: number; readonly records: number };
}

/** A violation and the requests that preceded it. */
export interface Finding {
  readonly what: string;
  readonly requests: readonly FuzzRequest[];
}

export interface CampaignReport {
  /** One of each kind; the last one may have ended the run. */
  readonly findings: readonly Finding[];
  readonly tally: Tally;
  /** The slowest step of the application. */
  readonly longest: { readonly what: string; readonly tookMs: number };
  readonly residentMiB: readonly number[];
  readonly acknowledged: number;
  /** The kinds of thread that have worked. */
  readonly threads: readonly string[];
}

const ROUND_SIZE = 200;
/** With threads, one of so many requests is a large batch. */
const BATCH_INTERVAL = 4;
const PROBE_TOPIC = 'the-probe';

/** Generates rounds of requests from a seed, endlessly. */
export function* generateRounds(
  seed: number,
  nodes: number,
  hasThreads = false,
): Generator<readonly FuzzRequest[], never> {
  const maker = new RequestMaker(seededRandom(seed));
  for (;;) {
    const requests: FuzzRequest[] = [];
    while (requests.length < ROUND_SIZE) {
      const request = hasThreads && requests.length % BATCH_INTERVAL === 0 ? maker.nextBatch(nodes) : maker.next(nodes);
      if (!isExcluded(request)) requests.push(request);
    }
    yield requests;
  }
}

/**
 * Sends rounds of requests until there are no more, until `endMs` on the monotonic clock, or until a finding ends the
 * run.
 */
export async function runCampaign(
  options: CampaignOptions,
  rounds: Iterable<readonly FuzzRequest[]>,
  endMs: number,
): Promise<CampaignReport> {
  const target = await Target.start(options.distribution, options.nodes, options.hasThreads);
  const testBed = new TestBed(options, target);

  try {
    await testBed.prepare();
    let sent: FuzzRequest[] = [];
    const findings = new Map<string, Finding>();
    let fatal: string | undefined;

    for (const round of rounds) {
      if (options.keepsRequests === false) sent = [...round];
      else sent.push(...round);
      fatal = await testBed.sendRound(round);
      for (const what of testBed.faults())
        if (!findings.has(kindOf(what))) findings.set(kindOf(what), { what, requests: round });
      const { responses = 0, records = 0 } = options.atLeast ?? {};
      const isEnough = testBed.sender.tally.responded >= responses && testBed.load!.acknowledged >= records;
      if (fatal !== undefined || (isEnough && performance.now() > endMs)) break;
    }

    const { sender, client } = testBed;
    if (fatal !== undefined) findings.set('', { what: fatal, requests: sent });
    const acknowledged = fatal === undefined ? await testBed.load!.check() : 0;

    return {
      findings: [...findings.values()],
      tally: sender.tally,
      longest: client.longest,
      residentMiB: target.residentMiB(),
      acknowledged,
      threads: kindsOfThreads(target.cluster.nodes),
    };
  } finally {
    testBed.close();
    await target.end();
  }
}

/** A cluster, the sender of requests and the application that watches it. */
class TestBed {
  readonly sender: RequestSender;
  readonly client: OrdinaryClient;
  load: Load | undefined;
  readonly #options: CampaignOptions;
  readonly #target: Target;
  /** APIs that responded to their default request at the start: port, key, version. */
  #responding: (readonly [number, number, number])[] = [];

  constructor(options: CampaignOptions, target: Target) {
    this.#options = options;
    this.#target = target;
    this.sender = new RequestSender(target.ports);
    this.client = new OrdinaryClient(
      target.ports.map(({ broker }) => broker),
      options.maxWaitMs,
    );
  }

  async prepare(): Promise<void> {
    const replicas = this.#options.nodes;
    await this.client.createTopic(LOAD_TOPIC, replicas);
    for (const topic of [...TOPICS, PROBE_TOPIC]) await this.client.createTopic(topic, 1);
    await this.client.write(PROBE_TOPIC, 'x');
    await this.client.joinAndLeave('the-probe-group');
    for (const { name, topicId } of await this.client.topics()) if (isKept(name)) this.sender.observed.hide(topicId);
    this.#responding = await this.#respondingApis(allApis(this.#target));
    this.load = new Load(this.client);
  }

  close(): void {
    this.sender.close();
    this.client.close();
  }

  /** Sends a round. Resolves with the finding that ends the run, if any. */
  async sendRound(round: readonly FuzzRequest[]): Promise<string | undefined> {
    await this.sender.send(round, this.#options.width);
    const fault = this.load?.fault ?? this.#grown() ?? (await this.#health());
    // A crashed process explains all other findings.
    return this.#ended() ?? fault;
  }

  /** Returns the findings that did not affect other clients: undecodable responses and errors in the nodes' logs. */
  faults(): readonly string[] {
    return [...this.sender.faults.splice(0), ...this.#target.faults()];
  }

  #ended(): string | undefined {
    const [id] = this.#target.ended;
    return id === undefined ? undefined : `node ${id} crashed: ${this.#target.logTail(id)}`;
  }

  #grown(): string | undefined {
    const most = Math.max(...this.#target.residentMiB());
    return most > this.#options.maxResidentMiB ? `a node uses ${most} MiB` : undefined;
  }

  async #health(): Promise<string | undefined> {
    try {
      const still = await this.#respondingApis(this.#responding);
      const silent = this.#responding.filter((api) => !still.includes(api));
      if (silent.length > 0)
        return `APIs that no longer respond: ${silent.map(([, key, version]) => `${key} v${version}`).join(', ')}`;
      const others = (await this.client.topics()).map(({ name }) => name!).filter((name) => !isKept(name));
      await this.client.removeTopics(others);
      await this.client.createTopic('t0', 1);
      await this.client.read(PROBE_TOPIC, await this.client.write(PROBE_TOPIC, 'x'));
      await this.client.joinAndLeave('the-probe-group');
      return this.load?.fault;
    } catch (error) {
      return (error as Error).message;
    }
  }

  async #respondingApis(candidates: readonly (readonly [number, number, number])[]) {
    const responded = await Promise.all(
      candidates.map(([port, key, version]) =>
        this.client.getsResponse(port, key, version, apiCodecs.get(key)!.request.create()),
      ),
    );
    return candidates.filter((_, i) => responded[i]);
  }
}

/** Removes numbers, which differ between occurrences of the same finding. */
const kindOf = (what: string): string => what.replace(/\d+/g, '').slice(0, 400);

const isKept = (name: string | null): boolean =>
  [LOAD_TOPIC, PROBE_TOPIC, ...INTERNAL_TOPICS].includes(name ?? LOAD_TOPIC);

/** Returns every API in its latest version, on each listener that serves it and on each node. */
function allApis({ ports }: Target): (readonly [number, number, number])[] {
  return ports.flatMap((port) =>
    apis.flatMap(({ key, listeners, validVersions }) =>
      listeners.map((listener) => [port[listener], key, validVersions.max] as const),
    ),
  );
}
