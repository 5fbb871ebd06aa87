/**
 * The service's background loops. They sample the cluster, and report and fix anomalies. They also resume abandoned
 * executions.
 */
import { KafkaError, sleep } from '@skarab/base';
import type { SettingsOf } from '@skarab/config/settings';
import type { ServiceContext } from '@skarab/service';
import { type Anomaly, AnomalyTracker, keyOf } from '../core/anomalies/anomalies.ts';
import { type DetectedAnomaly, findAnomalies } from '../core/anomalies/find-anomalies.ts';
import type { AnomalySettings } from '../core/anomaly-settings.ts';
import type { ClusterSnapshot } from '../core/cluster/snapshot.ts';
import { type ExecutionStatus, formatStatus, hasEnded } from '../core/execution/status.ts';
import { resolveGoalName } from '../core/goals/catalogue.ts';
import type { RebalanceRequest } from '../core/proposal/request.ts';
import { finishInSlices } from '../host/context.ts';
import type { ExecutionRecord } from '../host/execution-records.ts';
import type { RunningExecution } from '../host/executions.ts';
import type { Rebalancer } from '../host/rebalancer.ts';
import type { rebalancerSettings } from './rebalancer-settings.ts';
import { Webhook } from './webhook.ts';

export type ServerSettings = SettingsOf<typeof rebalancerSettings> & AnomalySettings;

/** How soon the cluster is read again after a failure. */
const RETRY_MS = 2000;

export class Monitor {
  readonly anomalies: AnomalyTracker;
  readonly webhook: Webhook | undefined;
  /** The cluster's latest execution, whichever rebalancer runs it. It is refreshed every few seconds. */
  execution: ExecutionRecord | undefined;
  /** The number of this instance's executions that have ended, by final state. */
  readonly endedCounts = { succeeded: 0, stopped: 0, failed: 0 };
  /** Why the cluster could not be read, or undefined if it could. */
  reasonNotReady: string | undefined = 'the cluster has not been read yet';
  readonly #rebalancer: Rebalancer;
  readonly #settings: ServerSettings;
  readonly #context: ServiceContext;
  readonly #closed = new AbortController();
  #loops: Promise<unknown> = Promise.resolve();

  constructor(rebalancer: Rebalancer, settings: ServerSettings, context: ServiceContext) {
    this.#rebalancer = rebalancer;
    this.#settings = settings;
    this.#context = context;
    for (const name of [...settings.detectionGoals, ...settings.healingGoals]) resolveGoalName(name);
    this.anomalies = new AnomalyTracker(settings);
    this.webhook = settings.webhookUrl === undefined ? undefined : new Webhook(settings.webhookUrl, context.logger);
  }

