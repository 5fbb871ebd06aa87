/**
 * The configured sizes of socket buffers.
 *
 * A size that equals Kafka's default is treated as not set, even though most properties files repeat the defaults. The
 * kernel then tunes each buffer, which is faster than a fixed size of 100 KiB.
 */
import type { Logger } from '@skarab/base';
import { type BrokerConfig, brokerConfigDef } from '@skarab/config';
import { canSetSocketBuffers } from '@skarab/network';

const NAMES = [
  'socket.send.buffer.bytes',
  'socket.receive.buffer.bytes',
  'replica.socket.receive.buffer.bytes',
] as const;

/** Returns the configured size of a socket buffer, or undefined if the kernel should tune the size. */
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
