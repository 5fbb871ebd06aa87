/**
 * Leader election with a Kubernetes Lease, so that only one operator replica reconciles at a time.
 *
 * Two active operators could each restart a different broker. So the leader gives up before another replica may take
 * over, and each replica measures these times on its own monotonic clock. The hosts' clocks need not agree.
 *
 * For example, the leader starts its last successful renewal at second 0, and then loses its connection to the API
 * server. It retries every 2 seconds, and stops all work at second 10. A standby takes the Lease only after it has seen
 * it unchanged for 15 seconds, so at second 15 at the earliest.
 */
import { sleep } from '@skarab/base';
import { LEASE, type Lease } from '../core/kinds.ts';
import type { InformerContext } from './informer.ts';
import { hasStatus } from './kubernetes-api.ts';

export const LEASE_NAME = 'skarab-operator';
const DURATION_MS = 15_000;
/** The leader stops working this long after the start of its last successful renewal, well before the Lease expires. */
const RENEW_DEADLINE_MS = 10_000;
const RETRY_MS = 2000;

export interface LeaseName {
  readonly namespace: string;
  readonly name: string;
  /** The Lease's `holderIdentity`, which is unique to this process. */
  readonly identity: string;
}

export class LeaderElector {
  readonly #name: LeaseName;
  readonly #context: InformerContext;
  #seen: { readonly lease: Lease | undefined; readonly sinceMs: number } | undefined;

  constructor(name: LeaseName, context: InformerContext) {
    this.#name = name;
    this.#context = context;
  }

  /**
   * Acquires the Lease and keeps renewing it until the context's signal is aborted. `onLost` must abort that signal.
   * The returned promise never rejects.
   */
  async run(onAcquired: () => void, onLost: () => void): Promise<void> {
    const { clock, logger, signal } = this.#context;
    let expiry: { cancel(): void } | undefined;
    while (!signal.aborted) {
      const startMs = clock.monotonicMs();
      const isHeld = await this.#tryAcquire().catch((error: Error) => {
        if (!hasStatus(error, 409))
          logger.warn({ error: error.message }, 'Cannot acquire or renew the leader election Lease');
        return false;
      });
      if (isHeld && !signal.aborted) {
        if (expiry === undefined) onAcquired();
        expiry?.cancel();
        expiry = clock.after(Math.max(0, startMs + RENEW_DEADLINE_MS - clock.monotonicMs()), onLost);
      }
      await sleep(clock, RETRY_MS, signal).catch(() => {});
    }
    expiry?.cancel();
  }

  /**
   * Gives up the Lease, so that a standby can take over at once. Call it after all work has ended. It never rejects.
   */
  async release(): Promise<void> {
    const lease = this.#seen?.lease;
    if (lease?.spec?.holderIdentity === this.#name.identity)
      await this.#context.api.replace(LEASE, { ...lease, spec: {} }).catch(() => {});
  }

  async #tryAcquire(): Promise<boolean> {
    const { api, clock } = this.#context;
    const { namespace, name, identity } = this.#name;
    const lease = await api.get(LEASE, namespace, name);
    if (this.#seen === undefined || this.#seen.lease?.metadata.resourceVersion !== lease?.metadata.resourceVersion)
      this.#seen = { lease, sinceMs: clock.monotonicMs() };
    const holder = lease?.spec?.holderIdentity || identity;
    if (holder !== identity && clock.monotonicMs() - this.#seen.sinceMs < DURATION_MS) return false;
    const renewTime = new Date(clock.nowMs()).toISOString().replace('Z', '000Z');
    const spec = { holderIdentity: identity, leaseDurationSeconds: DURATION_MS / 1000, renewTime };
    const written = await (lease === undefined
      ? api.create(LEASE, { apiVersion: LEASE.apiVersion, kind: LEASE.kind, metadata: { namespace, name }, spec })
      : api.replace(LEASE, { ...lease, spec }));
    this.#seen = { lease: written, sinceMs: clock.monotonicMs() };
    return true;
  }
}