  start(): void {
    this.#loops = Promise.all([
      this.#repeat('Cannot check the cluster', this.#settings.samplingMs, () => this.#check()),
      this.#repeat('Cannot look for an open execution', this.#rebalancer.settings.leaseMs / 4, () => this.#resume()),
    ]);
  }

  /** Logs that this instance has started an execution. When the execution ends, it logs and counts the result. */
  follow({ status, ended }: RunningExecution): void {
    const { logger } = this.#context;
    const { id, operation, origin } = status();
    logger.info({ id, operation, client: origin.client, reason: origin.reason }, 'Executing a proposal');
    const onEnded = (end: ExecutionStatus): void => {
      this.endedCounts[end.state as keyof Monitor['endedCounts']]++;
      logger[end.state === 'failed' ? 'error' : 'info']({ id, notes: end.notes }, formatStatus(end));
    };
    ended.then(onEnded, (error: unknown) => {
      if (!this.#closed.signal.aborted) logger.warn({ id, error: String(error) }, 'The execution is left open');
    });
  }

  /**
   * Requests that the open execution stop. Resolves with false if there is none.
   *
   * @throws KafkaError
   */
  async stopExecution(): Promise<boolean> {
    const { executions } = this.#rebalancer;
    const isOpen = await executions.stop();
    this.execution = await executions.latest();
    return isOpen;
  }

  /** Stops the loops, and closes the rebalancer. */
  async close(): Promise<void> {
    this.#closed.abort();
    await this.#rebalancer.close();
    await this.#loops;
    this.webhook?.close();
  }

  async #repeat(failure: string, intervalMs: number, work: () => Promise<void>): Promise<void> {
    const { clock, logger } = this.#context;
    const { signal } = this.#closed;
    while (!signal.aborted) {
      const pauseMs = await work().then(
        () => intervalMs,
        (error: unknown) => {
          if (!signal.aborted) logger.warn({ error: error instanceof KafkaError ? error.message : error }, failure);
          return Math.min(intervalMs, RETRY_MS);
        },
      );
      await sleep(clock, pauseMs, signal);
    }
  }

  async #resume(): Promise<void> {
    const { executions } = this.#rebalancer;
    this.execution = await executions.latest();
    if (this.execution === undefined) return;
    const running = await executions.resume().catch(unlessBusy);
    if (running !== undefined) this.follow(running);
  }

  async #check(): Promise<void> {
    const { clock } = this.#context;
    const { signal } = this.#closed;
    this.execution = await this.#rebalancer.executions.latest().catch(() => this.execution);

    const findings = await this.#rebalancer
      .withSample((snapshot) => this.#examine(snapshot))
      .catch((error: KafkaError) => {
        // The readiness endpoint needs no authentication, so the reason includes only the error code.
        if (error.code !== 'BUSY') this.reasonNotReady = `Kafka cannot be read: ${error.code}`;
        throw error;
      });
    const { found, ended } = this.anomalies.update(findings, clock.nowMs());
    for (const anomaly of found) this.#report('found', anomaly, anomaly.finding.text);
    for (const anomaly of ended) this.#report('ended', anomaly, `This has ended: ${anomaly.finding.text}`);
    await this.webhook?.flush(signal);

    if (this.execution?.status.state === 'stopped') this.anomalies.onStopped(this.execution.status.id, clock.nowMs());
    const due = this.anomalies.nextToHeal(clock.nowMs());
    if (due === undefined || (this.execution !== undefined && !hasEnded(this.execution.status))) return;
    await this.#heal(due);
    await this.webhook?.flush(signal);
  }

  async #examine(snapshot: ClusterSnapshot): Promise<DetectedAnomaly[]> {
    this.reasonNotReady = undefined;
    const { removedBrokers, demotedBrokers } = this.execution ?? {};
    const request: RebalanceRequest = { operation: { kind: 'rebalance' }, removedBrokers, demotedBrokers };
    const steps = findAnomalies(this.#rebalancer.buildInputs(snapshot, request), this.#settings);
    return finishInSlices(steps, this.#context.clock, this.#closed.signal);
  }

  async #heal(anomaly: Anomaly): Promise<void> {
    const { text, fix } = anomaly.finding;
    const atMs = this.#context.clock.nowMs();
    const failure = await this.#execute(fix!, text).catch((error: unknown) => {
      if (!(error instanceof KafkaError) || this.#closed.signal.aborted) throw error;
      return error.message;
    });
    this.anomalies.onHealing(anomaly, atMs, failure === undefined);
    if (failure === undefined) this.#report('healing', anomaly, `Healing: ${text}`);
    else this.#report('not-healed', anomaly, `${text} It cannot be healed now: ${failure}`);
  }

  /** Computes and starts a self-healing proposal. Resolves with an explanation if there is nothing to execute. */
  async #execute(request: RebalanceRequest, reason: string): Promise<string | undefined> {
    const proposal = await this.#rebalancer.propose(request);
    if (proposal.moves.length === 0) return 'no move would help.';
    this.follow(await this.#rebalancer.execute(proposal, { origin: { client: 'self-healing', reason } }));
    return undefined;
  }

  #report(event: 'found' | 'healing' | 'not-healed' | 'ended', { finding, sinceMs }: Anomaly, text: string): void {
    const { kind, subject } = finding;
    this.#context.logger[event === 'found' || event === 'not-healed' ? 'warn' : 'info']({ kind, subject }, text);
    this.webhook?.add({ event, id: keyOf(finding), kind, subject, text, since: new Date(sinceMs).toISOString() });
  }
}

function unlessBusy(error: unknown): undefined {
  if (error instanceof KafkaError && error.code === 'BUSY') return undefined;
  throw error;
}
