/**
 * Ensures that the records of a request that has an `Idempotency-Key` are produced only once, even if the client
 * retries at another gateway node.
 */

import { createHash } from 'node:crypto';
import { finishInTurns, mapSliced } from '@skarab/base';
import type { Admin } from '@skarab/client';
import { ANONYMOUS_CALLER, type Caller, HttpError } from '@skarab/http';
import { formatPrincipal } from '@skarab/security';
import { OnDemand } from '@skarab/service';
import type { GatewayContext } from '../context/gateway-context.ts';
import { type PackedRecord, packRecord, unpackRecord } from '../records/packed-record.ts';
import type { RecordToWrite } from '../records/record-to-write.ts';
import { checkPartitions } from '../requests/partition-check.ts';
import { KeyLog } from './key-log.ts';
import { type KeyedRequest, type KeyedResponse, KeySlot, pauseAfterFencing, SlotInterruption } from './key-slot.ts';
import { requestHash } from './request-hash.ts';

export interface KeyedWrite {
  readonly caller: Caller;
  readonly idempotencyKey: string;
  readonly topic: string;
  readonly records: readonly RecordToWrite[];
  /** A fingerprint of the request's content. A retry must have the same fingerprint. Default: a hash of the records. */
  readonly request?: string | undefined;
}

/** The message that forwards a request to the node that owns the slot. */
interface WriteMessage {
  readonly slot: number;
  readonly keyed: Omit<KeyedRequest, 'records'>;
  readonly records: readonly PackedRecord[];
}

interface OpenSlots {
  readonly log: KeyLog;
  readonly slots: readonly KeySlot[];
  readonly isUsable: boolean;
  close(): Promise<void>;
}

const MAX_KEY_LENGTH = 255;
/** Twelve characters of the hash are 72 bits, which is enough to distinguish callers. */
const OWNER_LENGTH = 12;
const MESSAGE = 'write';
const TIMEOUT_MS = 20_000;
/** If the node that owns the slot does not respond within this time, this node takes the slot over. */
const FORWARD_TIMEOUT_MS = 2000;
/**
 * The maximum size of a forwarded request. A larger request does not fit into a message to another node, so this node
 * takes the slot over instead.
 */
const MAX_FORWARDED_BYTES = 512 << 10;
/** How long this node stops forwarding requests to a node that did not respond. */
const AVOIDED_MS = 30_000;
/**
 * The HTTP status of a forwarded request whose outcome is unknown: the other node did not respond, or does not know
 * whether the records were written.
 */
const NO_RESPONSE = 504;

export class KeyedWrites {
  readonly #context: GatewayContext;
  /** The key log and its slots. They are opened when the first request with an idempotency key arrives. */
  readonly #slots = new OnDemand(() => this.#open());
  #log: KeyLog | undefined;
  /** The last node that did not respond, and until when requests are not forwarded to it. */
  #avoided: { readonly nodeId: string; readonly untilMs: number } | undefined;

