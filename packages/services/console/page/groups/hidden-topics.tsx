import type { CheckResult } from '../../src/api/health.ts';
import { urlOf } from '../shared/api.ts';
import { useLoaded } from '../shared/loaded.ts';

/** The check describes all log directories, so it has its own request, and is rarely repeated. */
const PAUSE_MS = 300_000;

/** Kafka silently leaves out a group's offsets in the topics that the user may not describe. */
export function HiddenTopicsNote() {
  const { data, failure } = useLoaded<CheckResult>(urlOf(['health', 'visibility']), PAUSE_MS);
  return failure !== undefined || data?.problems.length ? (
    <p class="warning-text">Your ACLs may hide topics. Progress and lag cover only the topics that you may see.</p>
  ) : null;
}
