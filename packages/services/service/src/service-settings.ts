import { text } from '@skarab/config/settings';

/** The settings that every service has, besides those of its HTTP server. */
export const serviceSettings = {
  /** The host name by which other hosts reach this node, if it differs from the address that the node listens on. */
  advertisedHost: text('host.name', undefined),
};
