/**
 * Waits until a starting broker has all metadata records that are committed at that moment. The broker needs them to
 * load its logs.
 *
 * The local metadata log may be out of date, or may have lost its last records in a power loss. With such metadata, the
 * broker would set aside the logs of new topics as strays and apply outdated configurations. Therefore the active
 * controller determines the offset to wait for.
 */
import { type Clock, type Logger, StateError, sleep } from '@skarab/base';
import type { DynamicBrokerConfig } from '@skarab/config';
import type { MetadataImage } from '@skarab/metadata';
import { ApiError, ErrorCode } from '@skarab/protocol';

/** Reports that the start waits for the active controller to do `action`, and returns the result of `work`. */
export type ControllerWait = <Result>(
  action: string,
  work: Promise<Result>,
  lastError: () => string | undefined,
) => Promise<Result>;

export interface CurrentMetadataOptions {
  readonly waitForController: ControllerWait;
  readonly config: DynamicBrokerConfig;
  readonly committedOffset: () => Promise<number>;
  readonly committedImage: (offset: number) => Promise<MetadataImage>;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Status {
  error: string | undefined;
}

const RETRY_MS = 50;

/** @throws StateError if no controller reports that offset within `initial.broker.registration.timeout.ms`. */
export function currentMetadata(options: CurrentMetadataOptions): Promise<MetadataImage> {
  const status: Status = { error: 'no response yet' };
  return options.waitForController('send the committed metadata', fetchImage(options, status), () => status.error);
}

async function fetchImage(options: CurrentMetadataOptions, status: Status): Promise<MetadataImage> {
  const { config, committedOffset, committedImage, clock, logger } = options;
  const timeoutMs = config.current.get('initial.broker.registration.timeout.ms');
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  for (;;) {
    try {
      const offset = await committedOffset();
      status.error = undefined;
      return await committedImage(offset);
    } catch (error) {
      status.error = reasonOf(error);
      logger.debug({ error: String(error) }, 'cannot determine the committed metadata offset');
      if (clock.monotonicMs() >= deadlineMs)
        throw new StateError(
          `unable to determine the committed metadata offset within ${timeoutMs} ms: ${status.error}`,
        );
    }
    await sleep(clock, RETRY_MS);
  }
}

function reasonOf(error: unknown): string {
  if (!(error instanceof ApiError)) return String(error);
  if (error.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
    return 'the principal of this node needs CLUSTER_ACTION on the cluster';
  return error.errorCode === ErrorCode.REQUEST_TIMED_OUT ? 'no controller responds' : error.message;
}
