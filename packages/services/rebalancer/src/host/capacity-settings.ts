import { text } from '@skarab/config/settings';

// This is not a setting of the library, so that the author of a Kubernetes resource cannot name the operator's files.

/** The capacities of single brokers. */
export const capacitySettings = {
  /**
   * A capacity file of Cruise Control, with the disk sizes and network capacities of single brokers. It overrides
   * `network.inbound.capacity.bytes.per.second` and `network.outbound.capacity.bytes.per.second`.
   */
  capacityFile: text('capacity.config.file', ''),
};
