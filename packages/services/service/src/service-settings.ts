import { text } from '@skarab/config/settings';

/** The address of a node. */
export const serviceSettings = {
  /** The host name by which other machines reach this node, if it differs from the address that the node listens on. */
  advertisedHost: text('host.name', undefined),
};
