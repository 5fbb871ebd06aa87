/**
 * Queues for clients without a Kafka connection. A client acquires records of a share group with one request, and
 * acknowledges them with another. The two requests may go to different gateway nodes:
 *
 * 1. The client asks node A for records. A acquires them in its share session with the broker.
 * 2. A returns a receipt for each record. The receipt names A and the record's lease.
 * 3. The client sends the receipt to node B. B forwards it to A.
 * 4. A acknowledges the record to the broker.
 *
 * A share session belongs to the node that has opened it. If that node stops, the brokers give its records to other
 * members.
 */

import type { Timer } from '@skarab/base';
import type { ShareConsumer, ShareRecord } from '@skarab/client';
import { ANONYMOUS_CALLER, type Caller, HttpError } from '@skarab/http';
import { formatPrincipal } from '@skarab/security';
import type { CallerClient } from '@skarab/service/callers';
import { hasFreeSlot } from '@skarab/service/callers';
import type { GatewayContext } from '../context/gateway-context.ts';
import { type LeaseAction, Leases } from './leases.ts';
import { openQueue, type QueueName } from './open-queue.ts';

export interface AcquireRequest extends QueueName {
  readonly caller: Caller;
  readonly max: number;
  readonly waitMs: number;
  /** How long the client has to process each record, unless it renews the record's lease. */
  readonly lockMs: number;
  /** Aborted when the client disconnects. */
  readonly signal: AbortSignal;
}

export interface AcquiredRecord {
  readonly record: ShareRecord;
  readonly receipt: string;
}

/** The message that forwards receipts to the node that has their leases. */
interface SettleMessage {
  readonly leases: readonly string[];
  readonly principal: string;
  readonly action: LeaseAction;
}

interface OpenQueue {
  readonly opening: Promise<ShareConsumer>;
  readonly client: CallerClient;
  /** The principal of the caller that opened the queue. */
  readonly user: string;
  /** The number of pending acquire requests, plus the number of leased records. */
  uses: number;
  /** True once the consumer has failed and is being closed. */
  hasFailed: boolean;
  idle: Timer | undefined;
}

/**
 * A queue without requests and leases is closed after this time, so that the group assigns its partitions to other
 * members.
 */
const IDLE_MS = 10_000;
const MAX_QUEUES = 1000;
/** The maximum number of receipts in one request. */
const MAX_RECEIPTS = 10_000;
/**
 * The maximum number of nodes that the receipts of one request may name. Each node costs a message, and a client can
 * invent node IDs.
 */
const MAX_NODES = 100;
const MESSAGE = 'settle';

export class Queues {
  readonly #context: GatewayContext;
  readonly #leases: Leases;
  readonly #queues = new Map<CallerClient, Map<string, OpenQueue>>();
  #isClosed = false;

