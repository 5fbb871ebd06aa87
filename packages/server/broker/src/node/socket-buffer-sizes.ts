/**
 * The configured sizes of socket buffers.
 *
 * Kafka's defaults count as not set, although most files repeat them: the kernel then adapts each buffer, which is faster than 100 KiB.
 */
import type { Logger } from '@skarab/base';
import { type BrokerConfig, brokerConfigDef } from '@skarab/config';
import { canSetSocketBuffers } from '@skarab/network';

const NAMES = [
  'socket.send.buffer.bytes',
  'socket.receive.buffer.bytes',
  'replica.socket.receive.buffer.bytes',
] as const;

/** Returns undefined if the kernel decides. */
export function socketBufferBytes(config: BrokerConfig, name: (typeof NAMES)[number]): number | undefined {
  const bytes = config.get(name);
  return bytes <= 0 || bytes === brokerConfigDef.default(name) ? undefined : bytes;
}

/** Warns if sizes are configured that this platform cannot set. */
export function checkSocketBuffers(config: BrokerConfig, logger: Logger): void {
  const configs = NAMES.filter((name) => socketBufferBytes(config, name) !== undefined);
  if (configs.length > 0 && !canSetSocketBuffers())
    logger.warn(
      { configs: configs.join(', ') },
      'the kernel sizes socket buffers: setting them needs Linux and Node.js 26',
    );
}
