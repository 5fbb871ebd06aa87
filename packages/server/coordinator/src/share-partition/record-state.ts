/**
 * The delivery states of a record in a share group.
 *
 * ```
 *   AVAILABLE ──acquire──► ACQUIRED ──accept──► ACKNOWLEDGED
 *       ▲                     │ └─────reject, last delivery───► (ARCHIVING ──►) ARCHIVED
 *       └──release, timeout───┘
 * ```
 * The values are the persisted ones. Source: org.apache.kafka.server.share.fetch.RecordState.
 */
export const RecordState = {
  AVAILABLE: 0,
  ACQUIRED: 1,
  ACKNOWLEDGED: 2,
  /** The record is being appended to the group's dead letter queue (KIP-1191). This state is not terminal. */
  ARCHIVING: 3,
  ARCHIVED: 4,
} as const;

export type RecordState = (typeof RecordState)[keyof typeof RecordState];

const states: ReadonlySet<number> = new Set(Object.values(RecordState));

export function isRecordState(id: number): id is RecordState {
  return states.has(id);
}

/** Whether the record will not be delivered again. */
export function isTerminal(state: RecordState): boolean {
  return state === RecordState.ACKNOWLEDGED || state === RecordState.ARCHIVED;
}

/** Whether the transition is allowed. */
export function canBecome(from: RecordState, to: RecordState): boolean {
  if (from === to || isTerminal(from)) return false;
  if (from === RecordState.ARCHIVING) return to === RecordState.ARCHIVED;
  return from !== RecordState.AVAILABLE || to === RecordState.ACQUIRED;
}

/** How a consumer acknowledges a record (KIP-932; RENEW: KIP-1222). GAP means that there is no record at the offset. */
export const AcknowledgeType = { GAP: 0, ACCEPT: 1, RELEASE: 2, REJECT: 3, RENEW: 4 } as const;

/**
 * The state after an acknowledgement of the given type; RENEW does not change the state, and REJECT leads to
 * `failedState`.
 */
export const stateAfter: Readonly<Record<number, RecordState>> = {
  [AcknowledgeType.GAP]: RecordState.ARCHIVED,
  [AcknowledgeType.ACCEPT]: RecordState.ACKNOWLEDGED,
  [AcknowledgeType.RELEASE]: RecordState.AVAILABLE,
};