  constructor(context: GatewayContext) {
    this.#context = context;
    this.#leases = new Leases(context.clock);
    context.nodes.serve(MESSAGE, (request) => this.#settle(request as SettleMessage));
  }

  /**
   * Acquires records, and resolves with an empty list if none arrive in time.
   *
   * @throws ClientError
   * @throws AdminError
   * @throws HttpError 503 if there are too many queues.
   */
  async acquire({ caller, topic, group, max, waitMs, lockMs, signal }: AcquireRequest): Promise<AcquiredRecord[]> {
    const queue = this.#use(caller, { topic, group });

    try {
      const consumer = await queue.opening;
      // Other nodes must be able to reach this node before they see one of its receipts.
      await this.#context.nodes.open();

      const records = await consumer.acquire({ max, timeoutMs: waitMs, signal });
      const principal = formatPrincipal(caller.principal);
      const acquired = records.map((record) => {
        queue.uses++;
        const onEnd = (): void => this.#leave(queue);
        const lease = this.#leases.add({ record, consumer, principal, lockMs, onEnd });
        return { record, receipt: `${this.#context.nodes.ownId}.${lease}` };
      });
      // The credentials may have been revoked during the wait. The records then return to the queue when their leases
      // expire.
      return caller.isRevoked?.() === true ? [] : acquired;
    } catch (error) {
      this.#onFailed(queue);
      throw error;
    } finally {
      this.#leave(queue);
    }
  }

  /**
   * Applies the action to each receipt. Returns the receipts that are no longer valid, whose records will be or have
   * been delivered again.
   *
   * @throws HttpError 504 if the node that has the leases does not respond.
   * @throws HttpError 413 if there are too many receipts.
   */
  async settle(caller: Caller, receipts: readonly string[], action: LeaseAction): Promise<string[]> {
    const principal = formatPrincipal(caller.principal);
    if (receipts.length > MAX_RECEIPTS)
      throw new HttpError(413, `a request may have at most ${MAX_RECEIPTS} receipts; send several`);
    const groups = Map.groupBy(receipts, (receipt) => receipt.split('.', 1)[0]!);
    if (groups.size > MAX_NODES)
      throw new HttpError(413, `a request may have receipts of at most ${MAX_NODES} gateways; send several`);
    const results = [...groups].map(async ([nodeId, those]) => {
      const request = { leases: those.map((receipt) => receipt.slice(nodeId.length + 1)), principal, action };
      const { nodes } = this.#context;
      const isOwn = nodeId === nodes.ownId;
      const outcomes = isOwn
        ? await this.#settle(request)
        : ((await nodes.send(nodeId, MESSAGE, request)) as boolean[]);
      return those.filter((_, i) => outcomes[i] !== true);
    });
    return (await Promise.all(results)).flat();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#leases.close();
    const queues = [...this.#queues.values()].flatMap((those) => [...those.values()]);
    this.#queues.clear();
    await Promise.all(queues.map(closeQueue));
  }

  #settle({ leases, principal, action }: SettleMessage): Promise<boolean[]> {
    return Promise.all(leases.map((lease) => this.#leases.apply(lease, principal, action)));
  }

  #use(caller: Caller, name: QueueName): OpenQueue {
    if (this.#isClosed) throw new HttpError(503, 'the gateway is stopping');
    const client = this.#context.clients.of(caller);
    const queues = this.#queues.get(client) ?? new Map<string, OpenQueue>();
    const key = JSON.stringify([name.topic, name.group]);
    let queue = queues.get(key);

    if (queue === undefined) {
      const user = formatPrincipal(caller.principal);
      const all = [...this.#queues.values()].flatMap((those) => [...those.values()]);
      // Anonymous callers cannot be distinguished, so the limit for each caller does not apply to them.
      const countOwn = (): number => (caller === ANONYMOUS_CALLER ? 0 : all.filter((one) => one.user === user).length);
      if (!hasFreeSlot(MAX_QUEUES, all.length, countOwn))
        throw new HttpError(503, 'too many queues are in use', { 'retry-after': '10' });
      const opening = openQueue(client.kafka, client.admin(), name);
      queue = { opening, client, user, uses: 0, hasFailed: false, idle: undefined };
      queues.set(key, queue);
      this.#queues.set(client, queues);
    }

    queue.uses++;
    queue.idle?.cancel();
    return queue;
  }

  /** Discards a failed queue. The next request opens it again. */
  #onFailed(queue: OpenQueue): void {
    if (queue.hasFailed) return;
    queue.hasFailed = true;
    this.#forget(queue);
    void closeQueue(queue);
  }

  #leave(queue: OpenQueue): void {
    if (--queue.uses > 0 || queue.hasFailed) return;
    queue.idle = this.#context.clock.after(IDLE_MS, () => {
      this.#forget(queue);
      void closeQueue(queue);
    });
  }

  #forget(queue: OpenQueue): void {
    const queues = this.#queues.get(queue.client);
    for (const [key, one] of queues ?? []) if (one === queue) queues?.delete(key);
    if (queues?.size === 0) this.#queues.delete(queue.client);
  }
}

async function closeQueue({ opening, idle }: OpenQueue): Promise<void> {
  idle?.cancel();
  const consumer = await opening.catch(() => undefined);
  await consumer?.close();
}

export function isReceipt(value: unknown): value is string {
  return typeof value === 'string' && /^[\w-]+\.[\w-]+$/.test(value);
}
