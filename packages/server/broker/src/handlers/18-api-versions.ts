/**
 * ApiVersions (18), versions 0-5: returns the APIs and features that this listener serves.
 *
 * v3 flexible (KIP-482), KIP-511 client name and version, KIP-584 features; v4 features whose versions begin at 0
 * (KIP-896, KAFKA-17011), which older versions omit; v5 KIP-1242 the cluster and the node that the client expects. A
 * request of an unknown version gets a version 0 response that lists the supported versions.
 *
 * Clients need not be authenticated.
 */
import { type ApiVersionsRequest, apiVersionsApi, ErrorCode, newApiVersionsResponse } from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';

interface SupportedFeature {
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
}

interface ApiVersionsSource {
  /** The identity of a broker. As in Kafka, controllers do not compare theirs. */
  readonly identity?: { readonly clusterId: string; readonly nodeId: number };
  readonly advertised: () => { apiKey: number; minVersion: number; maxVersion: number }[];
  readonly supportedFeatures: readonly SupportedFeature[];
  /** Returns the finalized feature levels. `epoch` is the offset of the metadata image that they come from. */
  readonly finalized: () => { readonly epoch: number; readonly levels: ReadonlyMap<string, number> };
}

/** The first API version in which clients accept a feature whose minimum version is 0. */
const ZERO_RANGES_VERSION = 4;
const CLIENT_SOFTWARE = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;

export function apiVersionsHandler(source: ApiVersionsSource): HandlerOf<typeof apiVersionsApi> {
  return {
    api: apiVersionsApi,
    handle: (context, request) => {
      if (context.apiVersion >= 3) {
        const { clientSoftwareName: name, clientSoftwareVersion: version } = request;
        if (!CLIENT_SOFTWARE.test(name) || !CLIENT_SOFTWARE.test(version)) {
          return newApiVersionsResponse({ errorCode: ErrorCode.INVALID_REQUEST });
        }
        context.connection.clientSoftware = { name, version };
      }
      const errorCode = checkIdentity(request, source.identity);
      if (errorCode !== ErrorCode.NONE) return newApiVersionsResponse({ errorCode });

      const { epoch, levels } = source.finalized();
      const features = source.supportedFeatures.filter(
        (f) => context.apiVersion >= ZERO_RANGES_VERSION || f.minVersion > 0,
      );

      return newApiVersionsResponse({
        apiKeys: source.advertised().map((api) => ({ ...api })),
        supportedFeatures: features.map((feature) => ({ ...feature })),
        finalizedFeaturesEpoch: BigInt(epoch),
        finalizedFeatures: [...levels].map(([name, level]) => ({
          name,
          maxVersionLevel: level,
          minVersionLevel: level,
        })),
      });
    },
    failure: (_request, errorCode) => newApiVersionsResponse({ errorCode }),
  };
}

/** A client names both the cluster and the node that it expects, or neither. */
function checkIdentity({ clusterId, nodeId }: ApiVersionsRequest, own: ApiVersionsSource['identity']): ErrorCode {
  if ((clusterId === null) !== (nodeId === -1)) return ErrorCode.INVALID_REQUEST;
  if (clusterId === null || own === undefined) return ErrorCode.NONE;
  return clusterId === own.clusterId && nodeId === own.nodeId ? ErrorCode.NONE : ErrorCode.REBOOTSTRAP_REQUIRED;
}
