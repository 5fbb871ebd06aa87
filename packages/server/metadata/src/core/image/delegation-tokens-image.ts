/**
 * Delegation tokens by token ID.
 *
 * Source: org.apache.kafka.image.DelegationTokenImage; KIP-48, KIP-900.
 */
import { type DelegationTokenRecord, newDelegationTokenRecord } from '@skarab/protocol';
import { PersistentMap } from '../persistent-map.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';

/** A delegation token. Principals are formatted as `User:alice`; timestamps may use all 64 bits. */
export interface DelegationToken {
  readonly tokenId: string;
  readonly owner: string;
  readonly requester: string;
  readonly renewers: readonly string[];
  readonly issueTimestampMs: bigint;
  readonly maxTimestampMs: bigint;
  readonly expirationTimestampMs: bigint;
}

export interface DelegationTokensImage {
  readonly tokens: PersistentMap<DelegationToken>;
}

export const EMPTY_DELEGATION_TOKENS: DelegationTokensImage = { tokens: PersistentMap.empty() };

export function tokenFromRecord(record: DelegationTokenRecord): DelegationToken {
  return {
    tokenId: record.tokenId,
    owner: record.owner,
    requester: record.requester,
    renewers: record.renewers,
    issueTimestampMs: record.issueTimestamp,
    maxTimestampMs: record.maxTimestamp,
    expirationTimestampMs: record.expirationTimestamp,
  };
}

export function tokenRecord(token: DelegationToken): MetadataRecord {
  const data = newDelegationTokenRecord({
    tokenId: token.tokenId,
    owner: token.owner,
    requester: token.requester,
    renewers: [...token.renewers],
    issueTimestamp: token.issueTimestampMs,
    maxTimestamp: token.maxTimestampMs,
    expirationTimestamp: token.expirationTimestampMs,
  });
  return { type: 'DelegationTokenRecord', version: 0, data };
}

export function* tokenRecords(image: DelegationTokensImage): Generator<MetadataRecord> {
  for (const token of image.tokens.values()) yield tokenRecord(token);
}