  constructor(context: GatewayContext) {
    this.#context = context;
    context.nodes.serve(MESSAGE, (message) => this.#onMessage(message as WriteMessage));
    context.metrics.gauge('gateway_idempotency_keys', 'Idempotency keys in memory', () => this.#log?.count ?? 0);
  }

  /**
   * Produces the records, or returns the earlier result for the same key.
   *
   * @throws HttpError
   * @throws ClientError
   * @throws AdminError
   */
  async write({ caller, idempotencyKey, topic, records, request }: KeyedWrite): Promise<KeyedResponse> {
    if (idempotencyKey === '' || idempotencyKey.length > MAX_KEY_LENGTH)
      throw new HttpError(400, `Idempotency-Key must have 1 to ${MAX_KEY_LENGTH} characters`);
    await this.#check(this.#context.clients.of(caller).admin(), topic, records);

    const { clock, random } = this.#context;
    const principal = formatPrincipal(caller.principal);
    const keyed = {
      key: hash([principal, topic, idempotencyKey]),
      owner: hash(principal).slice(0, OWNER_LENGTH),
      request: request ?? (await finishInTurns(requestHash(records), clock)),
      topic,
      records,
    };
    const endMs = clock.monotonicMs() + TIMEOUT_MS;

    for (let attempt = 0; ; attempt++)
      try {
        return await this.#route(keyed);
      } catch (error) {
        if (!(error instanceof SlotInterruption)) throw error;
        if (clock.monotonicMs() >= endMs) throw unknownOutcome(error);
        await pauseAfterFencing(clock, random, attempt);
      }
  }

  /**
   * If possible, forwards the request to the node that last used the slot. Taking the slot over instead would abort the
   * other node's transaction.
   */
  async #route(keyed: KeyedRequest): Promise<KeyedResponse> {
    const { nodes, clock } = this.#context;
    const { log, slots } = await this.#slots.get();
    const slot = Buffer.from(keyed.key, 'base64url').readUInt32BE() % log.partitions;
    const isKnown = log.find(slot, keyed.key) !== undefined;
    if (!isKnown && !log.hasRoomFor(keyed.owner))
      throw new HttpError(503, 'too many idempotency keys in use; repeat the request later', { 'retry-after': '60' });

    const writer = log.writerOf(slot) ?? nodes.ownId;
    const isAvoided = this.#avoided?.nodeId === writer && this.#avoided.untilMs > clock.monotonicMs();
    const { records, ...others } = keyed;
    if (isKnown || writer === nodes.ownId || isAvoided || sizeOf(records) > MAX_FORWARDED_BYTES)
      return slots[slot]!.write(keyed);

    const message: WriteMessage = { slot, keyed: others, records: await mapSliced(clock, records, packRecord) };
    try {
      return (await nodes.send(writer, MESSAGE, message, FORWARD_TIMEOUT_MS)) as KeyedResponse;
    } catch (error) {
      if (error instanceof HttpError && error.status !== NO_RESPONSE) throw error;
      this.#avoided = { nodeId: writer, untilMs: clock.monotonicMs() + AVOIDED_MS };
      return slots[slot]!.write(keyed);
    }
  }

  async #onMessage({ slot, keyed, records }: WriteMessage): Promise<KeyedResponse> {
    const { slots } = await this.#slots.get();
    try {
      return await slots[slot]!.write({ ...keyed, records: records.map(unpackRecord) });
    } catch (error) {
      throw error instanceof SlotInterruption ? new HttpError(NO_RESPONSE, error.message) : error;
    }
  }

  close(): Promise<void> {
    return this.#slots.close();
  }

  /**
   * Checks the caller's permission, because the gateway produces these records with its own credentials. It also checks
   * the partitions, because a request that cannot succeed would delay the other requests in its transaction.
   */
  async #check(admin: Admin, topic: string, records: readonly RecordToWrite[]): Promise<void> {
    const { authorizedOperations, partitions } = await admin.describeTopics(topic, {
      includeAuthorizedOperations: true,
    });
    if (authorizedOperations?.includes('WRITE') !== true)
      throw new HttpError(403, `no permission to write to ${topic}`);
    checkPartitions(topic, partitions.length, records);
  }

  async #open(): Promise<OpenSlots> {
    const { clients, nodes, clock, random, logger } = this.#context;
    const { kafka, producers } = clients.of(ANONYMOUS_CALLER);
    // Open the node link first, because other nodes start forwarding requests to this node as soon as it has stored a
    // result.
    await nodes.open();
    const log = await KeyLog.open(kafka, clock, logger);
    this.#log = log;
    const slots = Array.from({ length: log.partitions }, (_, partition) => {
      return new KeySlot({ producers, nodeId: nodes.ownId, log, partition, clock, random });
    });

    return {
      log,
      slots,
      get isUsable() {
        return log.isUsable;
      },
      close: async () => {
        await Promise.all([...slots, log].map((one) => one.close()));
      },
    };
  }
}

/** Estimates the size of the records from their keys and values. Headers are not counted. */
function sizeOf(records: readonly RecordToWrite[]): number {
  return records.reduce((sum, { key, value }) => sum + (key?.length ?? 0) + (value?.length ?? 0), 0);
}

function unknownOutcome(error: Error): HttpError {
  const text = 'it is unknown whether the records were written; repeat the request with the same Idempotency-Key';
  return new HttpError(503, `${text}: ${error.message}`, { 'retry-after': '1' });
}

function hash(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('base64url');
}
